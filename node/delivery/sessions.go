package delivery

import (
	"hash/crc32"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/access"
	"odradek/node/access/limit"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/share"
	"odradek/node/wire"
)

// Epochs that open and close a share session.
const (
	firstEpoch = 0
	finalEpoch = -1
)

// maxSessionsOfConn keeps one connection from using up the sessions of a broker. Clients need one.
const maxSessionsOfConn = 32

// Member identifies a share session.
type Member struct{ Group, ID string }

// Shard returns the index of the machine that has the session.
func (m Member) Shard(shards int) int {
	return 1 + int(crc32.ChecksumIEEE([]byte(m.ID))%uint32(shards))
}

// Request is a ShareFetch or a ShareAcknowledge, for the shard of its Member.
type Request struct {
	Member    Member
	Epoch     int32
	Conn      env.ConnID
	From      *wire.Sender // nil: no ACLs apply
	Client    limit.Client // is charged for the session
	Parts     []Part
	IsRenewal bool

	IsFetch   bool // the following fields are set, and the parts are added to the session
	Forgotten []meta.PartitionKey
	Budget    share.Budget
	MinBytes  int
	Wait      time.Duration
}

// Part is one partition of a Request.
type Part struct {
	Key              meta.PartitionKey
	Acknowledgements []share.Acknowledgement
}

// Add adds an acknowledgement.
func (p *Part) Add(first, last int64, types []int8) {
	p.Acknowledgements = append(p.Acknowledgements, share.Acknowledgement{First: first, Last: last, Types: types})
}

func (p Part) hasAcknowledgements() bool { return len(p.Acknowledgements) > 0 }

// Response is the response to a Request.
type Response struct {
	Code         int16
	LockDuration time.Duration
	Results      []Result // in the order of their keys
}

// Result is one partition of a Response.
type Result struct {
	share.Delivery
	Key                        meta.PartitionKey
	FetchCode, AcknowledgeCode int16
	AcknowledgeMessage         *string
	isTrimmed                  bool // some of the batches may be excerpts, so no later delivery is merged into it
}

// Sessions are the share sessions of a shard, and their running requests.
//
// Invariant: a session is in byMember exactly if it is in byConn, under the connection that has opened it.
type Sessions struct {
	*Shard
	authorizer *access.Authorizer

	byMember map[Member]*session
	byConn   map[connKey][]*session
	calls    map[connKey]*call // a connection has one request at a time
	lastID   uint64            // of a holder or a call
	parts    int               // in all sessions
	bytes    int               // of the batches of all calls
}

// connKey identifies a connection of the node.
type connKey struct {
	shard int
	id    env.ConnID
}

// session is a share session. Its records are released when it is closed and has no calls.
type session struct {
	member   Member
	holder   share.Holder
	conn     connKey
	epoch    int32                      // of the next request
	parts    []meta.PartitionKey        // to fetch from, sorted
	used     map[meta.PartitionKey]bool // the partitions whose leaders may know the holder
	turn     int                        // number of fetches; each begins with another partition
	calls    []*call
	settings groupSettings
	isClosed bool
	client   limit.Client // is charged for its slots
	slots    int64

	unacknowledged int64         // records that were delivered and not acknowledged, even if their locks have ended
	deliveredAt    time.Duration // of the last of them
}

// minWait is the least time to which limitWait shortens a wait.
const minWait = time.Millisecond

// limitWait returns how long a fetch may wait for records. A client that fetches ahead cannot acknowledge during that
// wait, although the next records may depend on it, for their keys or for locks. So it waits only as long as it has
// had its records: the waits of a slow consumer double.
func (s *session) limitWait(now, wait time.Duration) time.Duration {
	if s.unacknowledged == 0 {
		return wait
	}
	return min(wait, max(minWait, now-s.deliveredAt))
}

