package broker

// Fetch, key 1, versions 4 to 18. Topics are named up to version 12 and have ids from 13 on.
//
// A fetch session (KIP-227) belongs to the shard that is encoded in its id. A fetch waits until there
// are enough records, an error, or the time is up. The first batch is returned whole, however large
// (KIP-74). Records are sent as ranges of files and never copied here. From version 11 on consumers
// can read from followers (KIP-392).

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/mutant"
	"odradek/node/replicas"
	"odradek/node/storage"
	"odradek/node/wire"
)

// fetchRequest is a Fetch request on its way to the shard of its session.
type fetchRequest struct {
	ID       uint64 // identifies the fetch among those of the sending shard
	Req      *kmsg.FetchRequest
	Listener string
	From     *wire.Sender // nil: no ACLs apply

	IsThrottled bool // the client is above its quota: respond at once, without records
}

// fetchResponse is a Fetch response without records, and the records beside it.
type fetchResponse struct {
	resp   *kmsg.FetchResponse
	slices []storage.Slice // records, one slice for each partition in the order of the response
}

// remoteFetch identifies a fetchRequest: the shard of its connection, and its number there.
type remoteFetch struct {
	from int
	id   uint64
}

// cancelFetch ends a fetch whose client has disconnected. endFetchWait ends its wait, because the
// client has sent another request.
type (
	cancelFetch  struct{ Fetch uint64 }
	endFetchWait struct{ Fetch uint64 }
)

// Receive ends the fetch without a response.
func (m cancelFetch) Receive(s *shard, from int) {
	if f := s.remoteFetches[remoteFetch{from, m.Fetch}]; f != nil {
		f.cancel()
	}
}

// Receive ends the wait of the fetch.
func (m endFetchWait) Receive(s *shard, from int) {
	if f := s.remoteFetches[remoteFetch{from, m.Fetch}]; f != nil {
		f.Fired()
	}
}

func init() { addHandler((*shard).handleFetch) }

// handleFetch sends a Fetch request to the shard of its session.
func (s *shard) handleFetch(k *call, req *kmsg.FetchRequest) {
	s.lastFetch++
	id, to := s.lastFetch, s.sessionShard(req)
	k.onDisconnect = append(k.onDisconnect, func() { s.SendMessage(to, cancelFetch{id}) })
	if req.ReplicaState.ID >= 0 {
		k.endWait = func() { s.SendMessage(to, endFetchWait{id}) }
	}
	if s.memory.isScarce() {
		req.MaxWaitMillis = min(req.MaxWaitMillis, maxScarceWaitMillis)
	}
	isThrottled := k.conn.throttle != nil && k.conn.throttle.limitFetch(req)
	sendToShard(s, to, fetchRequest{ID: id, Req: req, Listener: k.conn.listener, From: k.checkedSender(), IsThrottled: isThrottled}, k.replyFetch)
}

// sessionShard returns the shard of a request's session. The new session of a replica belongs to
// the shard of its partitions: all of them are on the same one.
func (s *shard) sessionShard(req *kmsg.FetchRequest) int {
	if req.SessionID == wire.NoFetchSession && req.ReplicaState.ID >= 0 && len(req.Topics) > 0 && len(req.Topics[0].Partitions) > 0 {
		return s.node.shardOf(meta.PartitionKey{Topic: req.Topics[0].TopicID, Index: req.Topics[0].Partitions[0].Partition})
	}
	return s.sessions.owner(req.SessionID)
}

// replyFetch sends the response with its records.
func (k *call) replyFetch(a fetchResponse) {
	a.resp.SetVersion(k.req.Version)
	k.shard.addFetchLeaders(k, a.resp)
	sizes, total := make([]int, len(a.slices)), 0
	for i := range a.slices {
		sizes[i] = a.slices[i].Size
		total += sizes[i]
	}
	if t := k.conn.throttle; t != nil {
		t.chargeFetch(a.resp, total)
	}
	var parts []env.Part
	for _, p := range wire.AppendFetch(nil, k.req.CorrelationID, a.resp, sizes) {
		if p.Range < 0 {
			parts = append(parts, env.Part{Bytes: p.Bytes})
		} else {
			parts = append(parts, a.slices[p.Range].Parts...)
		}
	}
	k.replyParts(parts)
}

