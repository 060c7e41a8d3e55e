package main

import (
	"fmt"
	"io"

	"odradek/checker/report"
	"odradek/sim"
	"odradek/sim/diagram"
	"odradek/sim/sweep"
)

// writeRun writes the history and the report page of a run to the files that have a name. It repeats the run, to
// record what happens inside the nodes.
func writeRun(v sim.Verdict, spec sweep.Spec, historyFile, reportFile string) error {
	if historyFile == "" && reportFile == "" {
		return nil
	}
	var recorder diagram.Recorder
	o := spec.Options()
	o.NewInspector, o.TraceTo = recorder.WrapInspector(o.NewInspector), nil
	again := sim.Run(v.Seed, o)
	if again.Hash != v.Hash {
		return fmt.Errorf("the repeated run of seed %d has another trace hash: %016x", v.Seed, again.Hash)
	}
	run := recorder.Run(again)
	run.Command = spec.Command(v.Seed)
	run.Facts = []report.Fact{
		{Label: "cluster", Text: describeCluster(again.Params)},
		{Label: "trace hash", Text: fmt.Sprintf("%016x", v.Hash)},
	}
	run.AnnotateHistory()
	if err := writeFile(historyFile, again.History.WriteLines); err != nil {
		return err
	}
	return writeFile(reportFile, func(out io.Writer) error { return report.Write(out, run) })
}
