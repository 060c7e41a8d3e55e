package txn

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/workload/offsets"
)

// txnSource is the input record from which a group made an output record.
type txnSource struct {
	group  string
	at     kafka.Partition
	offset int64
}

// txnOffset is the offset that a transaction commits for a group.
type txnOffset struct {
	offsets.Committer
	partition kafka.Partition
	offset    int64
	metadata  string
	id        checker.ID
	recorded  bool  // the commit is in the history
	added     bool  // V1: AddOffsetsToTxn has succeeded
	done      bool  // the group coordinator has accepted the offset
	code      int16 // the error with which it refused the offset
}

// Processor is the transactional producer of a group member. It writes one record for each record that the member has
// read, and commits the member's offset in the same transaction.
type Processor struct {
	producer *txnProducer
	group    string
}

// CommitResult is how the transaction of a Processor has ended.
type CommitResult struct {
	IsCommitted bool  // the offset is certainly committed
	Node        int   // index of the group's coordinator; -1: unknown
	Code        int16 // the error with which that coordinator refused the offset
}

// NewProcessor starts the producer of the member of a group that has a process number.
func (tw *Workload) NewProcessor(k workload.TxnProducerParams, group string, process int32) *Processor {
	name := fmt.Sprintf("%s-%d", group, process)
	p := tw.newTxnProducer(k, &transactionalID{name: name, processes: 1}, "txn-"+name)
	p.isDriven = true
	p.start()
	return &Processor{p, group}
}

// IsReady reports whether a transaction can begin.
func (x *Processor) IsReady() bool { return x.producer.isIdle }

// SkipInputs notes records that the leader has deleted before the member read them. They need no output,
// even if they come back with another leader because DeleteRecords was not acknowledged.
func (x *Processor) SkipInputs(at kafka.Partition, from, to int64) {
	for offset := from; offset < to; offset++ {
		x.producer.txns.skipped[txnSource{x.group, at, offset}] = true
	}
}

// Commit writes the output for the records at the offsets inputs, and commits the offset next. The script
// waits until the transaction has ended.
func (x *Processor) Commit(
	s *client.Script, by offsets.Committer, at kafka.Partition, inputs []int64, next int64,
) (r CommitResult) {
	p := x.producer
	t, to := p.newTransaction(), p.TxnPartitions[int(at.Index)%len(p.TxnPartitions)]
	for len(inputs) > 0 { // few batches, so that the member keeps its session
		n := len(inputs) - p.World.Rand.IntN((len(inputs)+1)/2)
		records := p.Values.NewRecords(p.World.Rand, n, p.WallClock(), 0)
		for i, r := range records {
			source := txnSource{x.group, at, inputs[i]}
			p.txns.sources[client.CheckerRecord(r, 0).Value] = source
			p.txns.mixed[source] = p.txns.mixed[source] || t.mayMix
		}
		p.addBatch(t, to, records)
		inputs = inputs[n:]
	}
	t.allowed = len(t.batches)
	t.offset = &txnOffset{Committer: by, partition: at, offset: next, metadata: by.NewMetadata()}
	t.onEnd = func(outcome checker.Outcome) {
		r = CommitResult{IsCommitted: outcome == checker.OK && !t.mayMix, Node: t.offset.Node, Code: t.offset.code}
		s.Resume()
	}
	p.isIdle = false
	p.StartScript(p.run)
	s.Suspend()
	return r
}

// LacksOutput reports whether a record that a group has read must have a committed output, and has none.
func (tw *Workload) LacksOutput(group string, at kafka.Partition, offset int64) bool {
	source := txnSource{group, at, offset}
	return tw.txns.outputs[source] == 0 && !tw.txns.mixed[source] && !tw.txns.skipped[source]
}

