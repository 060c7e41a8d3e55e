package share

import (
	"cmp"
	"math"
	"slices"

	"odradek/node/probe"
)

// State is the state of a record, numbered as in Kafka's RecordState.
type State int8

// The states. Acquired is never stored.
const (
	Available State = iota
	Acquired
	Acknowledged
	Archiving
	Archived
)

func (s State) isFinal() bool { return s == Acknowledged || s == Archived }

// Range is the state of the offsets from First to Last.
type Range struct {
	First, Last int64
	State       State
	Deliveries  int16
}

func compareRanges(a, b Range) int { return cmp.Compare(a.First, b.First) }

// appendRange appends a range, or extends the last one if it is its continuation.
func appendRange(all []Range, r Range) []Range {
	if len(all) > 0 {
		if last := &all[len(all)-1]; last.Last+1 == r.First && last.State == r.State &&
			last.Deliveries == r.Deliveries {
			last.Last = r.Last
			return all
		}
	}
	return append(all, r)
}

// Write is a change of the stored state.
type Write struct {
	Start    int64
	Ranges   []Range // those that have changed, ascending, from Start on
	Finished int32   // number of all finished offsets from Start on: DeliveryCompleteCount
}

// writes collects the changes for the next Write while one is in flight. Writes have numbers from 1 on.
//
// Invariant: durable <= started <= durable+1. An offset is in at most one range of pending and inFlight.
type writes struct {
	pending, inFlight []Range
	isDue             bool // there has to be a next write
	started, durable  uint64
	barrier           uint64 // nothing is acquired until this write is durable
}

func (w *writes) add(r Range)        { w.pending, w.isDue = appendRange(w.pending, r), true }
func (w *writes) nextNumber() uint64 { return w.started + 1 }
func (w *writes) setBarrier()        { w.barrier = w.nextNumber() }
func (w *writes) isAtBarrier() bool  { return w.durable < w.barrier }

// change moves an entry to a phase that ends when a state is stored for it.
func (p *Partition) change(e *entry, to phase, s State) {
	p.setPhase(e, to)
	p.writes.add(Range{e.offset, e.offset, s, e.deliveries})
}

// Confirm requests a write even if nothing has changed. That stores the start offset, and fails if the state was
// altered or deleted. A partition that was not writing anyway delivers nothing until then.
func (p *Partition) Confirm() {
	if !p.IsWriting() {
		p.writes.setBarrier()
	}
	p.writes.isDue = true
}

// IsWriting reports whether a write is due or in flight.
func (p *Partition) IsWriting() bool { return p.writes.isDue || p.writes.started > p.writes.durable }

// IsDurable reports whether the write with a number is complete.
func (p *Partition) IsDurable(write uint64) bool { return write <= p.writes.durable }

// StartWrite returns all changes since the last write. It reports false if there are none, or a write is in flight.
// The caller repeats the write until it can call Written, or discards the Partition.
func (p *Partition) StartWrite() (Write, bool) {
	ws := &p.writes
	probe.When(ws.isDue && ws.started > ws.durable, "share: the state changes while it is being written")
	if !ws.isDue || ws.started > ws.durable {
		return Write{}, false
	}
	ws.inFlight, ws.pending, ws.isDue = ws.pending, ws.inFlight[:0], false
	ws.started++
	slices.SortFunc(ws.inFlight, compareRanges)

	w := Write{Start: p.next}
	if i := slices.IndexFunc(p.entries, func(e entry) bool { return e.phase < finishing }); i >= 0 {
		w.Start = p.entries[i].offset
	}
	for _, r := range ws.inFlight {
		if r.Last >= w.Start {
			w.Ranges = appendRange(w.Ranges, r)
		}
	}
	count := p.next - w.Start - int64(len(p.entries)-p.counts[finishing]-p.counts[finished])
	for _, r := range p.ahead {
		if r.State.isFinal() {
			count += r.Last - r.First + 1
		}
	}
	w.Finished = int32(min(count, math.MaxInt32))
	return w, true
}

// Written is called when the write in flight is durable.
func (p *Partition) Written() {
	p.writes.durable++
	for _, r := range p.writes.inFlight {
		entries := p.between(r.First, r.Last)
		for i := range entries {
			switch e := &entries[i]; e.phase {
			case releasing:
				p.unblock(e)
			case rejecting:
				p.setPhase(e, rejected)
			case finishing:
				p.finish(e)
			}
		}
	}
	p.removeFinished()
}
