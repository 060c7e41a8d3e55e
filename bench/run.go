package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// report holds the results of all measurements.
type report struct {
	Command string
	Commit  string
	Note    string `json:",omitempty"` // added by hand: what else a reader must know about this run
	Machine string
	When    time.Time
	Rounds  int
	Length  string
	Load    []string // load averages of the machine before and after
	Brokers []string // names, in the order of the values
	Rows    []*row
	Costs   []*costRow
}

func (o *options) run(ctx context.Context) (err error) {
	dir, err := os.MkdirTemp(o.dir, "odradek-bench.")
	if err != nil {
		return fmt.Errorf("data directory: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if o.profiles != "" {
		if err := os.MkdirAll(o.profiles, 0o755); err != nil {
			return fmt.Errorf("profile directory: %w", err)
		}
	}
	r := &report{
		Command: "go run ./bench " + strings.Join(os.Args[1:], " "),
		Commit:  describeCommit(), Machine: describeMachine(),
		When: time.Now().UTC(), Rounds: o.rounds, Length: o.duration.String(), Load: []string{loadAverage()},
	}
	err = o.measureAll(ctx, dir, r) // results so far are reported even after an error
	r.Load = append(r.Load, loadAverage())
	r.Rows = append(r.Rows, compareWithLimits(r.Rows)...)
	r.print(os.Stdout)
	return errors.Join(err, o.writeJSON(r), o.writePage(r))
}

func (o *options) measureAll(ctx context.Context, dir string, r *report) error {
	for _, text := range strings.Fields(strings.ReplaceAll(o.nodes, ",", " ")) {
		nodes, err := strconv.Atoi(text)
		if err != nil {
			return fmt.Errorf("cluster size: %w", err)
		}
		if err := o.measureCluster(ctx, filepath.Join(dir, text), nodes, r); err != nil {
			return err
		}
	}
	return o.measureSeparately(ctx, filepath.Join(dir, "separate"), r)
}

func (o *options) writeJSON(r *report) error {
	if o.json == "" {
		return nil
	}
	text, err := json.MarshalIndent(r, "", "\t")
	if err != nil {
		return err
	}
	return os.WriteFile(o.json, append(text, '\n'), 0o644)
}

// measureCluster starts clusters of the given size, measures them, and stops them.
func (o *options) measureCluster(ctx context.Context, dir string, nodes int, r *report) (err error) {
	if err := os.Mkdir(dir, 0o755); err != nil {
		return fmt.Errorf("data directory: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	o.logProgress("starting clusters of %d", nodes)
	brokers, err := o.startBrokers(ctx, dir, nodes)
	defer func() {
		for _, b := range brokers {
			err = errors.Join(err, b.stop())
		}
	}()
	if err != nil {
		return err
	}
	r.Brokers = nil
	for _, b := range brokers {
		r.Brokers = append(r.Brokers, b.name)
	}
	if nodes == 1 {
		if err := o.measureFresh(ctx, dir, brokers, r); err != nil {
			return err
		}
	}
	if err := o.runMeasurements(ctx, nodes, brokers, r); err != nil {
		return err
	}
	r.Rows = append(r.Rows, stepRows(brokers)...)
	if nodes == 1 {
		return o.measureUsed(ctx, brokers, r)
	}
	return nil
}

// measureFresh measures the disk, and the brokers before any load.
func (o *options) measureFresh(ctx context.Context, dir string, brokers []*broker, r *report) error {
	if o.filter != nil || o.address != "" {
		return nil
	}
	disk, err := o.diskRows(dir, len(brokers))
	if err != nil {
		return err
	}
	first, err := o.measureFirstStart(ctx, filepath.Join(dir, "first"), len(brokers))
	if err != nil {
		return err
	}
	r.Rows = append(append(r.Rows, disk...), first)
	r.Rows = append(r.Rows, residentRows("before any load", brokers)...)
	idle, err := o.measureIdlePartitions(ctx, brokers)
	r.Rows = append(r.Rows, idle...)
	return err
}

// measureUsed measures large logs, memory and restarts after the other measurements.
func (o *options) measureUsed(ctx context.Context, brokers []*broker, r *report) error {
	if o.address != "" {
		return nil
	}
	rows, costs, err := o.measureGrowth(ctx, brokers)
	r.Rows, r.Costs = append(r.Rows, rows...), append(r.Costs, costs...)
	if err != nil || o.filter != nil {
		return err
	}
	r.Rows = append(r.Rows, residentRows("after all measurements", brokers)...)
	rows, err = o.measureRestarts(ctx, brokers)
	r.Rows = append(r.Rows, rows...)
	return err
}

// runMeasurements runs the plan. The brokers take turns in each round, so that other load of the
// machine affects all of them.
func (o *options) runMeasurements(ctx context.Context, nodes int, brokers []*broker, r *report) error {
	for _, m := range plan {
		if (m.nodes != nodes && o.address == "") || !o.selects(m.name) {
			continue
		}
		if (m.usesTLS() || m.usesSASL()) &&
			slices.ContainsFunc(brokers, func(b *broker) bool { return b.secure.listeners == "" }) {
			continue // an external broker, or another build
		}
		for _, b := range brokers {
			if err := o.warmUpTransactions(ctx, m, b); err != nil {
				return fmt.Errorf("%s: %w", b.name, err)
			}
		}
		rows, costs, limit := m.rows(len(brokers)), m.costs(len(brokers)), m.baselineRows(len(brokers))
		for round := range o.rounds {
			for i := range brokers {
				at := (i + round) % len(brokers)
				o.logProgress("%s, round %d of %d: %s", m.name, round+1, o.rounds, brokers[at].name)
				if err := o.measure(ctx, m, brokers[at], rows, costs, at); err != nil {
					return fmt.Errorf("%s: %s: %w", brokers[at].name, m.name, err)
				}
			}
			if err := o.measureBaseline(ctx, m, limit); err != nil {
				return fmt.Errorf("%s%s: %w", baselinePrefix, m.name, err)
			}
		}
		r.Rows = append(append(r.Rows, rows...), limit...)
		if m.unit != "" && len(brokers[0].pids) > 0 {
			r.Costs = append(r.Costs, costs)
		}
	}
	return nil
}
