package broker

import (
	"container/list"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access/limit"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/replicas"
	"odradek/node/wire"
)

// sessions are the incremental fetch sessions (KIP-227) of one shard. A session id modulo the
// number of shards names the shard.
type sessions struct {
	machine *machine.Machine
	limits  *limit.Ledger
	shards  int
	rand    *rand.Rand
	slots   int // maximum number of sessions

	byID      map[int32]*session
	byLastUse *list.List // of all sessions, oldest first
}

// session is one fetch session: the partitions that a client fetches, and what it was sent last.
type session struct {
	id          int32
	epoch       int32                       // of the next request
	byID        bool                        // topics have ids, not names
	brokerEpoch int64                       // of the broker that fetches; -1: a consumer
	parts       []*sessionPart              // in no particular order
	index       map[sessionKey]*sessionPart // parts by topic and partition
	used        time.Duration               // time of the last request
	useEntry    *list.Element               // in sessions.byLastUse
	isNode      bool                        // it belongs to a follower
	client      *fetchClient                // its owner; nil: no ACLs apply
	owner       string                      // to which its slots are charged
	slots       int64
	aclChanges  uint64      // fetches.aclChanges when all partitions were last authorized
	idle        idleTracker // partitions that need not be read
}

// sessionKey identifies a partition by the name or the id of its topic.
type sessionKey struct {
	topic string
	id    env.UUID
	index int32
}

// sessionPart is one partition of a session, as the client requested it last.
type sessionPart struct {
	topic       string
	id          env.UUID
	index       int32
	offset      int64
	maxBytes    int32
	leaderEpoch int32
	lastEpoch   int32
	logStart    int64 // log start offset of the replica that fetches; -1: a consumer

	sentHighWatermark int64 // last one sent; -1: none, or an error
	sentLogStart      int64

	session  *session // nil: none, or it was removed
	position int      // index in session.parts
	turn     uint64   // partitions with lower numbers get their bytes first
	mustRead bool     // it has to be read once before it can be idle
	isIdle   bool     // it is not read until it changes
	isListed bool     // it is in idleTracker.active

	key          meta.PartitionKey
	replica      *replicas.Replica // on this shard; nil: not known, or on another one
	resolveError error             // the partition is not read because of this error
	resultError  error             // the response has this error, whatever reading returns
}

// newSessions returns the empty sessions of a shard, which gets an equal part of the slots of the node.
func newSessions(m *machine.Machine, limits *limit.Ledger, shards, slots int, rng *rand.Rand) sessions {
	return sessions{
		machine: m, limits: limits, shards: shards, rand: rng, slots: max(slots/shards, 1),
		byID: map[int32]*session{}, byLastUse: list.New(),
	}
}

// owner returns the shard of a session, or this shard if there is no session.
func (ss *sessions) owner(id int32) int {
	if id <= wire.NoFetchSession {
		return ss.machine.Index
	}
	return 1 + int(id)%ss.shards
}

// fetchContext says how the response to one request is made: with all partitions, or in a session
// with those that changed.
type fetchContext struct {
	sessions    *sessions
	session     *session     // nil: none, or not yet
	client      *fetchClient // nil: no ACLs apply
	payer       limit.Client // is charged for the session
	create      bool         // the response begins a new session
	isNode      bool         // the client is a follower, and has the permission for that
	mayWait     bool         // see limitRefused
	incremental bool
	byID        bool
	brokerEpoch int64 // of the broker that fetches; -1: a consumer
	parts       []*sessionPart
}

// open returns the context of a request, or the error for the response.
func (ss *sessions) open(req *kmsg.FetchRequest) (*fetchContext, *kerr.Error) {
	if req.Version < 7 {
		req.SessionID, req.SessionEpoch = wire.NoFetchSession, wire.FinalFetchEpoch
	}
	fc := &fetchContext{sessions: ss, byID: req.Version >= 13, brokerEpoch: req.ReplicaState.Epoch}
	if req.SessionEpoch == wire.FirstFetchEpoch || req.SessionEpoch == wire.FinalFetchEpoch {
		ss.end(ss.byID[req.SessionID])
		fc.create = req.SessionEpoch == wire.FirstFetchEpoch
		fc.parts = requested(req)
		return fc, nil
	}
	ses := ss.byID[req.SessionID]
	switch {
	case ses == nil:
		return nil, kerr.FetchSessionIDNotFound
	case ses.epoch != req.SessionEpoch:
		return nil, kerr.InvalidFetchSessionEpoch
	case ses.byID != fc.byID:
		return nil, kerr.FetchSessionTopicIDError
	}
	return ss.update(fc, ses, req), nil
}