// commitOffset sends the offset of a transaction to the group's coordinator.
func (p *txnProducer) commitOffset(t *transaction) {
	o := t.offset
	switch {
	case p.params.V1 && !o.added:
		p.addOffsets(t)
		return
	case o.Node < 0:
		o.FindCoordinator(p.script)
		return
	}
	if !o.recorded {
		o.recorded = true
		o.id = p.History.InvokeOffsetCommit(o.Process, p.Now(), o.partition.ForChecker(),
			checker.Commit{Membership: o.Membership, Node: int64(o.Node), Offset: o.offset, Metadata: o.metadata})
	}
	resp, err := p.script.Call(o.Client, o.Node, p.offsetRequest(o))
	code := int16(0)
	if err == nil {
		code = resp.(*kmsg.TxnOffsetCommitResponse).Topics[0].Partitions[0].ErrorCode
	}
	p.mayBeRepeated = p.mayBeRepeated || client.MayHaveTakenEffect(code, err)
	switch {
	case kafka.IsCoordinatorMoved(code, err):
		o.Node = -1
	case code == 0:
		o.done = true
		return
	case kafka.IsFenced(code):
		p.checkFenced(t, code)
		p.abandon(t, kafka.ErrorText(code, nil))
		return
	case !kafka.IsBusy(code) && code != kerr.NotEnoughReplicas.Code:
		o.code, t.failed = code, true
	}
	p.retry()
}

// offsetRequest returns the TxnOffsetCommit for an offset. Its first versions do not name the member.
func (p *txnProducer) offsetRequest(o *txnOffset) *kmsg.TxnOffsetCommitRequest {
	req := kmsg.NewPtrTxnOffsetCommitRequest()
	req.Version = 5
	if p.params.V1 {
		req.Version = 3 + int16(p.World.Rand.IntN(2))
	}
	req.TransactionalID, req.ProducerID, req.ProducerEpoch = p.id.name, p.producerID, p.epoch
	req.Group, req.MemberID, req.Generation = o.Membership.Group, o.Membership.MemberID, o.Membership.Generation
	if o.Membership.InstanceID != "" {
		req.InstanceID = &o.Membership.InstanceID
	}
	t := kmsg.NewTxnOffsetCommitRequestTopic()
	t.Topic = o.partition.Topic
	x := kmsg.NewTxnOffsetCommitRequestTopicPartition()
	x.Partition, x.Offset, x.Metadata = o.partition.Index, o.offset, &o.metadata
	t.Partitions = append(t.Partitions, x)
	req.Topics = append(req.Topics, t)
	return req
}

// addOffsets adds the group's offsets to the transaction, as clients of V1 do.
func (p *txnProducer) addOffsets(t *transaction) {
	req := kmsg.NewPtrAddOffsetsToTxnRequest()
	req.Version = p.RandomVersion(req, 0)
	req.TransactionalID = p.id.name
	req.ProducerID = p.producerID
	req.ProducerEpoch = p.epoch
	req.Group = t.offset.Membership.Group
	resp, err := p.script.Call(p.client, p.node, req)
	code := int16(0)
	if err == nil {
		code = resp.(*kmsg.AddOffsetsToTxnResponse).ErrorCode
	}
	p.mayBeRepeated = p.mayBeRepeated || client.MayHaveTakenEffect(code, err)
	switch {
	case kafka.IsCoordinatorMoved(code, err):
		p.node = -1
	case code == 0:
		t.offset.added = true
		return
	case kafka.IsFenced(code):
		p.checkFenced(t, code)
		p.abandon(t, kafka.ErrorText(code, nil))
		return
	case !kafka.IsBusy(code):
		p.ReportError("%s got %v for AddOffsetsToTxn", p.client.Name, kafka.ErrorText(code, nil))
	}
	p.retry()
}

// finishOffset records the outcome of a transaction's offset.
func (p *txnProducer) finishOffset(o *txnOffset, outcome checker.Outcome, reason string) {
	switch {
	case o == nil || !o.recorded:
	case outcome == checker.OK:
		p.History.OK(o.id, p.Now())
	case outcome == checker.Fail:
		p.History.Fail(o.id, p.Now(), reason)
	default:
		p.History.Indeterminate(o.id, p.Now(), reason)
	}
}
