package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"odradek/sim/tracing"
	"odradek/tla/tlc"
)

// verdict is the result for a trace or one of its variants.
type verdict struct {
	trace, variant int // indexes; variant -1 for the trace itself
	accepted       bool
	line, act      int // indexes of the rejected line and action; after an accepted trace, its length
}

// traceChecker checks traces with TLC.
type traceChecker struct {
	tool  tlc.Tool
	specs string // directory of the specifications
	dir   string // directory for the generated modules
	steps bool   // also check that each action is a step of Next
}

// check checks traces that belong to the same group, and their variants.
func (c traceChecker) check(ctx context.Context, traces []tracing.Trace, variants []variant) ([]verdict, error) {
	for _, name := range []string{"IsrReplication.tla", "IsrTraces.tla"} {
		text, err := os.ReadFile(filepath.Join(c.specs, name))
		if err == nil {
			err = os.WriteFile(filepath.Join(c.dir, name), text, 0o644)
		}
		if err != nil {
			return nil, fmt.Errorf("specification: %w", err)
		}
	}
	err := errors.Join(
		c.write("IsrTraceData.tla", func(w io.Writer) error { return writeModule(w, traces, variants) }),
		c.write("IsrTraces.cfg", func(w io.Writer) error { return writeConfig(w, traces, c.steps) }))
	if err != nil {
		return nil, err
	}
	cmd := c.tool.Command(ctx, c.dir, filepath.Join(c.dir, "states"), "IsrTraces", "IsrTraces.cfg")
	// The generated modules need a deep stack. Runs are too short for the optimizing compiler.
	cmd.Args = slices.Insert(cmd.Args, 1, "-Xss16m", "-XX:TieredStopAtLevel=1")
	out, err := cmd.CombinedOutput()
	all := verdicts(out)
	if err != nil {
		return all, fmt.Errorf("tlc: %w\n%s", err, tail(out))
	}
	if len(all) != len(traces)+len(variants) {
		return all, fmt.Errorf("TLC returned results for %d of %d traces\n%s",
			len(all), len(traces)+len(variants), tail(out))
	}
	return all, nil
}

func (c traceChecker) write(name string, text func(io.Writer) error) error {
	var b bytes.Buffer
	if err := text(&b); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(c.dir, name), b.Bytes(), 0o644)
}

// verdictLine matches the lines that IsrTraces prints: result, trace, variant, line, action.
var verdictLine = regexp.MustCompile(`<<"(accepted|at)", (\d+), (\d+), (\d+), (\d+)>>`)

// verdicts parses the lines that IsrTraces prints, one for each state. If a trace was not
// accepted, the last state shows where it was rejected.
func verdicts(out []byte) (all []verdict) {
	last := map[[2]int]verdict{}
	for _, m := range verdictLine.FindAllSubmatch(out, -1) {
		n := func(i int) int {
			x, _ := strconv.Atoi(string(m[i]))
			return x
		}
		v := verdict{
			trace: n(2) - 1, variant: n(3) - 1, accepted: string(m[1]) == "accepted", line: n(4) - 1, act: n(5),
		}
		if previous, ok := last[v.key()]; !ok || v.isAfter(previous) {
			last[v.key()] = v
		}
	}
	for _, v := range last {
		all = append(all, v)
	}
	slices.SortFunc(all, func(a, b verdict) int {
		return cmp.Or(cmp.Compare(a.trace, b.trace), cmp.Compare(a.variant, b.variant))
	})
	return all
}

func (v verdict) key() [2]int { return [2]int{v.trace, v.variant} }

// isAfter reports whether v is a later state of the same trace than previous.
func (v verdict) isAfter(previous verdict) bool {
	return v.line > previous.line || (v.line == previous.line && v.act > previous.act)
}

// tail returns the end of TLC's output.
func tail(out []byte) []byte { return out[max(0, len(out)-4000):] }
