package workload

import (
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
)

// modelProducer commits offsets of a modelClient in transactions. It writes no records.
type modelProducer struct {
	transactionalID string // "": a new one is needed
	session         txnSession
	isV1            bool // it uses transaction.version 1 or 0
	node            int  // index of its coordinator; -1: unknown
	mayBeLate       bool // a request may arrive again, and end a later transaction
}

// modelTxnTimeout is longer than all faults of a run.
const modelTxnTimeout = 10 * time.Minute

// usesTransactions reports whether the brokers have settings for transactions, and will not abort one early.
func (c *modelClient) usesTransactions() bool {
	return c.params.hasTransactions() && c.hasExactClocks()
}

// transact commits offsets in a transaction, and uses the same group and partitions in other ways while it is open.
func (c *modelClient) transact(g *modelGroup) {
	p := &c.txn
	if !c.beginTransaction(g) {
		c.discardProducer()
		return
	}
	isIntact := c.commitInTransaction(g)
	for n := c.w.Rand.IntN(6); n > 0 && isIntact && !g.isAbandoned; n-- {
		c.sleep(c.model.Interval)
		switch {
		case c.oneIn(4):
			isIntact = c.commitInTransaction(g)
		case c.oneIn(15) && !c.stopped:
			c.sleep(2 * c.params.Expiry.Offsets)
		case c.oneIn(2 * c.model.TopicEvery):
			c.changeTopic()
		default:
			c.useOffsets(g)
		}
	}
	c.noteExpiry(g)
	pending, ended := g.pending, *p
	g.pending = map[checker.TP]modelOffset{}
	commits := isIntact && !c.oneIn(3)
	hasEnded := isIntact && (commits || !c.oneIn(4)) && c.endTransaction(commits)
	if !hasEnded || p.mayBeLate {
		c.discardProducer()
	}
	g.isAbandoned = g.isAbandoned || (commits && !hasEnded)
	for _, at := range sortedPartitions(pending) {
		if commits && !pending[at].isSuperseded {
			g.offsets[at] = []modelOffset{pending[at]}
		}
	}
	c.awaitMarker(g)
	if len(pending) > 0 && !g.isAbandoned && c.oneIn(4) {
		c.commitAfterEnd(g, ended)
	}
	c.fetchAll(g)
	g.changedAt = c.w.Now()
}

// callTxnCoordinator repeats a request until the coordinator of the transactional id has handled it.
func (c *modelClient) callTxnCoordinator(req kmsg.Request) kmsg.Response {
	for p := &c.txn; ; c.sleep(retryAfter) {
		c.link.lastRequest = kmsg.NameForKey(req.Key())
		if p.node < 0 {
			p.node = c.lookUpCoordinator(p.transactionalID, transactionKey)
		}
		resp, err := c.call(c.link.client, p.node, req)
		code := int16(0)
		if err == nil {
			code = firstErrorCode(resp)
		}
		if mayHaveTakenEffect(code, err) || err != nil {
			p.node, p.mayBeLate = -1, true
		} else if !isBusy(code) {
			return resp
		}
	}
}

// initProducer gets a new epoch, which aborts an open transaction. It reports whether it has succeeded.
func (c *modelClient) initProducer() bool {
	req := kmsg.NewPtrInitProducerIDRequest()
	req.Version, req.TransactionalID = c.randomVersion(req, 0), &c.txn.transactionalID
	req.TransactionTimeoutMillis = int32(modelTxnTimeout.Milliseconds())
	resp := c.callTxnCoordinator(req).(*kmsg.InitProducerIDResponse)
	c.txn.session = txnSession{resp.ProducerID, resp.ProducerEpoch}
	return resp.ErrorCode == 0
}

// discardProducer aborts what is open, and stops using the transactional id.
func (c *modelClient) discardProducer() {
	for !c.initProducer() {
		c.sleep(retryAfter)
	}
	c.txn = modelProducer{}
}

// beginTransaction reports whether the producer can commit offsets for a group.
func (c *modelClient) beginTransaction(g *modelGroup) bool {
	p := &c.txn
	if p.transactionalID == "" {
		c.serial++
		*p = modelProducer{transactionalID: "gm-" + strconv.Itoa(c.serial), node: -1, isV1: c.oneIn(2)}
		if !c.initProducer() {
			return false
		}
	}
	if !p.isV1 {
		return !p.mayBeLate
	}
	req := &kmsg.AddOffsetsToTxnRequest{
		TransactionalID: p.transactionalID, ProducerID: p.session.producerID, ProducerEpoch: p.session.epoch,
		Group: g.name,
	}
	req.Version = c.randomVersion(req, 0)
	return firstErrorCode(c.callTxnCoordinator(req)) == 0 && !p.mayBeLate
}

