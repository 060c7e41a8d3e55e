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
	routes    []route  // to the repartition topics that it writes
	outputs   []Output
	deferred  []deferredWork
	err       error // the reason why nothing more may be committed

	now       Position // all before it is processed; it never goes back
	hasWorked bool     // since the last commit
	alignment alignment
	filling   *fill // nil unless the present record belongs to one

	progress, published progress // while it runs here
	fetchedProgress     progress

	free        []byte // see Buffer
	freeHeaders []Header
}

// Origin is the cause of what a task does: a record of a source, or a timer of a store.
type Origin struct {
	Topic  string        // the changelog for a timer
	Record *Record       // nil for a timer
	Result func() Record // encodes the result of a timer that is being passed on; may be nil
	At     Position
}

// Counts are numbers of records.
type Counts struct {
	Processed int64 // read from input and repartition topics
	Late      int64 // dropped by a window or a join that had closed; once for each window
	Null      int64 // dropped by an operator that needs a key or a value
	Bad       int64 // skipped, or sent to the dead-letter topic
	Outliers  int64 // processed without advancing the watermark, because their time was far ahead
	NewerRows int64 // joined with a row of a later time, because they were older than the grace period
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
	for _, route := range t.routes {
		if route.sink == sink {
			r = t.withPosition(r, positionHeader, route.lane, t.Origin.At)
			t.countSent(&r)
		}
	}
	if err := t.worker.sinkLimits[sink.Index].check(&r, t.turnStart.UnixMilli()); err != nil {
		t.Reject(fmt.Errorf("topic %s does not accept the result: %w", sink.Topic, err))
		return
	}
	t.send(sink, r)
}

// send produces a record. Those without a key stay in order: they go to one partition.
func (t *Task) send(sink *Sink, r Record) {
	n := t.worker.sinkPartitions[sink.Index]
	switch {
	case sink.Broadcasts:
		for i := range n {
			t.outputs = append(t.outputs, Output{Partition{sink.Topic, i}, r})
		}
	case r.Key == nil:
		t.outputs = append(t.outputs, Output{Partition{sink.Topic, t.spec.Partition % n}, r})
	default:
		t.outputs = append(t.outputs, Output{Partition{sink.Topic, sink.Partitioner.Partition(r.Key, n)}, r})
	}
}

// Fits reports whether the changelog of a store accepts an entry with this many bytes of key and
// value. If not, the record that is being processed is bad.
func (t *Task) Fits(store *StoreSpec, bytes int) bool {
	err := t.State(store).limits.checkSize(recordOverhead + bytes)
	if err != nil {
		t.Reject(fmt.Errorf("%s does not accept the entry: %w", store.Schema.Name, err))
	}
	return err == nil
}