// countAcknowledged counts acknowledgements, whatever their result will be.
func (s *session) countAcknowledged(all []share.Acknowledgement) {
	for _, a := range all {
		each := int64(1)
		if len(a.Types) == 1 {
			each += min(max(a.Last-a.First, 0), s.unacknowledged)
		}
		for _, t := range a.Types {
			if t != share.Renew {
				s.unacknowledged = max(0, s.unacknowledged-each)
			}
		}
	}
}

// countDelivered counts the records of a response. Clients may never acknowledge those whose locks have ended.
func (s *session) countDelivered(now time.Duration, ranges []share.Range) {
	for _, r := range ranges {
		if now-s.deliveredAt > s.settings.LockDuration {
			s.unacknowledged = 0
		}
		s.unacknowledged += r.Last - r.First + 1
		s.deliveredAt = now
	}
}

// NewSessions returns the sessions of a shard. The authorizer may be nil.
func NewSessions(s *Shard, a *access.Authorizer) *Sessions {
	ss := &Sessions{
		Shard: s, authorizer: a,
		byMember: map[Member]*session{}, byConn: map[connKey][]*session{}, calls: map[connKey]*call{},
	}
	machine.AddReceiver(s.Machine, ss)
	return ss
}

// Serve carries out the request.
func (q Request) Serve(ss *Sessions, from int, reply func(Response)) {
	conn := connKey{from, q.Conn}
	s, err := ss.find(&q, conn)
	if err != nil {
		reply(Response{Code: err.Code})
		return
	}
	s.epoch = s.epoch%math.MaxInt32 + 1
	ss.lastID++
	c := &call{
		all: ss, id: callID{ss.Index, conn, ss.lastID}, session: s, request: q, reply: reply,
		results: map[meta.PartitionKey]*Result{},
	}
	ss.calls[conn], s.calls = c, append(s.calls, c)
	c.start()
}

// find returns the session of a request, or opens it.
func (ss *Sessions) find(q *Request, conn connKey) (*session, *kerr.Error) {
	switch s := ss.byMember[q.Member]; {
	case q.Epoch == firstEpoch && !q.IsFetch:
		return nil, kerr.InvalidShareSessionEpoch
	case q.Epoch == firstEpoch && slices.ContainsFunc(q.Parts, Part.hasAcknowledgements):
		return nil, kerr.InvalidRequest
	case q.Epoch == firstEpoch:
		return ss.open(q.Member, q.Client, conn)
	case s == nil:
		return nil, kerr.ShareSessionNotFound
	case q.Epoch != finalEpoch && q.Epoch != s.epoch:
		return nil, kerr.InvalidShareSessionEpoch
	default:
		return s, nil
	}
}

// open returns a session without partitions. As in Kafka, a member that opens its session again keeps its records.
func (ss *Sessions) open(m Member, client limit.Client, conn connKey) (*session, *kerr.Error) {
	s := ss.byMember[m]
	isConnFull := len(ss.byConn[conn]) >= maxSessionsOfConn && (s == nil || s.conn != conn)
	switch {
	case isConnFull, s == nil && !ss.mayTake(client, 1):
		return nil, kerr.ShareSessionLimitReached
	case s == nil:
		ss.lastID++
		holder := share.Holder(ss.lastID*uint64(ss.Shards) + uint64(ss.Index))
		s = &session{member: m, client: client, holder: holder, used: map[meta.PartitionKey]bool{}}
		ss.byMember[m] = s
		ss.charge(s, 1)
	default:
		ss.reset(s)
	}
	s.conn, s.epoch, s.unacknowledged = conn, firstEpoch, 0
	ss.byConn[conn] = append(ss.byConn[conn], s)
	return s, nil
}

// reset takes a session from its connection, removes its partitions, and ends the waits of its calls.
func (ss *Sessions) reset(s *session) {
	ss.byConn[s.conn] = without(ss.byConn[s.conn], s)
	if len(ss.byConn[s.conn]) == 0 {
		delete(ss.byConn, s.conn)
	}
	ss.setParts(s, nil)
	for _, c := range s.calls {
		c.cancel()
	}
}

