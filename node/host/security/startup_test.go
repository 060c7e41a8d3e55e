package security

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/conformance"
	"odradek/node/config"
	"odradek/node/env"
)

var runKafka = flag.Bool("kafka", false, "record Kafka's results, and try the conversions (needs Java, Maven, OpenSSL)")

// startupCase is a configuration in testdata/startup.txt, which describes the format.
type startupCase struct {
	values     map[string]string
	line       int // index of the line with Kafka's result
	starts     bool
	difference string
}

func readStartupCases(t *testing.T) (lines []string, cases []*startupCase) {
	text, err := os.ReadFile("testdata/startup.txt")
	if err != nil {
		t.Fatal(err)
	}
	lines = strings.Split(string(text), "\n")
	bases := map[string]map[string]string{}
	for i, line := range lines {
		switch kind, rest, _ := strings.Cut(line, " "); kind {
		case "@":
			name, changes, _ := strings.Cut(rest, " ")
			bases[name] = applyChanges(bases, changes)
		case ">":
			cases = append(cases, &startupCase{values: applyChanges(bases, rest), line: i + 1})
		case "<":
			cases[len(cases)-1].starts = rest == "starts"
		case "!":
			cases[len(cases)-1].difference = rest
		}
	}
	return lines, cases
}

func applyChanges(bases map[string]map[string]string, changes string) map[string]string {
	values := map[string]string{}
	for change := range strings.SplitSeq(strings.ReplaceAll(changes, "$S", "../certs/testdata"), " | ") {
		if key, value, isSet := strings.Cut(change, "="); isSet {
			values[key] = value
		} else if key[0] == '-' {
			delete(values, key[1:])
		} else {
			maps.Copy(values, bases[key])
		}
	}
	return values
}

// start returns the error with which a node refuses a configuration.
func start(values map[string]string) error {
	b, _, err := config.Load(config.SettingsFrom(values), nil)
	if err == nil {
		_, err = New(b, func(env.Level, string) {})
	}
	return err
}

func TestANodeStartsIfKafkaDoes(t *testing.T) {
	lines, cases := readStartupCases(t)
	if *runKafka {
		var all []map[string]string
		for _, c := range cases {
			all = append(all, c.values)
		}
		for i, result := range resultsOfKafka(t, all) {
			lines[cases[i].line] = result
		}
		writeGolden(t, "testdata/startup.txt", strings.Join(lines, "\n"))
		lines, cases = readStartupCases(t)
	}
	for _, c := range cases {
		err := start(c.values)
		isSame := (err == nil) == c.starts
		if isSame != (c.difference == "") || (!isSame && err != nil && !strings.Contains(err.Error(), c.difference)) {
			t.Errorf("line %d: %s\nKafka %s\nOdradek: %v", c.line, lines[c.line-1], lines[c.line], err)
		}
		if *runKafka && c.starts && err != nil {
			followConversion(t, c.values, err)
		}
	}
}

var conversionForm = regexp.MustCompile(`'((?:keytool|openssl) .* (\.\./certs\S+) .*(converted\.\w+)[^']*)'`)

// followConversion runs the command in an error, if there is one, and starts a node with the result.
func followConversion(t *testing.T, values map[string]string, refusal error) {
	m := conversionForm.FindStringSubmatch(refusal.Error())
	if m == nil {
		return
	}
	result := filepath.Join(t.TempDir(), m[3])
	command := strings.Replace(m[1], m[3], result, 1)
	if strings.HasPrefix(command, "openssl") {
		command += " -passin pass:key-secret -passout pass:key-secret && openssl x509 -in " + m[2] + " >>" + result
	}
	cmd := exec.Command("sh", "-c", command)
	cmd.Stdin = strings.NewReader("store-secret\nstore-secret\nstore-secret\nkey-secret\n") // answers to the prompts
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%s: %v\n%s", command, err, out)
	}
	for key, value := range values {
		values[key] = strings.Replace(value, m[2], result, 1)
	}
	if err := start(values); err != nil {
		t.Errorf("after %s: %v", command, err)
	}
}