// update applies a request to its session.
func (ss *sessions) update(fc *fetchContext, ses *session, req *kmsg.FetchRequest) *fetchContext {
	ses.merge(ses.removeForgotten(req, requested(req)))
	if len(ses.parts) == 0 {
		ss.end(ses)
		fc.parts = requested(req)
		return fc
	}
	if epoch := req.ReplicaState.Epoch; epoch != ses.brokerEpoch { // the leaders have to know the new epoch
		ses.brokerEpoch = epoch
		ses.activateAll()
		// a broker that was unregistered has stopped following, and needs all values again
		for _, p := range ses.parts {
			p.sentHighWatermark = -1
		}
	}
	fc.session, fc.incremental = ses, true
	fc.parts = ses.activeParts()
	ses.epoch++
	if ses.epoch < 0 {
		ses.epoch = 1
	}
	ss.touch(ses)
	return fc
}

// end removes a session. nil is ignored.
func (ss *sessions) end(ses *session) {
	if ses != nil {
		if ses.idle.idleCount > 0 {
			ses.idle.wakeFetch() // it has to watch these partitions itself now
		}
		ses.activateAll()
		ses.idle.ended = true
		ss.charge(ses, 0)
		delete(ss.byID, ses.id)
		ss.byLastUse.Remove(ses.useEntry)
	}
}

// requested returns the partitions of a request. Of duplicates the last one counts.
func requested(req *kmsg.FetchRequest) []*sessionPart {
	count := 0
	for i := range req.Topics {
		count += len(req.Topics[i].Partitions)
	}
	parts, index := make([]*sessionPart, 0, count), make(map[sessionKey]int, count)
	for i := range req.Topics {
		t := &req.Topics[i]
		for j := range t.Partitions {
			x := &t.Partitions[j]
			p := &sessionPart{topic: t.Topic, id: t.TopicID, index: x.Partition, offset: x.FetchOffset,
				maxBytes: x.PartitionMaxBytes, leaderEpoch: x.CurrentLeaderEpoch, lastEpoch: x.LastFetchedEpoch,
				logStart: x.LogStartOffset, sentHighWatermark: -1, sentLogStart: -1}
			if at, twice := index[p.sessionKey(req.Version >= 13)]; twice {
				parts[at] = p
				continue
			}
			index[p.sessionKey(req.Version >= 13)] = len(parts)
			parts = append(parts, p)
		}
	}
	return parts
}

// sessionKey returns the key of the partition in a session.
func (p *sessionPart) sessionKey(ids bool) sessionKey {
	if ids {
		return sessionKey{id: p.id, index: p.index}
	}
	return sessionKey{topic: p.topic, index: p.index}
}

// merge adds the partitions of a request to the session, or updates them.
func (ses *session) merge(parts []*sessionPart) {
	for _, p := range parts {
		old := ses.index[p.sessionKey(ses.byID)]
		if old == nil {
			ses.addPart(p)
			continue
		}
		old.activate()
		old.replica = nil
		// A replica needs all values again in a new leader epoch, after a truncation, and if it repeats a fetch: it may
		// have dropped the last response.
		isRepeated := p.offset == old.offset && p.logStart == old.logStart
		if p.logStart >= 0 && (p.leaderEpoch != old.leaderEpoch || p.offset < old.offset || isRepeated) {
			old.sentHighWatermark = -1
		}
		old.offset = p.offset
		old.maxBytes = p.maxBytes
		old.leaderEpoch = p.leaderEpoch
		old.lastEpoch = p.lastEpoch
		old.logStart = p.logStart
		old.mustRead = true
	}
}

