package inprocess

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/kafkatest/internal/compare"
)

// An application has finished when it has made no progress for some time. There are two signs that it has: each
// input has an output, and the groups have committed all inputs.
const (
	quietWithBothSigns = time.Second
	quietWithOneSign   = 10 * time.Second
	quietWithoutSign   = 2 * time.Minute // longer than the default timeouts of a session and a transaction together
)

// Check describes what an application has to do.
type Check struct {
	Input, Output string // topics
	Match         func(input, output *kgo.Record) bool
	AllowsRepeats bool // at least once, instead of exactly once
}

// Result is what a Check has found.
type Result struct {
	IsValid bool
	Text    string // a summary line, and what is wrong
}

// Check waits until all plans are over and the application has finished, and compares its topics. An error means
// that there is no result.
func (c *Cluster) Check(ctx context.Context, check Check) (Result, error) {
	if check.Input == check.Output {
		return Result{}, fmt.Errorf("%q is both the input and the output; name two topics", check.Input)
	}
	c.awaitPlans(ctx)
	o := &observation{
		cluster: c, pairs: compare.NewPairs(check.Match),
		input: c.newReader(check.Input, true), output: c.newReader(check.Output, true),
	}
	err := o.follow(ctx)
	if err != nil {
		return Result{}, err
	}
	if o.pairs.Inputs == 0 {
		return Result{}, fmt.Errorf("topic %q has no committed records, so there is nothing to check", check.Input)
	}
	return o.result(ctx, check)
}

// observation is what a Check has seen of an application.
type observation struct {
	cluster       *Cluster
	input, output *reader
	pairs         *compare.Pairs
	inputs        map[position]bool
	lastOutputs   map[int32]*kgo.Record // by partition
}

type position struct {
	partition int32
	offset    int64
}

// follow reads both topics until the application has finished with the inputs that exist at the start.
func (o *observation) follow(ctx context.Context) error {
	o.inputs, o.lastOutputs = map[position]bool{}, map[int32]*kgo.Record{}
	o.awaitOpenInputs(ctx)
	err := o.readMore(ctx, true)
	for progress := time.Now(); err == nil && o.pairs.Inputs > 0; {
		missing, quiet := o.pairs.Missing, time.Since(progress)
		isOver := quiet >= quietWithBothSigns && quiet >= o.requiredQuiet(ctx)
		if !isOver && !sleep(ctx, max(quiet/4, maxRetryDelay)) {
			return ctx.Err()
		}
		err = o.readMore(ctx, false)
		if o.pairs.Missing < missing {
			progress = time.Now()
		} else if isOver {
			break
		}
	}
	return err
}

// awaitOpenInputs waits for the end of the transactions that are open in the input, since they hide all records
// behind them. It gives up after quietWithoutSign. Errors are left to the reader.
func (o *observation) awaitOpenInputs(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, quietWithoutSign)
	defer cancel()
	tools, topic := o.cluster.admin.tools, o.input.topic
	var ends kadm.ListedOffsets
	err := retry(ctx, func(ctx context.Context) (err error) {
		_, err = o.cluster.partition(ctx, topic, 0)
		if err == nil {
			ends, err = tools.ListEndOffsets(ctx, topic)
		}
		return cmp.Or(err, ends.Error())
	})
	for isOpen := err == nil; isOpen; {
		stable, _ := tools.ListCommittedOffsets(ctx, topic)
		isOpen = false
		for partition, end := range ends[topic] {
			isOpen = isOpen || stable[topic][partition].Offset < end.Offset
		}
		isOpen = isOpen && sleep(ctx, maxRetryDelay)
	}
}

// readMore reads the output first, so that the inputs of its records are known.
func (o *observation) readMore(ctx context.Context, areRequired bool) error {
	outputs, err := o.output.read(ctx)
	if err != nil {
		return err
	}
	inputs, err := o.input.read(ctx)
	if err != nil {
		return err
	}
	o.pairs.Add(inputs, outputs, areRequired)
	for _, r := range inputs {
		o.inputs[position{r.Partition, r.Offset}] = true
	}
	for _, r := range outputs {
		o.lastOutputs[r.Partition] = r
	}
	return nil
}

func (o *observation) requiredQuiet(ctx context.Context) time.Duration {
	committed, others := o.countGroups(ctx)
	isComplete := o.pairs.Missing == 0
	switch {
	case isComplete && others == 0:
		return quietWithBothSigns
	case isComplete || (committed > 0 && others == 0):
		return quietWithOneSign
	}
	return quietWithoutSign
}

// countGroups returns the number of groups that have committed all inputs, and of other groups. These may be later
// stages of the application. An error counts as another group.
func (o *observation) countGroups(ctx context.Context) (committed, others int) {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	tools := o.cluster.admin.tools
	groups, err := tools.ListGroups(ctx)
	if err != nil {
		return 0, 1
	}
	for group := range groups {
		offsets, err := tools.FetchOffsets(ctx, group)
		hasAll := err == nil
		for partition, last := range o.input.last {
			hasAll = hasAll && offsets[o.input.topic][partition].At > last
		}
		if hasAll {
			committed++
		}
	}
	return committed, len(groups) - committed
}

func (o *observation) result(ctx context.Context, check Check) (Result, error) {
	all, err := o.cluster.newReader(check.Input, false).read(ctx)
	if err != nil {
		return Result{}, err
	}
	uncommitted := slices.DeleteFunc(all, func(r *kgo.Record) bool {
		return o.inputs[position{r.Partition, r.Offset}] || !r.Attrs.IsTransactional()
	})
	findings, promise := o.pairs.Findings(uncommitted), "exactly once"
	if check.AllowsRepeats {
		promise = "at least once"
		findings = slices.DeleteFunc(findings, func(f compare.Finding) bool { return f.Kind == compare.Repeated })
	}
	if len(findings) > 0 {
		promise = "NOT " + promise
	}
	m, err := o.cluster.awaitMetadata(ctx)
	if err != nil {
		return Result{}, err
	}
	history, before := o.cluster.history.snapshot(m.topics), 0
	for _, r := range o.lastOutputs {
		before = max(before, history.CountBefore(r))
	}
	summary := fmt.Sprintf("%s to %s: %s; %d inputs, %d outputs; %d of %d faults came before the last output",
		check.Input, check.Output, promise, o.pairs.Inputs, o.pairs.Outputs, before, len(history.Faults))
	return Result{IsValid: len(findings) == 0, Text: summary + compare.Report(findings, history)}, nil
}
