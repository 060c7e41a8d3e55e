package broker

import (
	"cmp"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/access/limit"
)

// minSessionAge is how long a session is kept after its last use before any other one may replace it.
const minSessionAge = 120 * time.Second

// Partitions that are unknown or denied cost memory in a session, and are in each of its responses. Any
// client could add them without end, in each of the sessions that the node has room for.
const (
	maxRefusedBytes       = 256 << 10 // of such partitions in a follower's session or a waiting fetch: about 1,000
	maxClientRefusedBytes = 8 << 10   // in the session of any other client: about 30
	sessionPartBytes      = 240       // memory of a partition, without the name of its topic
)

// makeRoom reports whether a session can be added. If there are too many, it ends the one unused for
// longest, unless that is younger than minSessionAge. A follower may end the session of a consumer at any
// age (KIP-227), so that clients cannot use up the sessions that replication needs.
func (ss *sessions) makeRoom(forNode bool) bool {
	minAge := cmp.Or(ss.machine.Out.Knobs.SessionAge, minSessionAge)
	if len(ss.byID) < ss.slots {
		return true
	}
	for entry := ss.byLastUse.Front(); entry != nil; entry = entry.Next() {
		ses := entry.Value.(*session)
		if ss.machine.Now.Mono-ses.used >= minAge || (forNode && !ses.isNode) {
			ss.end(ses)
			return true
		}
		if !forNode {
			break
		}
	}
	return false
}

// makeRoomInPart reports whether the client of a fetch may have another session. It ends sessions that are older than
// minSessionAge until that is so. Followers have no part.
func (ss *sessions) makeRoomInPart(fc *fetchContext) bool {
	minAge, slots := cmp.Or(ss.machine.Out.Knobs.SessionAge, minSessionAge), fc.slotsFor(len(fc.parts))
	for !fc.isNode && !ss.limits.HasRoom(limit.FetchSessions, fc.payer, slots) {
		oldest := ss.byLastUse.Front()
		if oldest == nil || ss.machine.Now.Mono-oldest.Value.(*session).used < minAge {
			return ss.limits.Check(limit.FetchSessions, fc.payer, "A fetch session", slots, 0) == nil
		}
		ss.end(oldest.Value.(*session))
	}
	return true
}

// slotsFor returns the slots that a session of the client takes. That of a follower takes one, whatever its size.
func (fc *fetchContext) slotsFor(partitions int) int64 {
	if fc.isNode {
		return 1
	}
	return limit.SessionSlots(partitions)
}

// charge sets the slots of a session.
func (ss *sessions) charge(ses *session, slots int64) {
	ss.limits.Add(limit.FetchSessions, ses.owner, slots-ses.slots)
	ses.slots = slots
}

// limitGrowth charges for the partitions that a request has added to its session, or ends the session. It returns the
// error for the response, or nil.
func (fc *fetchContext) limitGrowth() *kerr.Error {
	ss, ses := fc.sessions, fc.session
	if ses == nil || ses.idle.ended || ses.slots == fc.slotsFor(len(ses.parts)) {
		return nil
	}
	slots := fc.slotsFor(len(ses.parts))
	err := ss.limits.Check(limit.FetchSessions, fc.payer, "A fetch session", slots-ses.slots, 0)
	if err != nil {
		ss.end(ses)
		return kerr.FetchSessionIDNotFound
	}
	ss.charge(ses, slots)
	return nil
}

// refusedBytes returns the memory of the partitions that are unknown or denied.
func (fc *fetchContext) refusedBytes() (size int) {
	for _, p := range fc.parts { // a refused partition is never idle
		if p.resolveError != nil {
			size += sessionPartBytes + len(p.topic)
		}
	}
	return size
}

// limitRefused ends the session, or creates none, if too many partitions are unknown or denied. The client
// then sends full requests. It returns the error for the response, or nil.
func (fc *fetchContext) limitRefused() *kerr.Error {
	size := fc.refusedBytes()
	fc.mayWait = size <= maxRefusedBytes
	maxOfClient := cmp.Or(fc.sessions.machine.Out.Knobs.RefusedBytes, maxClientRefusedBytes)
	if size <= maxOfClient || (fc.isNode && size <= maxRefusedBytes) {
		return nil
	}
	fc.create = false
	if fc.session == nil {
		return nil
	}
	fc.sessions.end(fc.session)
	return kerr.FetchSessionIDNotFound
}
