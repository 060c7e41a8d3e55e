package delivery

import (
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/replicas"
	"odradek/node/share"
)

const (
	acknowledgeTimeout = 5 * time.Second // after which a client gets REQUEST_TIMED_OUT; the write goes on
	warningPeriod      = 10 * time.Minute
)

// leader runs one share partition during one leader epoch. Whatever changes it calls Changed, and update does what
// follows from that.
type leader struct {
	all      *Partitions
	scope    *machine.Scope
	key      leaderKey
	replica  *replicas.Replica
	epoch    int32
	settings groupSettings
	owner    string // of the last session, and of the memory that the leader keeps beyond it

	state      *share.Partition // nil: it is being loaded
	stateEpoch int32
	holders    map[share.Holder]bool // the sessions that have used it
	queue      []callID              // the calls that wait for records
	responses  []pendingResponse     // in the order of their writes
	records    int                   // for which the state has memory

	reader      reader
	deadLetters deadLetters
	nextWarning time.Duration // that it is full
	isChanged   bool          // a leaderChanged is on its way
}

// pendingResponse is the response to acknowledgements that are not durable yet.
type pendingResponse struct {
	write    uint64
	deadline time.Duration
	reply    func(code int16)
}

// startLeader adds the leader of a share partition. Its replica must lead.
func (ps *Partitions) startLeader(key leaderKey) *leader {
	r := ps.replicas.Get(key.Partition)
	l := &leader{
		all: ps, key: key, replica: r, epoch: r.Partition().State().LeaderEpoch, holders: map[share.Holder]bool{},
		scope: ps.NewScope(),
	}
	l.settings.refresh(ps.Shard, key.Group)
	if ps.leaders[key.Partition] == nil {
		ps.leaders[key.Partition] = map[string]*leader{}
	}
	ps.leaders[key.Partition][key.Group] = l
	ps.leaderCount++
	l.load()
	return l
}

// String names the share partition in messages.
func (l *leader) String() string {
	return fmt.Sprintf("share group %.200q, %s-%d", l.key.Group, l.replica.Topic(), l.key.Partition.Index)
}

// refreshSettings applies changed configs. If they change how the log is read, the leader ends.
func (l *leader) refreshSettings() {
	s := &l.settings
	wasOrdered, wasReadCommitted := s.IsOrdered, s.isReadCommitted
	s.refresh(l.all.Shard, l.key.Group)
	switch {
	case l.state == nil:
	case s.IsOrdered != wasOrdered || s.isReadCommitted != wasReadCommitted:
		l.end(0)
	default:
		l.state.Settings = s.Settings
		l.state.Settings.MaxUnfinished, l.state.Settings.MaxRanges = l.all.maxUnfinished(), l.maxRanges()
	}
}

// addHolder notes that a session uses the partition. The group may have been empty before a new one, and its offsets
// altered.
func (l *leader) addHolder(h share.Holder) {
	l.scope.AdoptCause()
	if !l.holders[h] && l.state != nil {
		l.state.Confirm()
		l.Changed()
	}
	l.holders[h] = true
}

func (l *leader) removeHolder(h share.Holder) {
	delete(l.holders, h)
	if l.state != nil {
		l.state.ReleaseAll(l.all.Now.Mono, h)
	}
	l.Changed()
}

// log returns the log as the state machine sees it.
func (l *leader) log() share.Log {
	return share.Log{Range: replicas.Readable(l.replica, l.settings.isReadCommitted), BatchAt: l.reader.cache.batchAt}
}

// canAcquire reports whether a visit would make progress.
func (l *leader) canAcquire() bool {
	return l.state != nil && !l.reader.isPaused &&
		l.state.CanAcquire(replicas.Readable(l.replica, l.settings.isReadCommitted).To)
}

// Changed lets update run after the events that are waiting, so that one write covers all of their changes. The
// replica calls it when there are new records.
func (l *leader) Changed() {
	if !l.isChanged && !l.scope.HasEnded() {
		l.isChanged = true
		l.all.Out.Send(l.all.Index, leaderChanged(l.key))
	}
}

