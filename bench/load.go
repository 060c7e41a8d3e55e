package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sys/unix"
)

// load is a run of a load generator. As a workload it gets a new topic in each round.
type load struct {
	client     clientCommand // nil: `odradek bench`
	command    string
	args       string
	partitions int32
	listener   listener
	fillMB     int    // size of the log before the round
	detail     string // distinguishes the rows of one measurement
	figures    []figure
	hasMemory  bool  // the resident memory after the load is reported
	next       *load // reads the records afterwards; may be nil
}

const (
	large    = "--connections 6 --in-flight 5 --batch-size 65536"
	small    = "--connections 6 --in-flight 5 --batch-size 1024"
	rawFetch = "--connections 6 --no-verify"

	readyTimeout = 2 * time.Minute // until a new topic takes load without errors
)

// batches returns a load of the raw client. It builds its batches once, and so leaves the cores to the broker.
func batches(partitions int32, args string, figures ...figure) load {
	return load{command: "produce", args: "--record-size 1000 " + args, partitions: partitions, figures: figures}
}

var smallRecords = load{
	command: "produce", args: "--connections 6 --batch-size 16384 --record-size 100", partitions: 6,
	figures: []figure{records},
}

func franz(recordSize int) load {
	return load{
		command: "produce", args: fmt.Sprint("--client franz --record-size ", recordSize), partitions: 6,
		detail: produced, figures: []figure{records, p99},
	}
}

// otherClient returns the load of a program in the directory clients.
func otherClient(client clientCommand) load {
	l := load{client: client, command: "produce", partitions: 6, detail: produced, figures: []figure{records}}
	return l.thenFetch(consumed, "", records)
}

func latency(args string) load {
	return load{command: "latency", args: args, partitions: 1, figures: []figure{p50, p99}}
}

func transactions(partitions int32, args string) load {
	return load{
		command: "transactions", args: "--record-size 100 " + args, partitions: partitions,
		figures: []figure{commits, p99},
	}
}

func (l load) thenFetch(detail, args string, figures ...figure) load {
	l.next = &load{
		client:   l.client,
		command:  "fetch",
		args:     args,
		listener: l.listener,
		detail:   detail,
		figures:  figures,
	}
	return l
}

func (l load) on(listener listener) load {
	l.listener = listener
	return l
}

func (l load) after(fillMB int) load {
	l.fillMB = fillMB
	return l
}

func (l load) withMemory() load {
	l.hasMemory = true
	return l
}

func (l load) runRound(ctx context.Context, o *options, r round) (err error) {
	topic := newTopicName()
	if err := r.makeTopic(ctx, topic, l.partitions); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.deleteTopic(ctx, topic)) }()
	if l.fillMB > 0 {
		if err := o.fill(ctx, r.broker, topic, l.fillMB, l.args); err != nil {
			return err
		}
	}
	if l.client == nil { // other clients warm up by themselves
		if err := l.awaitReady(ctx, o, r.broker, topic); err != nil {
			return err
		}
	}
	if err := l.addFigures(ctx, o, r, topic); err != nil || l.next == nil {
		return err
	}
	return l.next.addFigures(ctx, o, r, topic)
}

// fill writes megabytes to a topic, in batches as args describe them.
func (o *options) fill(ctx context.Context, b *broker, topic string, megabytes int, args string) error {
	l := load{command: "fetch", args: fmt.Sprint(args, " --no-verify --fill-mb ", megabytes)}
	_, err := l.generate(ctx, o, b, topic, 0)
	return err
}

// awaitReady repeats a short load until it has no errors. A broker needs time until it leads a new topic.
func (l load) awaitReady(ctx context.Context, o *options, b *broker, topic string) error {
	for start := time.Now(); ; {
		_, err := l.generate(ctx, o, b, topic, min(time.Second, o.duration))
		if err == nil || ctx.Err() != nil || time.Since(start) > readyTimeout {
			return err
		}
	}
}

func (l load) addFigures(ctx context.Context, o *options, r round, topic string) error {
	unix.Sync() // so that this load does not pay for the deferred writes of an earlier one
	endProfile := func() error { return nil }
	if l.command != "fetch" { // whose duration is not known
		endProfile = o.startProfile(ctx, r)
	}
	got, err := l.generate(ctx, o, r.broker, topic, r.length)
	resident := r.residentBytes()
	if err := errors.Join(err, endProfile()); err != nil {
		return err
	}
	for _, f := range l.figures {
		if value := f.value(got); value > 0 { // Kafka does not report allocations
			r.add(l.detail, f.name, f.lowerIsBetter, value)
		}
	}
	r.add(l.detail, cpuPerRecord, true, got.usage.cpu/got.Records)
	if l.hasMemory {
		r.add(memory, "MB", true, resident/1e6)
	}
	return nil
}
