package core

import (
	"context"
	"fmt"
	"time"
)

// A turn is one call of Task.process. These limit it.
const (
	turnOutputs = 1024
	turnTime    = 10 * time.Millisecond
)

// Task processes one partition of a stage. Operators get it with each record.
type Task struct {
	Operator *Operator // the one that is running
	Origin   Origin    // of the record that is being processed
	Counts   Counts

	worker    *Worker
	spec      TaskSpec
	phase     Phase
	since     time.Time // when the phase began
	turnStart time.Time
	inputs    []*input
	states    []*State
	byStore   []*State // by StoreSpec.Index; nil for stores of other stages
	outputs   []Output
	deferred  []deferredWork
	free      []byte // see Buffer
	err       error  // the reason why nothing more may be committed
}

// Origin is a record of a source.
type Origin struct {
	Topic  string
	Record *Record
}

// Counts are numbers of records.
type Counts struct {
	Processed int64 // read from input and repartition topics
	Late      int64 // dropped by a window that had closed; once for each window
	Null      int64 // dropped by an operator that needs a key or a value
	Bad       int64 // skipped, or sent to the dead-letter topic
}

// Context returns the context for functions of the application.
func (t *Task) Context() context.Context { return t.worker.Context }

// Host returns the clock and the processors.
func (t *Task) Host() Host { return t.worker.Host }

// State returns the task's partition of a store.
func (t *Task) State(store *StoreSpec) *State { return t.byStore[store.Index] }

// Buffer returns an empty slice to append to. The next call returns the same memory, unless Keep
// was called. This replaces an allocation for each key and value by one for many.
func (t *Task) Buffer() []byte {
	if len(t.free) < 512 {
		t.free = make([]byte, 16<<10)
	}
	return t.free[:0]
}

// Keep returns b, which was appended to the last Buffer, and ensures that it is never overwritten.
func (t *Task) Keep(b []byte) []byte {
	t.free = t.free[min(len(b), len(t.free)):]
	return b[:len(b):len(b)]
}

// Send produces a record. If the topic would refuse it, the record that is being processed is bad.
func (t *Task) Send(sink *Sink, r Record) {
	if err := t.worker.sinkLimits[sink.Index].check(&r, t.turnStart.UnixMilli()); err != nil {
		t.Reject(fmt.Errorf("topic %s does not accept the result: %w", sink.Topic, err))
		return
	}
	t.send(sink, r)
}

// send produces a record. Those without a key stay in order: they go to one partition.
func (t *Task) send(sink *Sink, r Record) {
	n := t.worker.sinkPartitions[sink.Index]
	to := Partition{sink.Topic, t.spec.Partition % n}
	if r.Key != nil {
		to.Index = sink.Partitioner.Partition(r.Key, n)
	}
	t.outputs = append(t.outputs, Output{to, r})
}

// process passes records to the operators for one turn.
func (t *Task) process() {
	defer t.stopOnPanic()
	t.turnStart = t.Host().Now()
	deadline := t.turnStart.Add(turnTime)
	for in := t.nextInput(); in != nil && t.err == nil; in = t.nextInput() {
		if len(t.deferred) > 0 && in.partition.Topic != t.Origin.Topic {
			t.finishDeferred()
		}
		t.Origin = Origin{in.partition.Topic, in.take()}
		t.Counts.Processed++
		for _, reader := range in.source.Readers {
			t.Operator = reader.Operator
			reader.Read(t, t.Origin.Record)
		}
		if len(t.outputs) >= turnOutputs || t.Host().Now().After(deadline) {
			break
		}
	}
	t.finishDeferred()
	t.Origin = Origin{}
}

// Work is records that an operator holds back to process them together.
type Work interface{ Finish(*Task) }

type deferredWork struct {
	operator *Operator
	work     Work
}

// Deferred returns the work of the running operator, which it creates if there is none. The work
// is finished before a record of another topic is processed, and before the turn ends.
func (t *Task) Deferred(create func() Work) Work {
	for _, d := range t.deferred {
		if d.operator == t.Operator {
			return d.work
		}
	}
	work := create()
	t.deferred = append(t.deferred, deferredWork{t.Operator, work})
	return work
}

func (t *Task) finishDeferred() {
	for len(t.deferred) > 0 && t.err == nil {
		d := t.deferred[0]
		t.deferred, t.Operator = t.deferred[1:], d.operator
		d.work.Finish(t)
	}
}
