package groupmodel

import (
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// usesTransactions reports whether the brokers have settings for transactions, and will not abort one early.
func (c *modelClient) usesTransactions() bool {
	return c.Params.HasTransactions() && c.OutvotesWrongClocks()
}

// transact commits offsets in a transaction, and uses the same group and partitions in other ways while it is open.
func (c *modelClient) transact(g *modelGroup) {
	p := &c.txn
	if !c.beginTransaction(g) {
		p.discard()
		return
	}
	isIntact := c.commitInTransaction(g)
	for n := c.World.Rand.IntN(6); n > 0 && isIntact && !g.isAbandoned; n-- {
		c.link.sleep(c.model.Interval)
		switch {
		case c.OneIn(4):
			isIntact = c.commitInTransaction(g)
		case c.OneIn(15) && !c.Stopped:
			c.link.sleep(2 * c.Params.Expiry.Offsets)
		case c.OneIn(2 * c.model.TopicEvery):
			c.changeTopic()
		default:
			c.useOffsets(g)
		}
	}
	c.noteExpiry(g)
	pending, ended := g.pending, *p
	g.pending = map[checker.TP]modelOffset{}
	commits := isIntact && !c.OneIn(3)
	hasEnded := isIntact && (commits || !c.OneIn(4)) && p.end(commits)
	if !hasEnded || p.mayBeLate {
		p.discard()
	}
	g.isAbandoned = g.isAbandoned || (commits && !hasEnded)
	for _, at := range sortedPartitions(pending) {
		if commits && !pending[at].isSuperseded {
			g.offsets[at] = []modelOffset{pending[at]}
		}
	}
	c.awaitMarker(g)
	if len(pending) > 0 && !g.isAbandoned && c.OneIn(4) {
		c.commitAfterEnd(g, ended)
	}
	c.fetchAll(g)
	g.changedAt = c.World.Now()
}

// beginTransaction reports whether the producer can commit offsets for a group.
func (c *modelClient) beginTransaction(g *modelGroup) bool {
	if c.txn.transactionalID == "" {
		c.serial++
		if !c.txn.start("gm-" + strconv.Itoa(c.serial)) {
			return false
		}
	}
	return c.txn.addGroup(g.name)
}

// commitInTransaction adds offsets to the transaction. It returns false if the transaction must be aborted.
func (c *modelClient) commitInTransaction(g *modelGroup) bool {
	plain := kmsg.NewPtrOffsetCommitRequest()
	plain.Version, plain.Group = 9, g.name
	x := c.newCommit(plain, c.somePartitions(), c.chooseCommitter(g, plain, true))
	x.shareRefusal()
	req := c.txn.commitRequest(plain)
	resp := c.write(g, req)
	for resp != nil && slices.Contains(kafka.ErrorCodes(resp), kerr.ConcurrentTransactions.Code) {
		c.link.sleep(client.RetryAfter)
		resp = c.write(g, req)
	}
	g.isAbsent = false
	if resp == nil || slices.ContainsFunc(kafka.ErrorCodes(resp), isProducerError) {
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
	for _, at := range x.accepted(g, c.topics, results) {
		o := x.offsets[at]
		o.confirmedAt = c.World.Now()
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
	c.newCommit(plain, c.somePartitions(), func(kafka.Partition) []int16 { return nil })
	resp := c.write(g, ended.commitRequest(plain))
	switch {
	case resp == nil:
		c.txn.transactionalID = "" // the request may arrive in its next transaction
	case kafka.FirstErrorCode(resp) == 0:
		g.fail("%s has committed offsets after the end of its transaction", ended.transactionalID)
	}
}

// isProducerError reports whether the coordinator of the transaction has refused a request, or was not reached.
func isProducerError(code int16) bool {
	return kafka.IsFenced(code) || code == kerr.InvalidTxnState.Code || code == kerr.TransactionAbortable.Code
}

// awaitMarker waits until no offset of the group is pending.
func (c *modelClient) awaitMarker(g *modelGroup) {
	req := newOffsetFetch([]*modelGroup{g}, c.topics.partitions(), 8)
	req.RequireStable = true
	for !g.isAbandoned && slices.Contains(kafka.ErrorCodes(c.link.read(req)), kerr.UnstableOffsetCommit.Code) {
		c.link.sleep(client.RetryAfter)
	}
}
