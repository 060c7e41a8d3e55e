package broker

import (
	"cmp"
	"slices"

	"odradek/node/replicas"
)

// A fetch in a session reads only the partitions that may have something new for the client. The others
// are idle until they change, if they are on the same shard as the session:
//
//	active: read by each fetch -- no records, nothing new to the client --> idle
//	      ^-------- it changed, or the client fetches another offset ---------'
//
// So the cost of a fetch depends on the partitions that changed, not on all in the session.

// idleTracker knows which partitions of a session are idle.
type idleTracker struct {
	active    []*sessionPart // partitions that are not idle, and some that were removed or became idle
	idleCount int            // number of idle partitions
	lastTurn  uint64         // largest sessionPart.turn
	fetch     *fetch         // the current fetch, which is notified when an idle partition changes; nil: none
	notified  bool           // fetch was notified
	ended     bool           // the session has ended: no partition becomes idle
}

// fetchPlan is what one read of a fetch requests.
type fetchPlan struct {
	parts        []replicas.ReadPart
	sessionParts []*sessionPart // the partitions of parts, in the same order
}

// plan returns the partitions to be read, in the order in which they get their bytes. local are the replicas of
// the session's shard.
func (spec *fetchSpec) plan(local *replicas.Set) (p fetchPlan) {
	fc := spec.context
	if fc.incremental {
		fc.parts = fc.session.activeParts()
	}
	p.parts, p.sessionParts = make([]replicas.ReadPart, 0, len(fc.parts)), make([]*sessionPart, 0, len(fc.parts))
	for _, x := range fc.parts {
		switch {
		case x.resolveError != nil:
		case fc.incremental && !fc.session.idle.ended && x.hasNothingNew(local, &spec.reader):
			x.setIdle(spec.reader.IsFollower())
		default:
			x.mustRead = false
			p.parts, p.sessionParts = append(p.parts, x.readPart()), append(p.sessionParts, x)
		}
	}
	return p
}

// activeParts returns the partitions that are not idle, in the order of their turns.
func (ses *session) activeParts() []*sessionPart {
	x := &ses.idle
	x.notified = false
	x.active = slices.DeleteFunc(x.active, func(p *sessionPart) bool {
		p.isListed = !p.isIdle && p.session == ses
		return !p.isListed
	})
	slices.SortFunc(x.active, func(a, b *sessionPart) int { return cmp.Compare(a.turn, b.turn) })
	return slices.Clone(x.active) // a fetch in progress may use the previous slice
}

// moveToEnd gives a partition its bytes after all others.
func (ses *session) moveToEnd(p *sessionPart) {
	ses.idle.lastTurn++
	p.turn = ses.idle.lastTurn
}

// activateAll ends the idleness of all partitions.
func (ses *session) activateAll() {
	for _, p := range ses.parts {
		p.activate()
	}
}

// listActive adds the partition to idleTracker.active.
func (p *sessionPart) listActive() {
	if !p.isListed {
		p.isListed = true
		p.session.idle.active = append(p.session.idle.active, p)
	}
}

// setIdle makes the partition idle. It is watched until it changes.
func (p *sessionPart) setIdle(follows bool) {
	p.isIdle = true
	p.session.idle.idleCount++
	p.replica.Watch(p, follows)
}

// activate makes an idle partition active again.
func (p *sessionPart) activate() {
	if p.isIdle {
		p.replica.Unwatch(p)
		p.setActive()
	}
}

// setActive notes that the partition is not idle any more.
func (p *sessionPart) setActive() {
	p.isIdle, p.mustRead = false, true
	p.session.idle.idleCount--
	p.listActive()
}

// Changed is called by the partition when it has changed. It wakes the current fetch of the
// session.
func (p *sessionPart) Changed() {
	p.setActive()
	p.session.idle.wakeFetch()
}

// wakeFetch lets the current fetch read its active partitions again.
func (x *idleTracker) wakeFetch() {
	if x.fetch != nil && !x.notified {
		x.notified = true
		m := x.fetch.all.machine
		m.SendMessage(m.Index, replicas.FetchWakeup{Fetch: x.fetch.id})
	}
}

// hasIdle reports whether the session has idle partitions, so that the fetch may wait for them.
func (fc *fetchContext) hasIdle() bool { return fc.session != nil && fc.session.idle.idleCount > 0 }

// isResolved reports whether the replica of the partition is known and still exists.
func (p *sessionPart) isResolved() bool { return p.replica != nil && !p.replica.IsRemoved() }

// hasNothingNew reports whether a read would return only what the client already has.
func (p *sessionPart) hasNothingNew(local *replicas.Set, reader *replicas.Reader) bool {
	if p.replica == nil && p.resultError == nil {
		p.replica = local.Get(p.key)
	}
	if p.replica == nil || p.mustRead {
		return false
	}
	x := p.readPart()
	return p.replica.HasNothingNew(&x, reader, p.sentHighWatermark, p.sentLogStart)
}
