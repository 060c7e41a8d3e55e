package tracing

import (
	"fmt"
	"slices"
	"time"

	"odradek/node/partition"
	"odradek/node/replicas"
	"odradek/sim/world"
)

func nameOf(topic string, index int32) string { return fmt.Sprintf("%s-%d", topic, index) }

// observe compares the state of a replica with its last known state and records the actions
// between them, in the order in which a step performs them: truncation, metadata, appends,
// syncs, ISR changes, high watermark.
func (p *partitionTrace) observe(now time.Duration, n *world.Node, s *replicas.State) {
	at := p.place(int32(n.Index()) + 1)
	if at == 0 || (!s.Loaded && p.replica(at).loaded) || (s.Truncating && p.replica(at).loaded) {
		return
	}
	x, l := p.replica(at), &line{at: now}
	if s.Loaded && !x.loaded {
		p.logOpened(n, x, s)
	}
	x.readWritten(p, n, s.Written)
	x.reportsLoss, x.hasReportedLoss = s.LostStorage, x.hasReportedLoss || s.LostStorage
	if !x.up { // the process is not registered: the replica does nothing, but its log may be opened
		if s.Loaded {
			x.highWatermark, x.end, x.durable = s.HighWatermark, s.End, s.AckLimit
		}
		return
	}
	if s.Loaded {
		x.addTruncation(l, at, s)
	}
	x.addApplied(p, l, at, s)
	if s.Loaded {
		x.addAppended(p, l, at, s)
		x.addSynced(l, at, s)
		x.addProposal(p, l, at, s)
		x.addWatermark(l, at, s)
	}
	if len(l.acts) == 0 {
		return
	}
	if s.State.Leader >= 0 {
		l.after = append(l.after, change{name: "view", replica: at, entry: Entry{
			Leader: p.place(s.State.Leader), LeaderEpoch: int(s.State.LeaderEpoch), ISR: p.places(s.State.ISR)}})
	}
	p.lines = append(p.lines, l)
}

// logOpened handles the first state of a log in a new process: what the previous process has
// left.
func (p *partitionTrace) logOpened(n *world.Node, x *replica, s *replicas.State) {
	x.loaded = true
	if o := x.reopened; o != nil {
		high := s.HighWatermark
		if s.Leads { // the leader may have advanced it in the same step
			high = min(high, o.highWatermark)
		}
		o.reportsLoss = s.LostStorage
		o.end = s.End
		o.highWatermark = high
		o.span = p.readLog(n, x, s.End)
		x.highWatermark = high
		for _, sp := range o.unwrittenSpans {
			sp.fillFrom(o.span)
		}
	}
	x.end, x.durable, x.spans = s.End, s.AckLimit, nil
}

// addApplied records that the replica has applied new metadata. This also ends a proposed ISR
// change; the next one may follow in the same step.
func (x *replica) addApplied(p *partitionTrace, l *line, at int, s *replicas.State) {
	epoch := max(s.State.PartitionEpoch, x.registeredAt)
	if epoch == x.applied {
		return
	}
	place := p.metalogIndex[epoch]
	for range place - p.metalogIndex[x.applied] {
		l.acts = append(l.acts, act{name: "Apply", replica: at})
	}
	if len(l.acts) > 0 {
		l.after = append(l.after, change{name: "applied", replica: at, n: int64(place)})
	} else if x.proposing {
		l.acts = append(l.acts, act{name: "Drop", replica: at})
	}
	x.applied = epoch
	if x.proposing {
		x.proposing = false
		l.after = append(l.after, change{name: "pending", replica: at, n: -1})
	}
}

// addTruncation records a truncation. The replica is not observed while it truncates, so
// metadata that it applied meanwhile follows the truncation in the trace.
func (x *replica) addTruncation(l *line, at int, s *replicas.State) {
	if s.End >= x.end {
		return
	}
	l.acts = append(l.acts, act{name: "Truncate", replica: at, n: s.End})
	l.after = append(l.after, change{name: "log", replica: at, n: s.End})
	x.spans = slices.DeleteFunc(x.spans, func(sp *span) bool { return sp.from >= s.End })
	x.end, x.readPosition = s.End, filePosition{}
	if s.HighWatermark < x.highWatermark { // the truncation has lowered it, too
		l.after = append(l.after, change{name: "hw", replica: at, n: s.HighWatermark})
		x.highWatermark = s.HighWatermark
	}
}