// Serve carries out the fetch. This shard has the session, or the request has none.
func (q fetchRequest) Serve(s *shard, from int, reply func(fetchResponse)) {
	if q.Req.IsolationLevel > 1 {
		reply(invalidIsolationLevel(q.Req))
		return
	}
	if s.replicas.IsForOtherProcess(q.Req) {
		reply(fetchError(q.Req, kerr.FencedLeaderEpoch))
		return
	}
	client := q.client()
	if code := s.sessions.checkOwner(q.Req, client); code != nil {
		reply(fetchError(q.Req, code))
		return
	}
	fc, code := s.sessions.open(q.Req)
	if code != nil {
		reply(fetchError(q.Req, code))
		return
	}
	for _, p := range fc.parts {
		if !p.isResolved() {
			p.resolveError = s.resolve(p, q.Req.Version >= 13)
		}
	}
	if fc.client = client; client != nil {
		s.authorizeFetch(fc)
	}
	fc.isNode = s.isRegistered(q.Req.ReplicaState) && (client == nil || s.authorizer.IsNode(client.from))
	if code := fc.limitRefused(); code != nil {
		reply(fetchError(q.Req, code))
		return
	}
	s.runFetch(remoteFetch{from, q.ID}, q, fc, func(seen []*sessionPart, results []replicas.ReadResult) {
		reply(fc.response(q.Req, seen, results))
	})
}

// runFetch reads the partitions of a fetch, and calls done when its wait is over.
func (s *shard) runFetch(key remoteFetch, q fetchRequest, fc *fetchContext, done func([]*sessionPart, []replicas.ReadResult)) {
	spec, req := fetchSpec{context: fc}, q.Req
	spec.minBytes = int(req.MinBytes)
	spec.maxBytes = int(min(req.MaxBytes, s.node.config.FetchMaxBytes))
	spec.reader = readerOf(req, q.Listener)
	if fc.mayWait {
		spec.wait = time.Duration(req.MaxWaitMillis) * time.Millisecond
	}
	if spec.minOne = !q.IsThrottled; q.IsThrottled {
		spec.maxBytes, spec.wait = 0, 0
	}
	finished := false
	f := s.fetch(spec, func(seen []*sessionPart, results []replicas.ReadResult) {
		finished = true
		delete(s.remoteFetches, key)
		done(seen, results)
	})
	if !finished {
		s.remoteFetches[key] = f
	}
}

// fetchError returns a response that has only an error code.
func fetchError(req *kmsg.FetchRequest, code *kerr.Error) fetchResponse {
	resp := kmsg.NewPtrFetchResponse()
	resp.SetVersion(req.Version)
	resp.ErrorCode = code.Code
	return fetchResponse{resp: resp}
}

// invalidIsolationLevel returns Kafka's response to an isolation level that does not exist.
func invalidIsolationLevel(req *kmsg.FetchRequest) fetchResponse {
	b := fetchBuilder{byID: req.Version >= 13, resp: kmsg.NewPtrFetchResponse()}
	b.resp.SetVersion(req.Version)
	b.resp.ErrorCode = kerr.UnknownServerError.Code
	for _, p := range requested(req) {
		p.resolveError = kerr.UnknownServerError
		b.addError(p)
	}
	return fetchResponse{resp: b.resp, slices: b.slices}
}

// resolve finds the partition in the metadata, or returns the error for the response.
func (s *shard) resolve(p *sessionPart, byID bool) error {
	if byID && p.topic == "" {
		t := s.image.TopicByID(p.id)
		if t == nil {
			return kerr.UnknownTopicID
		}
		p.topic = t.Name
	}
	t := s.image.Topic(p.topic)
	if t == nil || p.index < 0 || int(p.index) >= len(t.Partitions) {
		return kerr.UnknownTopicOrPartition
	}
	p.resultError, p.key = nil, meta.PartitionKey{Topic: t.ID, Index: p.index}
	if byID && t.ID != p.id { // the name has a new topic, in which a follower has fetched nothing yet
		p.resultError = kerr.InconsistentTopicID
		if !mutant.On("A36") { // A36: its offset in the old topic acknowledges records of the new one
			p.key.Topic = p.id
		}
	}
	return nil
}

// readPart returns the partition as part of a ReadRequest.
func (p *sessionPart) readPart() replicas.ReadPart {
	epoch := max(p.leaderEpoch, -1)
	if p.session != nil && mutant.On("I8") { // I8: leader epochs are checked only in the request that names them
		epoch = -1
	}
	return replicas.ReadPart{Key: p.key, Offset: p.offset, MaxBytes: int(p.maxBytes), LeaderEpoch: epoch, LastEpoch: p.lastEpoch, LogStart: p.logStart}
}

// readerOf returns who sent a Fetch request. From version 11 on consumers say their racks, and can
// read from followers.
func readerOf(req *kmsg.FetchRequest, listener string) replicas.Reader {
	r := replicas.Reader{ReplicaID: req.ReplicaID, BrokerEpoch: -1, ReadCommitted: req.IsolationLevel == 1}
	if req.Version >= 15 {
		r.ReplicaID, r.BrokerEpoch = req.ReplicaState.ID, req.ReplicaState.Epoch
	}
	if req.Version >= 11 {
		r.AllowFollower, r.Rack, r.Listener = true, req.Rack, listener
	}
	return r
}
