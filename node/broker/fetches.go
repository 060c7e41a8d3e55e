package broker

import (
	"cmp"
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access"
	"odradek/node/access/limit"
	"odradek/node/config"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/replicas"
	"odradek/node/storage"
	"odradek/node/wire"
)

// fetches are the fetch sessions of a shard, and the fetches that it carries out: those of its sessions, and those of
// its connections that have none. The shard of the connection sends it a fetchRequest.
//
// Invariant: byID has the fetches that have not ended; byRemote has those of them that wait.
type fetches struct {
	machine    *machine.Machine
	router     *router
	image      *meta.Image
	replicas   *replicas.Set
	authorizer *access.Authorizer // nil: every client may do everything
	maxBytes   int32              // fetch.max.bytes

	sessions   sessions
	byID       map[uint64]*fetch
	byRemote   map[remoteFetch]*fetch
	lastID     uint64 // of a fetch or a fetchRequest
	aclChanges uint64 // number of replayed changes of ACLs
}

func newFetches(m *machine.Machine, c *config.Broker, r *router, a *access.Authorizer, rng *rand.Rand) *fetches {
	return &fetches{
		machine: m, router: r, image: r.image, replicas: r.replicas, authorizer: a, maxBytes: c.FetchMaxBytes,
		sessions: newSessions(m, r.replicas.Limits, r.shards, c.FetchSessionSlots, rng),
		byID:     map[uint64]*fetch{},
		byRemote: map[remoteFetch]*fetch{},
	}
}

// Self returns the machine, which sends the responses to other shards.
func (fs *fetches) Self() *machine.Machine { return fs.machine }

// nextID returns an unused number.
func (fs *fetches) nextID() uint64 {
	fs.lastID++
	return fs.lastID
}

// wake lets a fetch read again, if it has not ended.
func (fs *fetches) wake(id uint64) {
	if f := fs.byID[id]; f != nil {
		f.wake()
	}
}

// fetchRequest is a Fetch request on its way to the shard of its session.
type fetchRequest struct {
	ID       uint64 // identifies the fetch among those of the sending shard
	Req      *kmsg.FetchRequest
	Listener string
	From     *wire.Sender // nil: no ACLs apply
	Payer    limit.Client // is charged for the session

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
func (m cancelFetch) Receive(fs *fetches, from int) {
	if f := fs.byRemote[remoteFetch{from, m.Fetch}]; f != nil && !f.ended {
		f.finish()
	}
}

// Receive ends the wait of the fetch.
func (m endFetchWait) Receive(fs *fetches, from int) {
	if f := fs.byRemote[remoteFetch{from, m.Fetch}]; f != nil {
		f.Fired()
	}
}

// sessionShard returns the shard of a request's session. The new session of a replica belongs to
// the shard of its partitions: all of them are on the same one.
func (fs *fetches) sessionShard(req *kmsg.FetchRequest) int {
	isNewOfReplica := req.SessionID == wire.NoFetchSession && req.ReplicaState.ID >= 0
	if isNewOfReplica && len(req.Topics) > 0 && len(req.Topics[0].Partitions) > 0 {
		t := &req.Topics[0]
		return fs.router.shardOf(meta.PartitionKey{Topic: t.TopicID, Index: t.Partitions[0].Partition})
	}
	return fs.sessions.owner(req.SessionID)
}

// Serve carries out the fetch. This shard has the session, or the request has none.
func (q fetchRequest) Serve(fs *fetches, from int, reply func(fetchResponse)) {
	if q.Req.IsolationLevel > 1 {
		reply(invalidIsolationLevel(q.Req))
		return
	}
	if fs.replicas.IsForOtherProcess(q.Req) {
		reply(fetchError(q.Req, kerr.FencedLeaderEpoch))
		return
	}
	client := q.client()
	if code := fs.sessions.checkOwner(q.Req, client); code != nil {
		reply(fetchError(q.Req, code))
		return
	}
	fc, code := fs.sessions.open(q.Req)
	if code != nil {
		reply(fetchError(q.Req, code))
		return
	}
	for _, p := range fc.parts {
		if !p.isResolved() {
			p.resolveError = fs.resolve(p, q.Req.Version >= 13)
		}
	}
	fc.client, fc.payer = client, q.Payer
	if client != nil {
		fs.authorize(fc)
	}
	fc.isNode = isRegistered(fs.image, q.Req.ReplicaState) && (client == nil || fs.authorizer.IsNode(client.from))
	if code := cmp.Or(fc.limitRefused(), fc.limitGrowth()); code != nil {
		reply(fetchError(q.Req, code))
		return
	}
	fs.run(remoteFetch{from, q.ID}, q, fc, func(seen []*sessionPart, results []replicas.ReadResult) {
		reply(fc.response(q.Req, seen, results))
	})
}

// run reads the partitions of a fetch, and calls done when its wait is over.
func (fs *fetches) run(key remoteFetch, q fetchRequest, fc *fetchContext, done fetchDone) {
	spec, req := fetchSpec{context: fc}, q.Req
	spec.minBytes = int(req.MinBytes)
	spec.maxBytes = int(min(req.MaxBytes, fs.maxBytes))
	spec.reader = readerOf(req, q.Listener)
	if fc.mayWait {
		spec.wait = time.Duration(req.MaxWaitMillis) * time.Millisecond
	}
	spec.minOne = !q.IsThrottled
	if q.IsThrottled {
		spec.maxBytes, spec.wait = 0, 0
	}
	finished := false
	f := fs.start(spec, func(seen []*sessionPart, results []replicas.ReadResult) {
		finished = true
		delete(fs.byRemote, key)
		done(seen, results)
	})
	if !finished {
		fs.byRemote[key] = f
	}
}

// resolve finds the partition in the metadata, or returns the error for the response.
func (fs *fetches) resolve(p *sessionPart, byID bool) error {
	if byID && p.topic == "" {
		t := fs.image.TopicByID(p.id)
		if t == nil {
			return kerr.UnknownTopicID
		}
		p.topic = t.Name
	}
	t := fs.image.Topic(p.topic)
	if t == nil || p.index < 0 || int(p.index) >= len(t.Partitions) {
		return kerr.UnknownTopicOrPartition
	}
	p.resultError, p.key = nil, meta.PartitionKey{Topic: t.ID, Index: p.index}
	if byID && t.ID != p.id { // the name has a new topic, in which a follower has fetched nothing yet
		p.resultError = kerr.InconsistentTopicID
		p.key.Topic = p.id
	}
	return nil
}
