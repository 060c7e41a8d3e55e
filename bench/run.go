package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"time"
)

// session is one execution of the command.
type session struct {
	*options
	tempDir string
	shared  []*broker // stay warm from one measurement to the next; all have the same number of nodes
}

// run takes the pending measurements, and saves the figures after each. One that fails keeps its earlier figures,
// and does not stop the others.
func (o *options) run(ctx context.Context) (err error) {
	saved, err := readReport(o.json)
	if err != nil {
		return err
	}
	s := &session{options: o}
	s.tempDir, err = os.MkdirTemp(o.dir, "odradek-bench.")
	if err != nil {
		return fmt.Errorf("data directory: %w", err)
	}
	var measured report
	defer func() {
		measured.print(os.Stdout)
		err = errors.Join(err, s.stopShared(), os.RemoveAll(s.tempDir))
	}()
	for _, m := range o.pending(saved) {
		e := &entry{Name: m.name, Run: o.describeRun()}
		if failure := m.method.measure(ctx, s, e); failure != nil {
			o.logProgress("FAILED %s: %v", m.name, failure)
			err = errors.Join(err, fmt.Errorf("%s: %w", m.name, failure), s.stopShared())
		} else {
			measured, saved = append(measured, e), saved.with(e)
			err = errors.Join(err, o.save(saved))
		}
		if ctx.Err() != nil {
			break
		}
	}
	return err
}

func (o *options) save(r report) error {
	if o.json == "" {
		return nil
	}
	if err := r.write(o.json); err != nil || !o.isPublished {
		return err
	}
	return r.publish(".")
}

func (o *options) describeRun() run {
	return run{
		When: time.Now().UTC().Truncate(time.Second), Commit: describeCommit(), Machine: describeMachine(),
		Rounds: o.rounds, Length: o.duration.String(),
	}
}

func describeMachine() string {
	model := "an unknown processor"
	text, _ := os.ReadFile("/proc/cpuinfo") // only Linux has it
	for line := range strings.Lines(string(text)) {
		if name, value, _ := strings.Cut(line, ":"); strings.TrimSpace(name) == "model name" {
			model = strings.TrimSpace(value)
		}
	}
	memory := readFields("/proc/meminfo")["MemTotal:"] / 1e6
	return fmt.Sprintf("%d cores of %s, %.0f GB of memory, %s %s, %s",
		runtime.NumCPU(), model, memory, runtime.GOOS, runtime.GOARCH, runtime.Version())
}

// describeCommit returns the commit of the working directory, with "-dirty" if more than documents are changed.
func describeCommit() string {
	text, err := exec.Command("git", "rev-parse", "--short=8", "HEAD").Output()
	if err != nil {
		return "unknown"
	}
	commit := strings.TrimSpace(string(text))
	if exec.Command("git", "diff", "--quiet", "HEAD", "--", ":!docs", ":!*.md").Run() != nil {
		return commit + "-dirty"
	}
	return commit
}