// addPart adds a partition, with the lowest priority.
func (ses *session) addPart(p *sessionPart) {
	p.session, p.position, p.mustRead = ses, len(ses.parts), true
	ses.index[p.sessionKey(ses.byID)] = p
	ses.parts = append(ses.parts, p)
	ses.moveToEnd(p)
	p.listActive()
}

// removeForgotten removes the partitions that a request names as forgotten, from the session and from
// those that the request adds. The session would keep the memory for a partition that it had only briefly.
func (ses *session) removeForgotten(req *kmsg.FetchRequest, added []*sessionPart) []*sessionPart {
	if len(req.ForgottenTopics) == 0 {
		return added
	}
	isAdded := make(map[sessionKey]bool, len(added))
	for _, p := range added {
		isAdded[p.sessionKey(ses.byID)] = true
	}
	for _, t := range req.ForgottenTopics {
		for _, index := range t.Partitions {
			key := (&sessionPart{topic: t.Topic, id: t.TopicID, index: index}).sessionKey(ses.byID)
			delete(isAdded, key)
			if p := ses.index[key]; p != nil {
				delete(ses.index, key)
				ses.remove(p)
			}
		}
	}
	return slices.DeleteFunc(added, func(p *sessionPart) bool { return !isAdded[p.sessionKey(ses.byID)] })
}

// remove removes a partition.
func (ses *session) remove(p *sessionPart) {
	p.activate()
	last := len(ses.parts) - 1
	ses.parts[p.position] = ses.parts[last]
	ses.parts[p.position].position = p.position
	ses.parts[last] = nil
	ses.parts = ses.parts[:last]
	p.session = nil
}

// add creates the session for a full fetch, and returns its id. It returns NoFetchSession if there
// is no room.
func (ss *sessions) add(fc *fetchContext) int32 {
	if !ss.makeRoom(fc.isNode) || !ss.makeRoomInPart(fc) {
		return wire.NoFetchSession
	}
	ses := &session{
		id:          ss.newID(),
		epoch:       1,
		client:      fc.client,
		owner:       fc.payer.Owner(),
		byID:        fc.byID,
		brokerEpoch: fc.brokerEpoch,
		index:       map[sessionKey]*sessionPart{},
	}
	for _, p := range refusedFirst(fc.parts) {
		ses.addPart(p)
	}
	ses.isNode, ses.useEntry = fc.isNode, ss.byLastUse.PushBack(ses)
	ss.byID[ses.id] = ses
	ss.charge(ses, fc.slotsFor(len(ses.parts)))
	ss.touch(ses)
	return ses.id
}

// refusedFirst returns the partitions in the order in which Kafka's sessions begin: those with
// errors first.
func refusedFirst(parts []*sessionPart) []*sessionPart {
	ordered := slices.Clone(parts)
	slices.SortStableFunc(ordered, func(a, b *sessionPart) int {
		switch {
		case a.resolveError != nil && b.resolveError == nil:
			return -1
		case a.resolveError == nil && b.resolveError != nil:
			return 1
		}
		return 0
	})
	return ordered
}

// newID returns an unused session id that names this shard.
func (ss *sessions) newID() int32 {
	n := int32(ss.shards)
	for {
		id := ss.rand.Int32()
		id += int32(ss.machine.Index-1) - id%n
		if id > wire.NoFetchSession && ss.byID[id] == nil {
			return id
		}
	}
}

// touch notes that a session was used.
func (ss *sessions) touch(ses *session) {
	ses.used = ss.machine.Now.Mono
	ss.byLastUse.MoveToBack(ses.useEntry)
}

// readPart returns the partition as part of a ReadRequest.
func (p *sessionPart) readPart() replicas.ReadPart {
	return replicas.ReadPart{
		Key:         p.key,
		Offset:      p.offset,
		MaxBytes:    int(p.maxBytes),
		LeaderEpoch: max(p.leaderEpoch, -1),
		LastEpoch:   p.lastEpoch,
		LogStart:    p.logStart,
	}
}
