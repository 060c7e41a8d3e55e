package conformance

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Coverage says which versions and errors of each request the scripts contain, compared with the
// list in errors.txt.
type Coverage struct {
	covered map[string]map[string]bool // by request; "v3" or the name of an error
	targets []coverageTarget
}

// coverageTarget is one entry of errors.txt: a version or an error of a request, and the reason
// why no script contains it, if there is one.
type coverageTarget struct{ api, item, reason string }

var errorInResponse = regexp.MustCompile(`ErrorCode": "([A-Z_]+)"`)

// CoverageOf reads the scripts in dir, and dir/errors.txt.
func CoverageOf(dir string) (Coverage, error) {
	c := Coverage{covered: map[string]map[string]bool{}}
	scripts, err := LoadAll(dir)
	if err != nil {
		return c, err
	}
	for _, s := range scripts {
		for _, e := range s.exchanges() {
			c.addExchange(e)
		}
	}
	text, err := os.ReadFile(filepath.Join(dir, "errors.txt"))
	if err != nil {
		return c, fmt.Errorf("list of errors: %w", err)
	}
	return c, c.parseTargets(string(text))
}

// addExchange counts the version of a request, and the errors in Kafka's response. A request
// without a response is not counted.
func (c *Coverage) addExchange(e entry) {
	words := strings.Fields(e.text[0])
	if e.kind != requestEntry || e.kafkaResponse == nil || len(words) < 3 || apiKey(words[1]) < 0 {
		return
	}
	seen := c.covered[words[1]]
	if seen == nil {
		seen = map[string]bool{}
		c.covered[words[1]] = seen
	}
	seen[words[2]] = true
	for _, line := range e.kafkaResponse {
		for _, found := range errorInResponse.FindAllStringSubmatch(line, -1) {
			seen[found[1]] = true
		}
	}
}

// parseTargets parses lines such as
//
//	Produce v0..13
//	Produce v2: why no script has it
//	Produce INVALID_RECORD CORRUPT_MESSAGE
//	Produce NOT_ENOUGH_REPLICAS: why no script can cause it
func (c *Coverage) parseTargets(text string) error {
	n := 0
	for line := range strings.Lines(text) {
		n++
		head, reason, _ := strings.Cut(strings.TrimSpace(line), ": ")
		words := strings.Fields(head)
		if len(words) == 0 || words[0][0] == '#' {
			continue
		}
		if err := c.addTargets(words[0], words[1:], reason); err != nil {
			return fmt.Errorf("list of errors, line %d: %w", n, err)
		}
	}
	return nil
}

func (c *Coverage) addTargets(api string, items []string, reason string) error {
	if apiKey(api) < 0 {
		return fmt.Errorf("no request is named %q", api)
	}
	for _, item := range items {
		if err := c.addTarget(api, item, reason); err != nil {
			return err
		}
	}
	return nil
}

func (c *Coverage) addTarget(api, item, reason string) error {
	if isError(item) {
		c.setTarget(coverageTarget{api, item, reason})
		return nil
	}
	first, last, err := parseVersions(item)
	for v := first; err == nil && v <= last; v++ {
		c.setTarget(coverageTarget{api, fmt.Sprintf("v%d", v), reason})
	}
	return err
}

// maxErrorCode is larger than every error code of the protocol.
const maxErrorCode = 1000

// isError reports whether the protocol has an error with this name; NONE counts as one.
func isError(name string) bool {
	for code := int16(-1); code < maxErrorCode; code++ {
		if errorName(code) == name {
			return true
		}
	}
	return false
}

// parseVersions parses v3 or v0..13.
func parseVersions(text string) (first, last int, err error) {
	digits, isVersion := strings.CutPrefix(text, "v")
	low, high, isRange := strings.Cut(digits, "..")
	if !isRange {
		high = low
	}
	first, err1 := strconv.Atoi(low)
	last, err2 := strconv.Atoi(high)
	if !isVersion || err1 != nil || err2 != nil || first > last {
		return 0, 0, fmt.Errorf("%q is neither an error nor a version", text)
	}
	return first, last, nil
}

// setTarget adds a target. If the target exists already, it replaces the reason.
func (c *Coverage) setTarget(a coverageTarget) {
	if i := c.index(a.api, a.item); i >= 0 {
		c.targets[i] = a
		return
	}
	c.targets = append(c.targets, a)
}

func (c Coverage) index(api, item string) int {
	return slices.IndexFunc(c.targets, func(a coverageTarget) bool { return a.api == api && a.item == item })
}

// Missing returns the targets without a script and without a reason.
func (c Coverage) Missing() (out []string) {
	for _, a := range c.targets {
		if a.reason == "" && !c.covered[a.api][a.item] {
			out = append(out, a.api+" "+a.item)
		}
	}
	return out
}

// Contradictions returns what the scripts contain although errors.txt does not list it, or gives
// a reason why no script has it. Versions that do not exist are not included: scripts request
// them on purpose.
func (c Coverage) Contradictions() (out []string) {
	for _, api := range slices.Sorted(maps.Keys(c.covered)) {
		for _, item := range slices.Sorted(maps.Keys(c.covered[api])) {
			i := c.index(api, item)
			if (i < 0 && item[0] != 'v') || (i >= 0 && c.targets[i].reason != "") {
				out = append(out, api+" "+item)
			}
		}
	}
	return out
}