// extremeNumbers returns the limits of a key's type, and the numbers around 0.
func extremeNumbers(k config.Key) []string {
	return map[kmsg.ConfigType][]string{
		kmsg.ConfigTypeShort:  {"-32768", "-1", "0", "1", "32767"},
		kmsg.ConfigTypeInt:    {"-2147483648", "-1", "0", "1", "2147483647"},
		kmsg.ConfigTypeLong:   {"-9223372036854775808", "-1", "0", "1", "9223372036854775807"},
		kmsg.ConfigTypeDouble: {"-1", "0", "1", "1e300", "NaN"},
	}[k.Type]
}

// A number that Kafka refuses is refused, unless the key has no effect. The error for any other names the key.
func TestNumbersHaveTheRangesOfKafka(t *testing.T) {
	_, cases := readStartupCases(t)
	var settings []config.Setting
	var all []map[string]string
	for _, k := range config.BrokerKeys() {
		for _, n := range extremeNumbers(k) {
			settings = append(settings, config.Setting{Key: k.Name, Value: n})
			values := maps.Clone(cases[0].values)
			values[k.Name] = n
			all = append(all, values)
		}
	}
	if *runKafka {
		recordRanges(t, settings, resultsOfKafka(t, all))
	}
	text, err := os.ReadFile("testdata/refused_numbers.txt")
	if err != nil {
		t.Fatal(err)
	}
	refused := map[string][]string{}
	for line := range strings.Lines(string(text)) {
		refused[strings.Fields(line)[0]] = strings.Fields(line)[1:]
	}
	for i, s := range settings {
		_, warnings, err := config.Load(config.SettingsFrom(all[i]), nil)
		if err == nil && len(warnings) == 0 && slices.Contains(refused[s.Key], s.Value) && !isAcceptedOnPurpose(s) {
			t.Errorf("%s=%s is accepted, and Kafka refuses it", s.Key, s.Value)
		}
		if err != nil && !strings.Contains(err.Error(), s.Key) {
			t.Errorf("%s=%s: the error does not name the key: %v", s.Key, s.Value, err)
		}
	}
}

// isAcceptedOnPurpose reports whether a number has a meaning in Odradek only.
func isAcceptedOnPurpose(s config.Setting) bool {
	return s == config.Setting{Key: "log.cleaner.threads", Value: "0"}
}

func recordRanges(t *testing.T, settings []config.Setting, results []string) {
	text, last := "# The extreme numbers with which Kafka "+conformance.KafkaVersion+" does not start.", ""
	for i, s := range settings {
		if results[i] == "< starts" {
			continue
		}
		if s.Key != last {
			text += "\n" + s.Key
		}
		text, last = text+" "+s.Value, s.Key
	}
	writeGolden(t, "testdata/refused_numbers.txt", text+"\n")
}

// resultsOfKafka returns Kafka's result for each configuration. One JVM checks all.
func resultsOfKafka(t *testing.T, all []map[string]string) (results []string) {
	jars, err := conformance.FetchKafka(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var input strings.Builder
	for _, values := range all {
		for _, s := range config.SettingsFrom(values) {
			fmt.Fprintf(&input, "%s=%s\t", s.Key, s.Value)
		}
		input.WriteString("\n")
	}
	cmd := exec.Command("java", "-XX:TieredStopAtLevel=1", "-cp", jars+"/*", "testdata/Startup.java")
	cmd.Stdin = strings.NewReader(input.String())
	out, err := cmd.CombinedOutput()
	results = regexp.MustCompile(`(?m)^< .*`).FindAllString(string(out), -1)
	if err != nil || len(results) != len(all) {
		t.Fatalf("%d of %d results: %v\n%s", len(results), len(all), err, out)
	}
	return results
}

func writeGolden(t *testing.T, file, text string) {
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}