// addAppended records appended batches: written by the leader, or fetched by a follower.
func (x *replica) addAppended(p *partitionTrace, l *line, at int, s *replicas.State) {
	if s.End > x.end {
		sp := &span{from: x.end, to: s.End, epoch: s.State.LeaderEpoch, leader: p.place(s.State.Leader)}
		x.spans = append(x.spans, sp)
		name := "Fetch"
		if s.Leads {
			name = "Write"
		} else {
			x.addLearned(l, at, s)
		}
		l.acts = append(l.acts, act{name: name, replica: at, n: s.End, span: sp})
		l.after = append(l.after, change{name: "log", replica: at, span: sp})
		x.end = s.End
	}
}

// addLearned records that a follower took a higher high watermark from a fetch response. This
// comes before the action that appends the records of the response, because the follower does not
// move its high watermark beyond the records that it had before.
func (x *replica) addLearned(l *line, at int, s *replicas.State) {
	if s.HighWatermark > x.highWatermark {
		l.acts = append(l.acts, act{name: "LearnHW", replica: at, n: s.HighWatermark})
		l.after = append(l.after, change{name: "hw", replica: at, n: s.HighWatermark})
		x.highWatermark = s.HighWatermark
	}
}

// addSynced records a sync.
func (x *replica) addSynced(l *line, at int, s *replicas.State) {
	if s.AckLimit > x.durable {
		l.acts = append(l.acts, act{name: "Sync", replica: at, n: s.AckLimit})
	}
	if s.AckLimit != x.durable {
		l.after = append(l.after, change{name: "durable", replica: at, n: s.AckLimit})
	}
	x.durable = s.AckLimit
}

// addProposal records that an ISR change was proposed, repeated or dropped.
func (x *replica) addProposal(p *partitionTrace, l *line, at int, s *replicas.State) {
	ids := s.Proposal.IDs()
	switch {
	case x.proposing && !s.Proposing:
		l.acts = append(l.acts, act{name: "Drop", replica: at})
	case !x.proposing && s.Proposing:
		l.acts = append(l.acts, p.proposal(at, s))
		x.proposedISR = ids
	case x.proposing && !slices.Equal(ids, x.proposedISR):
		l.acts = append(l.acts, act{name: "Restate", replica: at})
		x.proposedISR = ids
	}
	if x.proposing == s.Proposing && (!s.Proposing || x.joining == s.Joining) {
		return
	}
	x.proposing, x.joining = s.Proposing, s.Joining
	c := change{name: "pending", replica: at, n: -1}
	if s.Proposing {
		c.n = int64(p.place(s.Joining))
	}
	l.after = append(l.after, c)
}

// proposal returns the action that proposes an ISR change.
func (p *partitionTrace) proposal(at int, s *replicas.State) act {
	if s.Joining < 0 {
		return act{name: "Shrink", replica: at, set: p.places(s.Proposal.IDs())}
	}
	joins := p.place(s.Joining)
	i := slices.IndexFunc(s.Proposal.ISR, func(m partition.Member) bool { return m.ID == s.Joining })
	epoch := int64(-1)
	if i >= 0 {
		epoch = s.Proposal.ISR[i].Epoch
	}
	return act{name: "Expand", replica: at, set: []int{joins}, extra: p.ordinal(joins, epoch)}
}

// addWatermark records a new high watermark.
func (x *replica) addWatermark(l *line, at int, s *replicas.State) {
	if s.HighWatermark == x.highWatermark {
		return
	}
	name := "LearnHW"
	if s.Leads {
		name = "AdvanceHW"
	}
	l.acts = append(l.acts, act{name: name, replica: at, n: s.HighWatermark})
	l.after = append(l.after, change{name: "hw", replica: at, n: s.HighWatermark})
	x.highWatermark = s.HighWatermark
}
