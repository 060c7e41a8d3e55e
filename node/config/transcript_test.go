package config

import (
	"bufio"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kerr"
)

// transcript replays requests that were sent to Kafka, and compares the responses:
//
//	@key=value                  a property of the broker
//	@@key=value                 a dynamic config of all brokers, from the start
//	> alter topic t key=value;key;+key=value;-key=value
//	< INVALID_CONFIG            Kafka's response
//	! reason                    why Odradek responds differently
//	<o NONE                     Odradek's response
//	> describe broker 1 names   all keys, or only these
//	  name = value | ...        Kafka's response, if it has changed; - precedes keys that were removed
type transcript struct {
	t      *testing.T
	broker *Broker
	sets   map[string]map[string]string // configs by kind and name of the resource
	shown  map[string]map[string]string // the last description, by key
}

func TestConfigsAreTakenAndShownAsKafkaDoes(t *testing.T) {
	for _, name := range []string{"kafka-defaults", "kafka-given"} {
		t.Run(name, func(t *testing.T) {
			tr := transcript{t: t, sets: map[string]map[string]string{}, shown: map[string]map[string]string{}}
			steps := tr.read("testdata/" + name + ".txt")
			if len(steps) < 50 {
				t.Fatalf("only %d steps", len(steps))
			}
			for _, s := range steps {
				tr.run(s)
			}
		})
	}
}

type transcriptStep struct {
	line  int
	words string
	lines []string
}

func (tr *transcript) read(path string) (steps []transcriptStep) {
	f, err := os.Open(path)
	if err != nil {
		tr.t.Fatal(err)
	}
	defer f.Close()
	static, cluster := map[string]string{}, map[string]string{}
	in := bufio.NewScanner(f)
	for n := 1; in.Scan(); n++ {
		line := in.Text()
		switch {
		case strings.HasPrefix(line, "@@"):
			key, value, _ := strings.Cut(line[2:], "=")
			cluster[key] = value
		case strings.HasPrefix(line, "@"):
			key, value, _ := strings.Cut(line[1:], "=")
			static[key] = value
		case strings.HasPrefix(line, "> "):
			steps = append(steps, transcriptStep{line: n, words: line[2:]})
		case strings.HasPrefix(line, "<o "), strings.HasPrefix(line, "< "):
			_, code, _ := strings.Cut(line, " ")
			steps[len(steps)-1].lines = []string{code}
		case strings.HasPrefix(line, "  "):
			steps[len(steps)-1].lines = append(steps[len(steps)-1].lines, line[2:])
		}
	}
	tr.broker, _, err = Load(SettingsFrom(static), nil)
	if err != nil {
		tr.t.Fatal(err)
	}
	tr.sets["broker -"] = cluster
	return steps
}

func (tr *transcript) run(s transcriptStep) {
	verb, rest, _ := strings.Cut(s.words, " ")
	kind, rest, _ := strings.Cut(rest, " ")
	name, change, _ := strings.Cut(rest, " ")
	if verb == "describe" {
		tr.describe(s, kind, name, change)
		return
	}
	next := changed(tr.sets[kind+" "+name], change)
	err := tr.validate(kind, name, next)
	if (err == nil && name != "-") || (err == nil && kind == "broker") {
		tr.sets[kind+" "+name] = next
	}
	if got := codeOf(err); got != s.lines[0] {
		tr.t.Errorf("line %d: %s\nanswered %s (%v), not %s", s.line, s.words, got, err, s.lines[0])
	}
}

func codeOf(err error) string {
	var ke *kerr.Error
	if errors.As(err, &ke) {
		return ke.Message
	}
	return "NONE"
}

// effectiveConfig returns the broker's configuration with its dynamic configs.
func (tr *transcript) effectiveConfig() *Broker {
	return tr.broker.WithDynamic(tr.sets["broker -"], tr.sets["broker 1"])
}

