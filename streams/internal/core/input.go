package core

import (
	"slices"
	"time"
)

const (
	// queuedOverhead is the memory of a fetched record without its key and value, in bytes.
	queuedOverhead = 200
	// prefetchBytes and prefetchBatches limit what an input reads before it is needed.
	prefetchBytes   = 2 << 20
	prefetchBatches = 3
)

// input is a partition that a task processes.
//
// Invariant: committed <= offset() <= fetched.
type input struct {
	source    *Source
	partition Partition
	rank      int32
	lanes     []*lane // one for an input topic; see input_repartition.go for the others
	bytes     int     // of the records in the lanes
	committed int64
	fetched   int64 // the next offset that the client returns
	end       int64 // the highest that the broker has reported
	purged    int64
	paused    bool

	// Of input topics.
	newest      int64         // the latest time that was read and accepted
	taken       int64         // the time of the last position that was processed
	unconfirmed []timedRecord // a record whose time jumps ahead, and those after it
	isReported  bool          // the log says that the first of them waits
	lastBatch   time.Time
	fill        *fill // may be nil; while it lasts, committed is its progress

	// Of repartition topics: the lowest bound of the lanes after each batch that is not used up.
	batchBounds []Position
}

// lane is the records of an input that come from one sender, in the order of their positions.
//
// Invariant: no record that will be added is before bound, unless its partition was idle, or its
// sender has started a fill.
type lane struct {
	input  *input
	queue  []queued
	bound  Position
	blocks bool  // while it is empty, the task does not pass its bound
	next   int64 // records of the lane before this offset are processed
}

type queued struct {
	*Record
	at Position
}

func queuedBytes(r *Record) int { return queuedOverhead + len(r.Key) + len(r.Value) }

func (l *lane) add(r *Record, at Position) {
	l.queue = append(l.queue, queued{r, at})
	l.input.bytes += queuedBytes(r)
	l.bound.advance(at)
}

// first returns the position of the next record, or a lower bound of it.
func (l *lane) first() Position {
	if len(l.queue) > 0 {
		return l.queue[0].at
	}
	return l.bound
}

func (l *lane) take() *Record {
	q := l.queue[0]
	l.queue[0] = queued{}
	l.queue, l.next = l.queue[1:], q.Offset+1
	l.input.bytes -= queuedBytes(q.Record)
	l.input.taken = q.at.Time
	return q.Record
}

// offset returns the first offset that is not processed. Later ones of other lanes may be.
func (in *input) offset() int64 {
	offset := in.fetched
	if len(in.unconfirmed) > 0 {
		offset = in.unconfirmed[0].Offset
	}
	for _, l := range in.lanes {
		if len(l.queue) > 0 {
			offset = min(offset, l.queue[0].Offset)
		}
	}
	return offset
}

// enqueue adds fetched records to an input.
func (t *Task) enqueue(in *input, b Batch) {
	defer t.stopOnPanic()
	in.fetched, in.end = max(in.fetched, b.Next), max(in.end, b.End)
	if in.source.IsInternal() {
		t.enqueueRepartitioned(in, b.Records)
	} else if b.Next > 0 {
		t.enqueueExternal(in, b)
	}
}

// hasEnough reports whether an input should not be fetched now. It is false if the task waits for it.
func (t *Task) hasEnough(in *input) bool {
	if in.source.IsInternal() && slices.ContainsFunc(in.lanes, func(l *lane) bool { return l.blocks }) {
		in.batchBounds = slices.DeleteFunc(in.batchBounds, func(p Position) bool { return !t.now.isBefore(p) })
		return len(in.batchBounds) >= prefetchBatches
	}
	// Idle partitions behind a repartition topic follow the latest time read, which takes a commit.
	if slices.ContainsFunc(t.spec.Stage.Sources, (*Source).IsInternal) {
		return in.bytes >= max(prefetchBytes, t.worker.bufferBytes()/int(t.spec.Stage.Partitions))
	}
	return in.bytes >= prefetchBytes
}

func (in *input) setPaused(c Client, paused bool) {
	if in.paused != paused {
		in.paused = paused
		c.SetPaused(in.partition, paused)
	}
}
