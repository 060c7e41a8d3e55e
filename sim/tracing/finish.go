package tracing

import (
	"cmp"
	"slices"
)

// finisher converts the recorded lines into a Trace. It goes through them once more and keeps
// the logs as they were at each line.
type finisher struct {
	p       *partitionTrace
	logs    [][]batch         // by replica
	byEpoch map[int32][]batch // by leader epoch: the log to which its leader has written
	// a number for each batch; a client may write the same batch again to another leader
	values        map[batch]int
	lastValue     int
	unknownValues int
}

// unknownValue is the first value for batches that no leader was seen to write.
const unknownValue = 1_000_000

// finish returns the Trace of the partition.
func (p *partitionTrace) finish(seed uint64, least int) Trace {
	t := Trace{
		Seed:      seed,
		Partition: p.name,
		Brokers:   p.brokers,
		MinISR:    least,
		Up:        p.firstUp,
		Active:    p.active,
		First:     p.first,
		EndReason: p.endReason,
	}
	f := &finisher{p: p, logs: make([][]batch, len(p.brokers)), byEpoch: map[int32][]batch{}, values: map[batch]int{}}
	for _, l := range p.lines {
		if out := f.line(l); len(out.Actions) > 0 {
			t.Lines = append(t.Lines, out)
		}
	}
	return t
}

// line converts a line.
func (f *finisher) line(l *line) Line {
	was := slices.Clone(f.logs)
	out := Line{At: l.at}
	for i := range l.acts {
		out.Actions = append(out.Actions, f.act(&l.acts[i])...)
	}
	for i := range l.after {
		out.After = append(out.After, f.change(&l.after[i], was))
	}
	return out
}

// act returns the actions for a recorded one and applies them to the logs.
func (f *finisher) act(a *act) []Action {
	r := a.replica
	switch a.name {
	case "Write":
		return f.write(a)
	case "Fetch":
		f.appendTo(r, f.fetched(a.span))
		return singleAct(a, len(f.logs[r-1]))
	case "Truncate":
		if f.count(r, a.n) == len(f.logs[r-1]) {
			return nil // a closed log was opened, and has noticed a loss that the trace already has
		}
		f.truncate(r, f.count(r, a.n))
	case "Sync", "AdvanceHW", "LearnHW":
		return singleAct(a, f.count(r, a.n))
	case "Crash":
		return f.crash(a)
	case "LoseStorage":
		f.truncate(r, 0)
	case "Expand":
		return []Action{{Name: a.name, Replica: r, Args: []int{a.set[0], int(a.extra)}}}
	}
	return singleAct(a)
}

// singleAct returns the action of the specification for a recorded one.
func singleAct(a *act, args ...int) []Action {
	return []Action{{Name: a.name, Replica: a.replica, Args: args, Set: a.set}}
}

// write returns a Write action for each batch that a leader has written.
func (f *finisher) write(a *act) (all []Action) {
	for _, b := range a.span.batches {
		f.lastValue++
		if b.epoch < 0 {
			b.batchID.crc, b.epoch = uint32(f.lastValue), a.span.epoch
		}
		f.values[b] = f.lastValue
		f.appendTo(a.replica, []batch{b})
		all = append(all, Action{Name: "Write", Replica: a.replica, Args: []int{f.lastValue}})
	}
	a.span.batches = f.logs[a.replica-1][len(f.logs[a.replica-1])-len(all):]
	f.byEpoch[a.span.epoch] = f.logs[a.replica-1]
	return all
}

// fetched returns the batches that a follower has fetched. For those that it never wrote to
// disk it returns what the leader had at the same offsets.
func (f *finisher) fetched(s *span) []batch {
	last := len(s.batches) - 1
	if last < 0 || s.batches[last].epoch >= 0 {
		return s.batches
	}
	from, to := s.batches[last].base, s.batches[last].next
	s.batches = s.batches[:last:last]
	source, ok := f.byEpoch[s.epoch]
	if !ok && s.leader > 0 {
		source = f.logs[s.leader-1]
	}
	for _, b := range source {
		if b.base >= from && b.next <= to {
			s.batches = append(s.batches, b)
		}
	}
	return s.batches
}

// crash returns the actions for the end of a process. A loss of storage follows if the next
// process found less than was durable, or reported a loss.
func (f *finisher) crash(a *act) []Action {
	kept := f.count(a.replica, a.reopened.durable)
	f.reopen(a.replica, a.reopened)
	end := len(f.logs[a.replica-1])
	all := singleAct(a, max(end, kept), f.count(a.replica, a.reopened.highWatermark))
	if end < kept || a.reopened.reportsLoss {
		all = append(all, Action{Name: "LoseStorage", Replica: a.replica, Args: []int{end, 1}})
	}
	return all
}

// reopen sets a log to what the next process found.
func (f *finisher) reopen(r int, o *reopenedLog) {
	if o.span == nil {
		f.truncate(r, f.count(r, o.end))
		return
	}
	f.logs[r-1] = slices.Clip(o.span.batches)
}

// appendTo appends batches to the log of a replica.
func (f *finisher) appendTo(r int, more []batch) { f.logs[r-1] = append(f.logs[r-1], more...) }

// truncate keeps the first n batches. The capacity is cut as well, so that later appends do not
// overwrite batches that other slices share.
func (f *finisher) truncate(r, n int) { f.logs[r-1] = f.logs[r-1][:n:n] }

// count returns how many batches of a log end at or before an offset.
func (f *finisher) count(r int, offset int64) int { return countIn(f.logs[r-1], offset) }

func countIn(log []batch, offset int64) int {
	n, _ := slices.BinarySearchFunc(log, offset+1, func(b batch, x int64) int { return cmp.Compare(b.next, x) })
	return n
}

// change returns the exported form of c. It converts offsets to numbers of batches. was has the
// logs of all replicas before this line.
func (f *finisher) change(c *change, was [][]batch) Change {
	out := Change{Var: c.name, Replica: c.replica, N: int(c.n), Set: c.set, Entry: c.entry}
	if c.replica == 0 {
		return out
	}
	switch log := f.logs[c.replica-1]; c.name {
	case "log":
		out.N = commonPrefix(was[c.replica-1], log)
		for _, b := range log[out.N:] {
			out.Batches = append(out.Batches, Batch{int(b.epoch), f.value(b)})
		}
	case "durable":
		out.N = f.count(c.replica, c.n)
		if c.reopened != nil {
			out.N = len(log)
		}
	case "hw":
		at := c.n
		if c.reopened != nil {
			at = c.reopened.highWatermark
		}
		out.N = f.count(c.replica, at)
	}
	return out
}

// value returns the number that stands for a batch.
func (f *finisher) value(b batch) int {
	if f.values[b] == 0 {
		f.values[b] = unknownValue + f.unknownValues
		f.unknownValues++
	}
	return f.values[b]
}

// commonPrefix returns the number of equal batches at the start of two logs.
func commonPrefix(a, b []batch) int {
	n := 0
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}