// commitInTransaction adds offsets to the transaction. It returns false if the transaction must be aborted.
func (c *modelClient) commitInTransaction(g *modelGroup) bool {
	plain := kmsg.NewPtrOffsetCommitRequest()
	plain.Version, plain.Group = 9, g.name
	x := c.newCommit(plain, c.somePartitions(), c.chooseCommitter(g, plain, true))
	x.shareRefusal()
	req := c.toTxnOffsetCommit(plain, c.txn)
	resp := c.write(g, req)
	for resp != nil && slices.Contains(errorCodes(resp), kerr.ConcurrentTransactions.Code) {
		c.sleep(retryAfter)
		resp = c.write(g, req)
	}
	g.isAbsent = false
	if resp == nil || slices.ContainsFunc(errorCodes(resp), isProducerError) {
		return false
	}
	results := new(kmsg.OffsetCommitResponse)
	for _, t := range resp.(*kmsg.TxnOffsetCommitResponse).Topics {
		row := kmsg.OffsetCommitResponseTopic{Topic: t.Topic, TopicID: t.TopicID}
		for _, p := range t.Partitions {
			row.Partitions = append(row.Partitions, kmsg.OffsetCommitResponseTopicPartition(p))
		}
		results.Topics = append(results.Topics, row)
	}
	for _, at := range c.accepted(g, x, results) {
		o := x.offsets[at]
		o.confirmedAt = c.w.Now()
		if req.Version < 2 {
			o.leaderEpoch = -1
		}
		g.pending[at] = o
	}
	return true
}

// shareRefusal notes that a transaction refuses all partitions if the epoch of the member is too old for one.
func (x modelCommit) shareRefusal() {
	stale := []int16{kerr.IllegalGeneration.Code, kerr.StaleMemberEpoch.Code}
	all := sortedPartitions(x.codes)
	if slices.ContainsFunc(all, func(at checker.TP) bool { return slices.Contains(x.codes[at], stale[0]) }) {
		for _, at := range all {
			x.codes[at] = append(x.codes[at], stale...)
		}
	}
}

// commitAfterEnd sends offsets for a transaction whose marker is written. The coordinator must refuse them.
func (c *modelClient) commitAfterEnd(g *modelGroup, ended modelProducer) {
	plain := kmsg.NewPtrOffsetCommitRequest()
	plain.Version, plain.Group = 9, g.name
	c.newCommit(plain, c.somePartitions(), func(topicPartition) []int16 { return nil })
	resp := c.write(g, c.toTxnOffsetCommit(plain, ended))
	switch {
	case resp == nil:
		c.txn = modelProducer{} // the request may arrive in its next transaction
	case firstErrorCode(resp) == 0:
		c.fail(g, "%s has committed offsets after the end of its transaction", ended.transactionalID)
	}
}

// isProducerError reports whether the coordinator of the transaction has refused a request, or was not reached.
func isProducerError(code int16) bool {
	return isFenced(code) || code == kerr.InvalidTxnState.Code || code == kerr.TransactionAbortable.Code
}

// toTxnOffsetCommit returns a request with the same sender and offsets. Its first versions do not name the member.
func (c *modelClient) toTxnOffsetCommit(plain *kmsg.OffsetCommitRequest, p modelProducer) *kmsg.TxnOffsetCommitRequest {
	req := &kmsg.TxnOffsetCommitRequest{
		TransactionalID: p.transactionalID, ProducerID: p.session.producerID, ProducerEpoch: p.session.epoch,
		Group: plain.Group, MemberID: plain.MemberID, InstanceID: plain.InstanceID, Generation: plain.Generation,
	}
	switch {
	case !p.isV1:
		req.Version = c.randomVersion(req, 5)
	case req.MemberID == "":
		req.Version = int16(c.w.Rand.IntN(5))
	default:
		req.Version = int16(3 + c.w.Rand.IntN(2))
	}
	for _, t := range plain.Topics {
		row := kmsg.TxnOffsetCommitRequestTopic{Topic: t.Topic, TopicID: t.TopicID}
		for _, p := range t.Partitions {
			row.Partitions = append(row.Partitions, kmsg.TxnOffsetCommitRequestTopicPartition{
				Partition: p.Partition, Offset: p.Offset, LeaderEpoch: p.LeaderEpoch, Metadata: p.Metadata})
		}
		req.Topics = append(req.Topics, row)
	}
	return req
}

// endTransaction commits or aborts the transaction, and reports whether that was acknowledged.
func (c *modelClient) endTransaction(commits bool) bool {
	p := &c.txn
	req := &kmsg.EndTxnRequest{
		TransactionalID: p.transactionalID, ProducerID: p.session.producerID, ProducerEpoch: p.session.epoch,
		Version: 5, Commit: commits,
	}
	if p.isV1 {
		req.Version = int16(c.w.Rand.IntN(5))
	}
	resp := c.callTxnCoordinator(req).(*kmsg.EndTxnResponse)
	if !p.isV1 {
		p.session = txnSession{resp.ProducerID, resp.ProducerEpoch}
	}
	return resp.ErrorCode == 0
}

// awaitMarker waits until no offset of the group is pending.
func (c *modelClient) awaitMarker(g *modelGroup) {
	req := newOffsetFetch([]*modelGroup{g}, c.topics.partitions(), 8)
	req.RequireStable = true
	for !g.isAbandoned && slices.Contains(errorCodes(c.read(req)), kerr.UnstableOffsetCommit.Code) {
		c.sleep(retryAfter)
	}
}
