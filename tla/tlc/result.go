package tlc

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Result is the result of checking a model.
type Result struct {
	Violated string // name of the violated property; "" if the model holds
	Steps    int    // length of the counterexample, without the initial state
	Distinct string // number of distinct states, as TLC prints it
	Depth    string // depth of the state graph; "" if the search was not complete
	Took     time.Duration
}

var (
	violated = regexp.MustCompile(`(?m)^Error: (?:Invariant|Action property) (\w+) is violated`)
	temporal = regexp.MustCompile(`(?m)^Error: Temporal properties were violated`)
	state    = regexp.MustCompile(`(?m)^State (\d+):`)
	distinct = regexp.MustCompile(`(?m)^[\d,]+ states generated.*?, ([\d,]+) distinct states found`)
	depth    = regexp.MustCompile(`(?m)^The depth of the complete state graph search is (\d+)`)
	complete = regexp.MustCompile(`(?m)^Model checking completed. No error has been found`)
)

// Parse parses the output of TLC. It returns an error, with the end of the output, if TLC neither
// completed nor found a violation.
func Parse(out string) (Result, error) {
	r := Result{Distinct: firstMatch(distinct, out)}
	if complete.MatchString(out) {
		r.Depth = firstMatch(depth, out)
		return r, nil
	}
	r.Violated = firstMatch(violated, out)
	if r.Violated == "" && temporal.MatchString(out) {
		r.Violated = Temporal
	}
	if r.Violated == "" {
		return r, fmt.Errorf("TLC did not complete:\n%s", tail(out))
	}
	if all := state.FindAllStringSubmatch(out, -1); len(all) > 0 {
		last, _ := strconv.Atoi(all[len(all)-1][1]) // the pattern matches digits only
		r.Steps = last - 1
	}
	return r, nil
}

// Temporal stands for a violated temporal property, which TLC does not name.
const Temporal = "Temporal"

func firstMatch(pattern *regexp.Regexp, text string) string {
	if m := pattern.FindStringSubmatch(text); m != nil {
		return m[1]
	}
	return ""
}

// tailLines is the number of output lines in an error.
const tailLines = 40

func tail(out string) string {
	lines := strings.Split(strings.TrimSpace(out), "\n")
	return strings.Join(lines[max(0, len(lines)-tailLines):], "\n")
}

// Check returns an error if the result is not the one that the configuration expects.
func (r Result) Check(c Config) error {
	switch {
	case c.Expect == Holds && r.Violated != "":
		return fmt.Errorf("%s: %s is violated after %d steps", c.File, r.Violated, r.Steps)
	case c.Expect != Holds && r.Violated != c.Expect:
		return fmt.Errorf("%s: %s should be violated, but is not", c.File, c.Expect)
	}
	return nil
}