// Fired is called when a lock, a backoff or the wait of a response is over.
func (l *leader) Fired() { l.Changed() }

// leaderChanged is a message of a shard to itself.
type leaderChanged leaderKey

// Receive updates the leader.
func (m leaderChanged) Receive(ps *Partitions, _ int) {
	if l := ps.get(leaderKey(m)); l != nil {
		l.isChanged = false
		l.update()
	}
}

// update starts all work that is due, or ends the leader if it is not needed.
func (l *leader) update() {
	p := l.state
	if len(l.holders) == 0 && (p == nil || (!p.IsWriting() && !p.HasRejected())) {
		l.end(0)
		return
	}
	if p == nil {
		return
	}
	l.all.stats.expiredLocks += int64(p.HandleTimer(l.all.Now.Mono))
	l.respond()
	l.writeDeadLetters()
	l.write()
	l.reader.cache.removeBefore(&l.all.memory, p.Start())
	l.countRecords()
	l.wakeNext()
	l.warnIfFull()
	l.setTimer()
}

func (l *leader) setTimer() {
	at, any := l.state.NextTimer()
	if len(l.responses) > 0 && (!any || l.responses[0].deadline < at) {
		at, any = l.responses[0].deadline, true
	}
	if any {
		l.all.Timers.Set(l, at)
	}
}

// respond sends the responses to acknowledgements that are durable, or have timed out.
func (l *leader) respond() {
	for ; len(l.responses) > 0; l.responses = l.responses[1:] {
		switch r := l.responses[0]; {
		case l.state.IsDurable(r.write):
			r.reply(0)
		case r.deadline <= l.all.Now.Mono:
			r.reply(kerr.RequestTimedOut.Code)
		default:
			return
		}
	}
}

// wakeNext wakes the first call of the queue if there is something to acquire. Its visit or its end wakes the next.
func (l *leader) wakeNext() {
	if len(l.queue) > 0 && len(l.reader.waiting) == 0 && l.canAcquire() {
		l.all.Out.Send(l.queue[0].shard, wakeup{Call: l.queue[0], Key: l.key.Partition})
		l.queue = l.queue[1:]
	}
	if len(l.queue) > 0 {
		l.replica.Watch(l, false)
	}
}

func (l *leader) warnIfFull() {
	if now := l.all.Now.Mono; l.state.IsFull() && now >= l.nextWarning {
		l.nextWarning = now + warningPeriod
		if l.state.IsOutOfMemory() {
			l.all.Out.LogLimited(env.Warn, "%v: limited to %d unfinished records, because all share groups together "+
				"have too many on this broker. Stop groups that do not finish theirs, lower their "+
				"odradek.share.partition.max.waiting.records, or add brokers", l, l.state.Settings.MaxUnfinished)
			return
		}
		limit := "odradek.share.partition.max.waiting.records"
		if l.state.IsStateFull() {
			limit = "the size of its stored state (max.message.bytes of " + meta.ShareStateTopic + ")"
		}
		l.all.Out.LogLimited(env.Info, "%v: %d records wait for their key, backoff or dead letter, which reaches %s. "+
			"Later records are delivered when some of these are finished. The oldest unfinished offset is %d",
			l, l.state.Waiting(), limit, l.state.Start())
	}
}

// end removes the leader, and with it all locks. The calls in its queue get an error code; with 0 they visit the
// partition again.
func (l *leader) end(code int16) {
	ps := l.all
	l.scope.End()
	l.abandonRead()
	l.keepBackoffs()
	l.dropLetters()
	delete(ps.leaders[l.key.Partition], l.key.Group)
	if len(ps.leaders[l.key.Partition]) == 0 {
		delete(ps.leaders, l.key.Partition)
	}
	ps.leaderCount--
	ps.records -= l.records
	ps.Timers.Cancel(l)
	l.replica.Unwatch(l)
	l.reader.cache.clear(&ps.memory)
	for _, r := range l.responses {
		r.reply(kerr.NotLeaderForPartition.Code)
	}
	for _, id := range l.queue {
		ps.Out.Send(id.shard, wakeup{id, l.key.Partition, code})
	}
}
