package diagram

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"odradek/checker"
	"odradek/checker/report"
	"odradek/faults"
	"odradek/node/wire"
	"odradek/sim"
	"odradek/sim/world"
)

// Recorder records one run.
type Recorder struct {
	world.Inspector // the wrapped one; may be nil

	w       *world.World
	run     report.Run
	nodes   []*node
	version int64                // of the newest metadata recorded
	epochs  map[checker.TP]epoch // of each partition in that metadata
}

// WrapInspector returns the value of sim.RunOptions.NewInspector for a run that is recorded.
// inner is the value without recording; it may be nil. The Recorder replaces sim.RunOptions.LogTo.
func (r *Recorder) WrapInspector(inner func(*world.World) world.Inspector) func(*world.World) world.Inspector {
	return func(w *world.World) world.Inspector {
		*r = Recorder{w: w, version: -1, epochs: map[checker.TP]epoch{}}
		if inner != nil {
			r.Inspector = inner(w)
		}
		w.Recorder = r
		w.LogTo(logWriter{r})
		return r
	}
}

// now returns the virtual time in nanoseconds.
func (r *Recorder) now() int64 { return int64(r.w.Now()) }

// logWriter records the lines of world.World.LogTo, which begin like "1.5s node 0: " or "1.5s node 0 stopped: ".
type logWriter struct{ *Recorder }

func (w logWriter) Write(line []byte) (int, error) {
	_, text, _ := strings.Cut(string(line), " node ")
	var index int
	if _, err := fmt.Sscanf(text, "%d", &index); err != nil {
		return 0, fmt.Errorf("log line %q: %w", line, err)
	}
	_, text, _ = strings.Cut(strings.TrimSpace(text), " ")
	w.run.Logs = append(w.run.Logs, report.LogLine{At: w.now(), Node: report.NodeID(index), Text: text})
	return len(line), nil
}

// RecordMessage records a message with the name of its API.
func (r *Recorder) RecordMessage(m world.Message) {
	x := report.Message{
		From: report.NodeID(m.From), To: report.NodeID(m.To), Sent: int64(m.Sent), Arrived: int64(m.Arrived),
	}
	switch {
	case m.Arrived < 0:
		x.Arrived, x.Text = checker.Unknown, "lost message"
	case m.RequestKey >= 0:
		x.Text = wire.KeyName(int16(m.RequestKey)) + " response"
	case len(m.Frame) >= 2:
		x.Text = wire.KeyName(int16(m.Frame[0])<<8 | int16(m.Frame[1]))
	}
	r.run.Messages = append(r.run.Messages, x)
}

// RecordFault does nothing: the history has an annotation for each fault.
func (r *Recorder) RecordFault(faults.Fault) {}

// Run returns the recorded run, whose verdict is v.
func (r *Recorder) Run(v sim.Verdict) report.Run {
	run := r.run
	run.Result, run.Title = v.Result, fmt.Sprintf("Seed %d", v.Seed)
	run.Failure, run.FailedAt = failureOf(v)
	switch {
	case v.Outcome != sim.Passed && !v.IsFailure():
		run.Expected = "more storage was lost than the guarantees allow: " + v.OverBudget
	case v.Outcome == sim.Passed && !v.Result.Valid():
		run.Expected = "files were damaged on purpose"
	}
	for i := range r.w.Nodes() {
		role := "broker"
		if i >= v.Params.Cluster.Brokers {
			role = "controller"
		}
		run.Nodes = append(run.Nodes, report.Node{ID: report.NodeID(i), Note: fmt.Sprintf("%s, index %d", role, i)})
	}
	for _, x := range r.nodes {
		if x.isDown {
			run.Downtimes = append(run.Downtimes, report.Downtime{Node: x.id, From: x.since, To: int64(v.VirtualTime)})
		}
	}
	return run
}

var leadingTime = regexp.MustCompile(`^at [0-9]\S*[,:] `)

// failureOf returns the reason and the time of a failure, unless the anomalies of the history are its reason.
func failureOf(v sim.Verdict) (reason string, at int64) {
	if v.Outcome == sim.Passed || v.Reason == v.Result.String() {
		return "", 0
	}
	annotations := v.History.Annotations()
	first := slices.IndexFunc(annotations, func(m checker.Annotation) bool { return m.Kind == checker.WrongResponse })
	if first >= 0 && v.Outcome == sim.Violation && !v.FoundInside {
		return v.Reason, annotations[first].At
	}
	return leadingTime.ReplaceAllString(v.Reason, ""), int64(v.VirtualTime)
}