func (tr *transcript) validate(kind, name string, next map[string]string) error {
	switch kind {
	case "topic":
		return tr.effectiveConfig().ValidateTopic(next)
	case "group":
		return tr.effectiveConfig().ValidateGroup(next)
	case "metrics":
		return ValidateClientMetrics(next)
	}
	if reason := tr.broker.ValidateCordon(next["cordoned.log.dirs"]); reason != "" {
		return invalid(kerr.InvalidRequest, "%s", reason)
	}
	return tr.effectiveConfig().ValidateDynamic(name != "-", next)
}

// changed applies a change to configs.
func changed(now map[string]string, change string) map[string]string {
	next := maps.Clone(now)
	if next == nil {
		next = map[string]string{}
	}
	for op := range strings.SplitSeq(change, ";") {
		key, value, set := strings.Cut(op, "=")
		name := strings.TrimLeft(key, "+-")
		switch {
		case !set:
			delete(next, name)
		case key == name:
			next[name] = value
		default:
			next[name] = editedList(next, name, value, key[0] == '+')
		}
	}
	return next
}

// editedList returns the value of a list config after the elements of value were added or removed.
func editedList(now map[string]string, name, value string, add bool) string {
	old, ok := now[name]
	if !ok && strings.Contains(name, "cleanup.policy") {
		old = "delete"
	}
	parts := slices.DeleteFunc(strings.Split(old, ","), func(s string) bool { return s == "" })
	for v := range strings.SplitSeq(value, ",") {
		if at := slices.Index(parts, v); add && at < 0 {
			parts = append(parts, v)
		} else if !add && at >= 0 {
			parts = slices.Delete(parts, at, at+1)
		}
	}
	return strings.Join(parts, ",")
}

func (tr *transcript) describe(s transcriptStep, kind, name, only string) {
	want := map[string]string{}
	if only == "" {
		maps.Copy(want, tr.shown[kind+name])
		tr.shown[kind+name] = want
	}
	for _, line := range s.lines {
		if removed, ok := strings.CutPrefix(line, "- "); ok {
			delete(want, removed)
			continue
		}
		key, rest, _ := strings.Cut(line, " =")
		want[key] = expectedLine(key, strings.TrimSpace(rest))
	}
	got := map[string]string{}
	for _, e := range tr.entries(kind, name) {
		isListed := only == "" || slices.Contains(strings.Split(only, ","), e.Name)
		isInKafka := findKey(sortedKeys(odradekKeys), e.Name) == nil && !strings.HasPrefix(e.Name, "odradek.")
		if isListed && isInKafka {
			got[e.Name] = strings.TrimSpace(formatEntry(e))
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		tr.t.Errorf("line %d: %s (-Kafka +Odradek)\n%s", s.line, s.words, diff)
	}
}

// expectedLine returns a line of Kafka's response with the intended differences: by default,
// records are synced before they are acknowledged, and listeners cannot be changed while the node
// runs.
func expectedLine(key, line string) string {
	switch key {
	case "log.flush.interval.messages", "flush.messages":
		return strings.ReplaceAll(line, maxLong, "1")
	case "listeners", "listener.security.protocol.map":
		return strings.Replace(line, "|  source", "| read-only  source", 1)
	}
	return line
}

func (tr *transcript) entries(kind, name string) []Entry {
	b := tr.effectiveConfig()
	switch {
	case kind == "topic":
		return b.DescribeTopic(tr.sets["topic "+name])
	case kind == "group":
		return b.DescribeGroup(tr.sets["group "+name])
	case kind == "metrics":
		return DescribeClientMetrics(tr.sets["metrics "+name])
	case name == "-":
		return b.DescribeCluster()
	}
	return b.DescribeBroker()
}

func formatEntry(e Entry) string {
	var flags string
	if e.ReadOnly {
		flags = "read-only "
	}
	if e.Sensitive {
		flags += "sensitive"
	}
	var from []string
	for _, s := range e.Synonyms {
		from = append(from, fmt.Sprintf("%s=%s@%d", s.Name, orNull(s.Value), s.Source))
	}
	return fmt.Sprintf("%s | %s source %d type %d | %s",
		orNull(e.Value), flags, e.Source, e.Type, strings.Join(from, " "))
}

func orNull(s *string) string {
	if s == nil {
		return "<null>"
	}
	return *s
}
