package delivery

import (
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/share"
	"odradek/node/wire"
)

// maxRefusedParts is the number of partitions with errors above which a session is closed. Any client could fill the
// memory with them.
const maxRefusedParts = 1000

// callID identifies a call within the node.
type callID struct {
	shard  int
	conn   connKey
	number uint64
}

// call carries out a Request.
type call struct {
	all     *Sessions
	id      callID
	session *session
	request Request // its budget shrinks
	reply   func(Response)

	results  map[meta.PartitionKey]*Result
	toVisit  []meta.PartitionKey
	watched  []meta.PartitionKey // the partitions in whose queues it may wait
	inFlight int                 // requests to Partitions
	deadline time.Duration
	bytes    int // of all acquired batches
	refused  int // partitions that cannot be fetched from

	hasExcerpts bool // a result is trimmed
}

func (c *call) start() {
	q, s := &c.request, c.session
	c.deadline = c.all.Now.Mono
	c.acknowledge()
	switch {
	case q.Epoch == finalEpoch:
		c.all.close(s)
	case q.IsFetch:
		c.startFetch(c.all.update(s, q))
	}
	c.proceed()
}

// result returns the result for a partition, and so adds the partition to the response.
func (c *call) result(key meta.PartitionKey) *Result {
	if c.results[key] == nil {
		c.results[key] = &Result{Key: key}
	}
	return c.results[key]
}

// check returns the error code for a partition that the client cannot use on this node, or 0.
func (c *call) check(key meta.PartitionKey) int16 {
	t, from, api := c.all.Image.TopicByID(key.Topic), c.request.From, kmsg.ShareAcknowledge
	if c.request.IsFetch {
		api = kmsg.ShareFetch
	}
	switch {
	case t == nil:
		return kerr.UnknownTopicID.Code
	case from != nil && !wire.MayFetch(c.all.authorizer.Permissions(*from, api.Int16()), false, t.Name):
		return kerr.TopicAuthorizationFailed.Code
	case t.Partition(key.Index) == nil:
		return kerr.UnknownTopicOrPartition.Code
	case t.Partition(key.Index).Leader != c.all.Config.NodeID:
		return kerr.NotLeaderForPartition.Code
	}
	return 0
}

// acknowledge sends the acknowledgements to their partitions. Those of a repeated partition are joined.
func (c *call) acknowledge() {
	byKey := map[meta.PartitionKey][]share.Acknowledgement{}
	for _, p := range c.request.Parts {
		if p.hasAcknowledgements() {
			byKey[p.Key] = append(byKey[p.Key], p.Acknowledgements...)
		}
	}
	for _, key := range slices.SortedFunc(maps.Keys(byKey), meta.PartitionKey.Compare) {
		r := c.result(key)
		c.session.countAcknowledged(byKey[key])
		r.AcknowledgeCode = c.check(key)
		if r.AcknowledgeCode == 0 && !share.AreValid(byKey[key], c.request.IsRenewal) {
			r.AcknowledgeCode = kerr.InvalidRequest.Code
		}
		if r.AcknowledgeCode != 0 {
			continue
		}
		c.inFlight++
		q := acknowledgeRequest{leaderKey{c.session.member.Group, key}, c.session.holder, byKey[key]}
		machine.SendRequest(c.all.Machine, key.Shard(c.all.Shards), c.all.Image.Version(), q, func(code int16) {
			r.AcknowledgeCode = code
			if code != 0 {
				r.AcknowledgeMessage = new(kerr.TypedErrorForCode(code).Description)
			}
			c.inFlight--
			c.proceed()
		})
	}
}

// startFetch lists the partitions to visit. Those that were added to the session are always in the response.
func (c *call) startFetch(added []meta.PartitionKey) {
	s := c.session
	for _, key := range added {
		c.result(key)
	}
	for i := range s.parts {
		if key := s.parts[(s.turn+i)%len(s.parts)]; c.mayFetch(key) {
			c.watched = append(c.watched, key)
			s.used[key] = true
		}
	}
	s.turn++
	if c.refused > maxRefusedParts {
		c.all.close(s)
	}
	c.all.chargePartitions(s)
	if len(c.watched) > 0 {
		c.toVisit = slices.Clone(c.watched)
		c.deadline += s.limitWait(c.all.Now.Mono, c.request.Wait)
	}
}

