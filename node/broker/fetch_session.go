package broker

import (
	"container/list"
	"encoding/binary"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/replicas"
	"odradek/node/storage"
	"odradek/node/wire"
)

// sessions are the incremental fetch sessions (KIP-227) of one shard. A session id modulo the
// number of shards names the shard.
type sessions struct {
	shard     *shard
	slots     int // maximum number of sessions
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
	aclChanges  uint64                      // shard.aclChanges when all partitions were last authorized
	idle        idleTracker                 // partitions that need not be read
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

// newSessions returns the empty sessions of a shard.
func newSessions(s *shard) sessions {
	slots := max(s.node.config.FetchSessionSlots/s.node.shards, 1)
	return sessions{shard: s, slots: slots, byID: map[int32]*session{}, byLastUse: list.New()}
}

// owner returns the shard of a session, or this shard if there is no session.
func (ss *sessions) owner(id int32) int {
	if id <= wire.NoFetchSession {
		return ss.shard.Index
	}
	return 1 + int(id)%ss.shard.node.shards
}

// fetchContext says how the response to one request is made: with all partitions, or in a session
// with those that changed.
type fetchContext struct {
	sessions    *sessions
	session     *session     // nil: none, or not yet
	client      *fetchClient // nil: no ACLs apply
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
		for _, p := range ses.parts { // a broker that was unregistered has stopped following, and needs all values again
			p.sentHighWatermark = -1
		}
	}
	fc.session, fc.incremental = ses, true
	fc.parts = ses.activeParts()
	if ses.epoch++; ses.epoch < 0 {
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
				maxBytes: x.PartitionMaxBytes, leaderEpoch: x.CurrentLeaderEpoch, lastEpoch: x.LastFetchedEpoch, logStart: x.LogStartOffset, sentHighWatermark: -1, sentLogStart: -1}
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
		if old.replica = nil; p.logStart >= 0 && (p.leaderEpoch != old.leaderEpoch || p.offset < old.offset) { // a replica in a new leader epoch, or with a truncated log, needs all values again
			old.sentHighWatermark = -1
		}
		old.offset, old.maxBytes, old.leaderEpoch, old.lastEpoch, old.logStart, old.mustRead = p.offset, p.maxBytes, p.leaderEpoch, p.lastEpoch, p.logStart, true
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
	if !ss.makeRoom(fc.isNode) {
		return wire.NoFetchSession
	}
	ses := &session{id: ss.newID(), epoch: 1, client: fc.client, byID: fc.byID, brokerEpoch: fc.brokerEpoch, index: map[sessionKey]*sessionPart{}}
	for _, p := range refusedFirst(fc.parts) {
		ses.addPart(p)
	}
	ses.isNode, ses.useEntry = fc.isNode, ss.byLastUse.PushBack(ses)
	ss.byID[ses.id] = ses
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
	n := int32(ss.shard.node.shards)
	for {
		id := ss.shard.rand.Int32()
		id += int32(ss.shard.Index-1) - id%n
		if id > wire.NoFetchSession && ss.byID[id] == nil {
			return id
		}
	}
}

// touch notes that a session was used.
func (ss *sessions) touch(ses *session) {
	ses.used = ss.shard.Now.Mono
	ss.byLastUse.MoveToBack(ses.useEntry)
}

// response returns the response of a fetch. results are those of parts, in the same order.
func (fc *fetchContext) response(req *kmsg.FetchRequest, parts []*sessionPart, results []replicas.ReadResult) fetchResponse {
	b := fetchBuilder{byID: fc.byID, committed: req.IsolationLevel == 1, resp: kmsg.NewPtrFetchResponse()}
	b.resp.SetVersion(req.Version)
	b.resp.SessionID = fc.sessionID()
	for i, p := range parts {
		if fc.add(&b, p, &results[i]) && results[i].Slice.Size > 0 && fc.session != nil {
			fc.session.moveToEnd(p) // the others get their bytes first the next time
		}
	}
	for _, p := range fc.parts {
		if p.resolveError != nil {
			p.sentHighWatermark = -1
			b.addError(p)
		}
	}
	return fetchResponse{resp: b.resp, slices: b.slices}
}

// sessionID returns the session id for the response, and creates a new session if the request wants
// one.
func (fc *fetchContext) sessionID() int32 {
	switch {
	case fc.session != nil:
		return fc.session.id
	case fc.create:
		return fc.sessions.add(fc)
	}
	return wire.NoFetchSession
}