func (ss *Sessions) setParts(s *session, parts []meta.PartitionKey) {
	ss.parts += len(parts) - len(s.parts)
	s.parts = parts
}

// update adds the partitions of a fetch to its session, and removes the forgotten ones. It returns those that are new.
func (ss *Sessions) update(s *session, q *Request) (added []meta.PartitionKey) {
	for _, p := range q.Parts {
		if !hasKey(s.parts, p.Key) {
			added = append(added, p.Key)
		}
	}
	if len(added)+len(q.Forgotten) == 0 {
		return nil
	}
	forgotten := slices.SortedFunc(slices.Values(q.Forgotten), meta.PartitionKey.Compare)
	isForgotten := func(k meta.PartitionKey) bool { return q.Epoch != firstEpoch && hasKey(forgotten, k) }
	all := slices.DeleteFunc(slices.Concat(s.parts, added), isForgotten)
	slices.SortFunc(all, meta.PartitionKey.Compare)
	ss.setParts(s, slices.Clone(slices.Compact(all)))
	return slices.DeleteFunc(added, isForgotten)
}

func hasKey(sorted []meta.PartitionKey, k meta.PartitionKey) bool {
	_, found := slices.BinarySearchFunc(sorted, k, meta.PartitionKey.Compare)
	return found
}

// close ends a session, and releases its records unless it has calls: these may still acquire or acknowledge some.
func (ss *Sessions) close(s *session) {
	if !s.isClosed {
		s.isClosed = true
		delete(ss.byMember, s.member)
		ss.charge(s, 0)
		ss.reset(s)
	}
	if len(s.calls) > 0 {
		return
	}
	for to, keys := range ss.inSlices(slices.SortedFunc(maps.Keys(s.used), meta.PartitionKey.Compare)) {
		ss.Out.Send(to, sessionClosed{s.member.Group, s.holder, keys})
	}
}

// mayTake reports whether a client may have more slots of group.share.max.share.sessions.
func (ss *Sessions) mayTake(client limit.Client, slots int64) bool {
	return ss.Limits.Check(limit.ShareSessions, client, "A share session", slots, 0) == nil
}

// charge sets the slots of a session.
func (ss *Sessions) charge(s *session, slots int64) {
	ss.Limits.Add(limit.ShareSessions, s.client.Owner(), slots-s.slots)
	s.slots = slots
}

// chargePartitions charges for the partitions that a session has used, or closes the session. Before it takes a further
// slot, it removes the partitions of deleted topics: they have no leaders that could know the holder.
func (ss *Sessions) chargePartitions(s *session) {
	if limit.SessionSlots(len(s.used)) > s.slots {
		maps.DeleteFunc(s.used, func(key meta.PartitionKey, _ bool) bool { return ss.Image.Partition(key) == nil })
	}
	switch slots := limit.SessionSlots(len(s.used)); {
	case s.isClosed || slots == s.slots:
	case slots < s.slots || ss.mayTake(s.client, slots-s.slots):
		ss.charge(s, slots)
	default:
		ss.close(s)
	}
}

// ConnClosed closes the sessions that a connection of this shard has opened, and cancels its request.
func (ss *Sessions) ConnClosed(id env.ConnID) {
	for to := 1; to <= ss.Shards; to++ {
		machine.SendRequest(ss.Machine, to, ss.Image.Version(), connClosed{id}, func(struct{}) {})
	}
}

// connClosed is a request so that it cannot pass a Request that waits for metadata.
type connClosed struct{ Conn env.ConnID }

// Serve closes the sessions.
func (q connClosed) Serve(ss *Sessions, from int, reply func(struct{})) {
	conn := connKey{from, q.Conn}
	for _, s := range slices.Clone(ss.byConn[conn]) {
		ss.close(s)
	}
	if c := ss.calls[conn]; c != nil {
		c.cancel()
	}
	reply(struct{}{})
}