// mayFetch reports whether the client can fetch from a partition, and otherwise sets its error.
func (c *call) mayFetch(key meta.PartitionKey) bool {
	code := c.check(key)
	c.refuse(key, code)
	return code == 0
}

// refuse sets the error of a partition, unless the code is 0.
func (c *call) refuse(key meta.PartitionKey, code int16) {
	if code != 0 {
		r := c.result(key)
		r.FetchCode, r.Delivery = code, share.Delivery{}
		c.refused++
	}
}

// proceed visits the next partitions, waits, or responds.
func (c *call) proceed() {
	switch {
	case c.inFlight > 0:
	case c.request.Budget.IsSpent():
		c.finish()
	case len(c.toVisit) > 0:
		c.visit()
	case c.isSatisfied():
		c.finish()
	default:
		c.all.Timers.Set(c, c.deadline)
	}
}

// isSatisfied reports whether the call waits no longer.
func (c *call) isSatisfied() bool {
	hasEnough := c.bytes > 0 && (c.bytes >= c.request.MinBytes || c.all.bytes > c.all.maxBatchBytes())
	return c.refused > 0 || c.hasExcerpts || hasEnough || c.all.Now.Mono >= c.deadline
}

// Fired is called at the deadline.
func (c *call) Fired() { c.proceed() }

// cancel lets the call respond as soon as possible, without further records.
func (c *call) cancel() {
	c.request.Budget.Records = 0
	c.all.SetTimer(c, 0)
}

// visit acquires records from the next partitions of one shard.
func (c *call) visit() {
	to, keys, rest := c.all.nextSlice(c.toVisit)
	c.toVisit = rest
	c.inFlight++
	s := c.session
	q := acquireRequest{c.id, s.member.Group, s.holder, s.client.Owner(), keys, c.request.Budget}
	machine.SendRequest(c.all.Machine, to, c.all.Image.Version(), q, func(a acquireResponse) {
		c.inFlight--
		if !c.request.Budget.IsSpent() { // it was not cancelled meanwhile
			c.request.Budget = a.Budget
		}
		c.bytes += q.Budget.Bytes - a.Budget.Bytes
		c.all.bytes += q.Budget.Bytes - a.Budget.Bytes
		for _, x := range a.Results {
			c.refuse(x.Key, x.FetchCode)
			if r := c.result(x.Key); r.FetchCode == 0 {
				r.Delivery = r.Merge(x.Delivery)
			}
			if x.isTrimmed {
				c.toVisit, c.hasExcerpts = without(c.toVisit, x.Key), true
			}
		}
		if c.bytes > 0 { // the locks are running while it waits for MinBytes
			c.deadline = min(c.deadline, c.all.Now.Mono+c.lockDuration()/10)
		}
		c.proceed()
	})
}

func (c *call) lockDuration() time.Duration {
	s := c.session
	s.settings.refresh(c.all.Shard, s.member.Group)
	return s.settings.LockDuration
}

// wakeup takes a call from the queue of a partition, which has records or an error for it.
type wakeup struct {
	Call callID
	Key  meta.PartitionKey
	Code int16
}

// Receive lets the call visit the partition again.
func (w wakeup) Receive(ss *Sessions, _ int) {
	c := ss.calls[w.Call.conn]
	if c == nil || c.id != w.Call {
		return
	}
	c.refuse(w.Key, w.Code)
	if !c.isSatisfied() && c.mayFetch(w.Key) {
		c.toVisit = append(c.toVisit, w.Key)
	}
	c.proceed()
}

func (c *call) finish() {
	ss, s := c.all, c.session
	ss.Timers.Cancel(c)
	ss.bytes -= c.bytes
	delete(ss.calls, c.id.conn)
	s.calls = without(s.calls, c)
	for to, keys := range ss.inSlices(c.watched) {
		ss.Out.Send(to, callEnded{c.id, s.member.Group, keys})
	}
	if s.isClosed {
		ss.close(s)
	}
	resp := Response{LockDuration: c.lockDuration(), Results: make([]Result, 0, len(c.results))}
	for _, key := range slices.SortedFunc(maps.Keys(c.results), meta.PartitionKey.Compare) {
		if len(c.results[key].Ranges) > 0 {
			c.refuse(key, c.check(key)) // the client may have lost its permission during a read
		}
		s.countDelivered(ss.Now.Mono, c.results[key].Ranges)
		resp.Results = append(resp.Results, *c.results[key])
	}
	c.reply(resp)
}