// add adds the result of a partition to the response. In a session, it adds only a result that is
// new to the client. It reports whether it has added the result.
func (fc *fetchContext) add(b *fetchBuilder, p *sessionPart, r *replicas.ReadResult) bool {
	if p.isDenied() { // since it was read
		return false
	}
	if p.resultError != nil {
		*r = replicas.ReadResult{Code: replicas.ErrorCode(p.resultError), HighWatermark: -1, LastStable: -1, LogStart: -1}
	}
	news := r.Code != 0 || r.Diverged || r.HasPreferred || r.Slice.Size > 0 || r.HighWatermark != p.sentHighWatermark || r.LogStart != p.sentLogStart
	p.sentHighWatermark, p.sentLogStart = r.HighWatermark, r.LogStart
	if r.Code != 0 {
		p.sentHighWatermark = -1
	}
	if fc.incremental && !news {
		return false
	}
	b.add(p, r)
	return true
}

// fetchBuilder builds the response of a fetch.
type fetchBuilder struct {
	byID      bool
	committed bool // isolation level read_committed: the client expects a list of aborted transactions
	resp      *kmsg.FetchResponse
	slices    []storage.Slice
}

// topic returns the entry for the topic of a partition, and adds it if it is not the last one.
func (b *fetchBuilder) topic(p *sessionPart) *kmsg.FetchResponseTopic {
	n := len(b.resp.Topics)
	if n > 0 {
		if t := &b.resp.Topics[n-1]; b.byID && t.TopicID == p.id || !b.byID && t.Topic == p.topic {
			return t
		}
	}
	t := kmsg.NewFetchResponseTopic()
	t.Topic, t.TopicID = p.topic, p.id
	b.resp.Topics = append(b.resp.Topics, t)
	return &b.resp.Topics[n]
}

// add adds the result of a partition.
func (b *fetchBuilder) add(p *sessionPart, r *replicas.ReadResult) {
	t := b.topic(p)
	x := kmsg.NewFetchResponseTopicPartition()
	x.Partition, x.ErrorCode = p.index, r.Code
	x.HighWatermark, x.LastStableOffset, x.LogStartOffset = r.HighWatermark, r.LastStable, r.LogStart
	if b.committed && r.Code == 0 {
		x.AbortedTransactions = abortedTransactions(r)
	}
	if len(r.Producers) > 0 {
		x.UnknownTags.Set(replicas.ProducersTag, r.Producers)
	}
	if r.PurgeID != 0 {
		x.UnknownTags.Set(replicas.PurgeTag, binary.BigEndian.AppendUint64(nil, r.PurgeID))
	}
	if r.Diverged {
		x.DivergingEpoch.Epoch, x.DivergingEpoch.EndOffset = r.Epoch, r.End
	}
	if r.HasPreferred {
		x.PreferredReadReplica = r.PreferredReplica
	}
	t.Partitions = appendDoubling(t.Partitions, x)
	b.slices = appendDoubling(b.slices, r.Slice)
}

// appendDoubling is append with fewer copies: append enlarges a long slice only by a quarter.
func appendDoubling[T any](all []T, x T) []T {
	if len(all) == cap(all) {
		all = append(make([]T, 0, max(1, 2*len(all))), all...)
	}
	return append(all, x)
}

// abortedTransactions returns the list of aborted transactions for the response.
func abortedTransactions(r *replicas.ReadResult) []kmsg.FetchResponseTopicPartitionAbortedTransaction {
	list := make([]kmsg.FetchResponseTopicPartitionAbortedTransaction, len(r.Aborted))
	for i, t := range r.Aborted {
		list[i].ProducerID, list[i].FirstOffset = t.ProducerID, t.FirstOffset
	}
	return list
}

// addError adds a partition that was not read because of an error.
func (b *fetchBuilder) addError(p *sessionPart) {
	t := b.topic(p)
	x := kmsg.NewFetchResponseTopicPartition()
	x.Partition, x.ErrorCode = p.index, replicas.ErrorCode(p.resolveError)
	x.HighWatermark, x.LastStableOffset, x.LogStartOffset = -1, -1, -1
	x.AbortedTransactions = []kmsg.FetchResponseTopicPartitionAbortedTransaction{}
	t.Partitions = appendDoubling(t.Partitions, x)
	b.slices = appendDoubling(b.slices, storage.Slice{})
}
