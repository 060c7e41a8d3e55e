package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"odradek/tla/tlc"
)

// configuration has a place for the largest number of transactions in a trace.
const configuration = `INIT TraceInit
NEXT TraceStep
VIEW Position
CHECK_DEADLOCK FALSE
CONSTANTS
    Partitions = {0, 1, 2, 3}
    MaxTxn = %d
    MaxTimeouts = 1000000
    MaxFailovers = 1000000
    NewEpochs = TRUE
    Bugs = {}
`

// acceptedLines returns how many lines of each trace TLC accepts. specs is the directory of the specifications.
func acceptedLines(ctx context.Context, tool tlc.Tool, specs string, traces []*trace) ([]int, error) {
	dir, err := os.MkdirTemp("", "txntraces-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	if err := writeModules(dir, specs, traces); err != nil {
		return nil, err
	}
	cmd := tool.Command(ctx, dir, filepath.Join(dir, "states"), "TransactionTraces", "TransactionTraces.cfg")
	cmd.Args = slices.Insert(cmd.Args, 1, "-Xss16m", "-XX:TieredStopAtLevel=1")
	out, err := cmd.CombinedOutput()
	if err != nil {
		return nil, fmt.Errorf("tlc: %w\n%s", err, out[max(0, len(out)-4000):])
	}
	accepted := make([]int, len(traces))
	for text := range strings.Lines(string(out)) {
		var trace, line int
		if _, err := fmt.Sscanf(text, `<<"accepted", %d, %d>>`, &trace, &line); err == nil {
			accepted[trace-1] = max(accepted[trace-1], line)
		}
	}
	return accepted, nil
}

// writeModules writes all files that TLC reads.
func writeModules(dir, specs string, traces []*trace) (err error) {
	write := func(name string, text []byte) {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), text, 0o644))
	}
	for _, name := range []string{"Transactions.tla", "TransactionTraces.tla"} {
		text, err := os.ReadFile(filepath.Join(specs, name))
		if err != nil {
			return err
		}
		write(name, text)
	}
	longest := 0
	for _, t := range traces {
		longest = max(longest, len(t.numbers))
	}
	write("TransactionTraces.cfg", fmt.Appendf(nil, configuration, longest+1))
	write("TransactionTraceData.tla",
		fmt.Appendf(nil, "---- MODULE TransactionTraceData ----\nTraces == %s\n====\n", tuple(traces)))
	return err
}

func (t *trace) String() string { return tuple(t.lines) }

// tuple returns values as a tuple of TLA+.
func tuple[T fmt.Stringer](all []T) string {
	texts := make([]string, len(all))
	for i, x := range all {
		texts[i] = x.String()
	}
	return "<< " + strings.Join(texts, ",\n") + " >>"
}
