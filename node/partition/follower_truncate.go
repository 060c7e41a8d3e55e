package partition

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/probe"
	"odradek/node/storage/producers"
)

// truncateToDivergence truncates the log where it diverges from the leader's (KIP-101, KIP-279): at
// the end of the epoch that the leader names, in the log where it ends first. If this log lacks
// that epoch, the next fetch compares the epoch before it.
func (f *Follower) truncateToDivergence(now env.Time, r *Response, out *env.Outbox) error {
	l := f.local.log
	to := min(r.End, l.End())
	if _, end := l.Epochs().EndOffset(r.Epoch, l.End()); end >= 0 {
		to = min(to, end)
	}
	if to < 0 {
		return fmt.Errorf("leader %d names a negative offset %d as the end of epoch %d: %w",
			f.local.state.Leader, r.End, r.Epoch, kerr.InvalidRequest)
	}
	return f.truncateToLeader(now, to, out)
}

// handleOutOfRange truncates the log if it ends after the leader's, and begins it again if it ends
// before the leader's start, or there and the leader sends its producers.
func (f *Follower) handleOutOfRange(now env.Time, r *Response, out *env.Outbox) error {
	end := f.local.log.End()
	switch {
	case r.End >= 0 && end > r.End:
		return f.truncateToLeader(now, r.End, out)
	case r.LogStart >= 0 && end < r.LogStart, end == r.LogStart && len(r.Producers) > 0:
		f.truncate(now, r.LogStart, true, r.Producers, out)
	default:
		return r.Err
	}
	return nil
}

// refusesTruncation reports whether the replica refuses to truncate its log at an offset, because
// committed records would be deleted merely because the leader has fewer. After an unclean election
// the operator has accepted the loss; a log without syncs makes no promise.
func (f *Follower) refusesTruncation(to int64) bool {
	l, high := f.local.log, f.local.highWatermark
	committed := to < high && l.Epochs().EpochAt(high-1) >= f.local.state.UncleanEpoch
	return committed && !l.AcksBeforeSync()
}

// truncate truncates the log at an offset, or with fully deletes all records and begins at that
// offset. If committed records would be deleted, the replica keeps them and does not follow this
// leader.
func (f *Follower) truncate(now env.Time, to int64, fully bool, snapshot []byte, out *env.Outbox) {
	s, name, high := &f.local.state, f.local.owner.Name(), f.local.highWatermark
	if f.refusesTruncation(to) {
		f.refusedEpoch = s.LeaderEpoch
		out.Advisef(env.Advice{Action: env.DeleteReplica, Path: name}, env.Error,
			"%s: the log of leader %d in epoch %d ends at offset %d, but all records below %d are committed. "+
				"This replica keeps its records and does not follow the leader. "+
				"It may have the last copy. If no other leader is elected, stop all other brokers of the partition, "+
				"move its directory out of their log directories, start them, "+
				"and run 'odradek cluster elect-leaders'. "+
				"To accept the loss instead, stop only this broker and move the directory away here",
			name, s.Leader, s.LeaderEpoch, to, high)
		f.local.owner.LeaderLacksRecords(s.Leader, s.LeaderEpoch)
		return
	}
	if to < high || (fully && f.local.log.End() < high) {
		probe.Reach("partition: committed records are truncated after an unclean election")
		f.committedTruncations++
		out.Logf(env.Error, "%s: the log is truncated at offset %d, below the high watermark %d, "+
			"because leader %d of epoch %d has no more records. The committed records after it are lost",
			name, to, high, s.Leader, s.LeaderEpoch)
	}
	f.startTruncation(now, to, fully, snapshot, out)
}

// startTruncation is truncate without regard to committed records.
func (f *Follower) startTruncation(now env.Time, to int64, fully bool, snapshot []byte, out *env.Outbox) {
	f.assertTruncatable(to)
	f.local.observer.Truncates(to, fully)
	probe.When(!fully && f.local.state.IsElectable(f.local.nodeID),
		"partition: a replica that may be elected truncates")
	probe.When(fully && len(snapshot) > 0, "partition: a follower begins again with the leader's producers")
	f.copiedPurgeID = 0
	f.generation++
	f.local.truncating, f.leaderHighWatermark = true, -1
	f.watchers.notifyAll()
	done := func(now env.Time, err error, _ *env.Outbox) { // if it failed, the next fetch repeats it
		probe.When(err != nil, "partition: a truncation fails")
		f.local.truncating = false
		if fully || f.local.highWatermark > f.local.log.End() {
			// With a full disk the records may be deleted although the start has not moved. After an unclean election
			// the leader's offset may lie inside a batch, which is removed as a whole.
			f.local.setHighWatermark(min(max(f.local.highWatermark, f.local.log.Start()), f.local.log.End()))
		}
		f.onTruncated(now)
	}
	if fully {
		f.local.log.RestartAt(now, to, f.decodeProducers(snapshot, out), out, done)
		return
	}
	if to < f.local.highWatermark {
		f.local.setHighWatermark(to)
	}
	f.local.log.Truncate(now, to, out, done)
}

// decodeProducers returns the producers of a leader's snapshot. If the snapshot cannot be read it
// returns none: the producers are then known from their next records.
func (f *Follower) decodeProducers(snapshot []byte, out *env.Outbox) *producers.State {
	if len(snapshot) == 0 {
		return producers.New()
	}
	all, err := producers.Decode(snapshot)
	if err != nil {
		out.Logf(env.Warn, "%s: the producer snapshot of leader %d is invalid and not used: %v",
			f.local.owner.Name(), f.local.state.Leader, err)
		return producers.New()
	}
	return all
}

// CommittedTruncations returns how often the log was truncated below the high watermark. Only an
// unclean election, or a log without syncs, allows that.
func (f *Follower) CommittedTruncations() int { return f.committedTruncations }

// RefusesLeader reports whether the replica does not follow, because the leader lacks committed records.
func (f *Follower) RefusesLeader() bool { return f.refusedEpoch == f.local.state.LeaderEpoch }
