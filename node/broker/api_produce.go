package broker

// Produce, key 0, versions 3 to 13; 0 to 2 are listed and refused (see package wire, api_produce_fetch.go).
// Topics are named up to version 12 and have ids from 13 on. There is one batch of format 2 for each
// partition.
//
// With acks=1 the response is sent when the batch is durable on this node, with acks=all when it is
// durable on all replicas in the ISR. With acks=0 there is no response. Then an error closes the
// connection, because there is no other way to report it. Other requests of the connection still wait
// for such a produce.

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/record"
	"odradek/node/replicas"
)

// produceCall is the call of a Produce request. Everything that most of these requests need until
// the response is part of it, so that there is only one allocation.
type produceCall struct {
	call
	response   *kmsg.ProduceResponse // the shard has only one, which is encoded before the next one begins
	acks       int16
	timeout    int32          // in milliseconds
	parts      []producePart  // in the order of the request
	validParts []*producePart // those without an error so far

	transaction *replicas.Transaction // of transactional batches; nil: there are none

	single struct {
		parts      [1]producePart
		validParts [1]*producePart
		appends    [1]replicas.AppendPart
	} // memory for the one part that most requests have
	job         replicas.AppendJob // used if all partitions belong to this shard
	replyBuffer singleReply        // memory for the response
}

// newProduceCall returns the call of a Produce request.
func newProduceCall() *call {
	p := new(produceCall)
	p.call.produce = p
	return &p.call
}

// producePart is one partition of the request.
type producePart struct {
	topicIndex int // index in the request
	topicName  string
	partition  int32
	appendPart replicas.AppendPart
	result     replicas.AppendResult
}

// producePartKey returns the key of the partition.
func producePartKey(p **producePart) meta.PartitionKey { return (*p).appendPart.Key }

func init() { addHandler((*shard).produce) }

// produce handles a Produce request.
func (s *shard) produce(k *call, req *kmsg.ProduceRequest) {
	p := k.produce
	p.response, p.acks, p.timeout = &s.produceResponse, req.Acks, req.TimeoutMillis
	p.listParts(s.image, req)
	if req.Acks < -1 || req.Acks > 1 {
		p.failAll(kerr.InvalidRequiredAcks)
		p.replyAll()
		return
	}
	if err := p.setTransaction(req); err != nil {
		p.failAll(err)
		p.replyAll()
		return
	}
	p.sendAppends(s.router)
}

// First versions of Produce whose clients know TRANSACTION_ABORTABLE, and do not add partitions to their
// transactions themselves (KIP-890).
const (
	abortableVersion    = 11
	addsPartitionsSince = 12
)

// setTransaction sets the transaction of the request if it has transactional batches. It returns an error
// if they have no transactional id, or are from several producers.
func (p *produceCall) setTransaction(req *kmsg.ProduceRequest) error {
	var first record.Batch
	for i := range p.parts {
		b := record.Batch(p.parts[i].appendPart.Records)
		switch {
		case !replicas.IsTransactional(b):
		case req.TransactionID == nil:
			return kerr.TransactionalIDAuthorizationFailed
		case first == nil:
			first = b
			p.transaction = &replicas.Transaction{
				ID:        *req.TransactionID,
				Adds:      req.Version >= addsPartitionsSince,
				Abortable: req.Version >= abortableVersion,
			}
		case b.ProducerID() != first.ProducerID() || b.ProducerEpoch() != first.ProducerEpoch():
			return &replicas.TransactionError{
				Code:    kerr.InvalidProducerIDMapping,
				Message: "the transactional batches of a request must have the same producer id and epoch",
			}
		}
	}
	return nil
}

// listParts sets the parts from the request. Of duplicates the last one counts, as in Kafka. The
// request is not needed after that.
func (p *produceCall) listParts(image *meta.Image, req *kmsg.ProduceRequest) {
	count := 0
	for i := range req.Topics {
		count += len(req.Topics[i].Partitions)
	}
	var seen map[meta.PartitionKey]int
	if count > 1 {
		seen = make(map[meta.PartitionKey]int, count)
	}
	p.parts = slices.Grow(p.single.parts[:0], count)
	for i := range req.Topics {
		t := &req.Topics[i]
		id, err := producedTopicID(image, req.Version, t)
		known := err == nil
		if known && meta.IsInternal(image.TopicByID(id).Name) { // clients must not write to it
			err = kerr.InvalidTopicException
		}
		for j := range t.Partitions {
			part := producePart{topicIndex: i, topicName: t.Topic, partition: t.Partitions[j].Partition}
			part.appendPart = replicas.AppendPart{
				Key: meta.PartitionKey{Topic: id, Index: part.partition}, Records: t.Partitions[j].Records,
			}
			part.result = replicas.NothingAppended
			part.result.SetError(err)
			if at, twice := seen[part.appendPart.Key]; twice && known {
				p.parts[at] = part
				continue
			}
			if seen != nil {
				seen[part.appendPart.Key] = len(p.parts)
			}
			p.parts = append(p.parts, part)
		}
	}
	clear(req.Topics)
}

// failAll sets an error for all parts.
func (p *produceCall) failAll(err error) {
	for i := range p.parts {
		p.parts[i].result.SetError(err)
	}
}

// sendAppends sends the valid parts to their shards. If all of them belong to this shard, it
// appends them without a message.
func (p *produceCall) sendAppends(r *router) {
	p.validParts = slices.Grow(p.single.validParts[:0], len(p.parts))
	for i := range p.parts {
		if p.parts[i].result.Code == 0 {
			p.validParts = append(p.validParts, &p.parts[i])
		}
	}
	if singleShardOf(r, p.validParts, producePartKey) == p.conns.machine.Index {
		p.job.Start(r.replicas, p.appendRequest(p.validParts), p)
		return
	}
	scatter(r, p.validParts, producePartKey, p.appendRequest, p.Appended)
}

// appendRequest returns the request for the parts of one shard.
func (p *produceCall) appendRequest(some []*producePart) replicas.AppendRequest {
	q := replicas.AppendRequest{
		Acks: p.acks, TimeoutMs: p.timeout, NoZstd: p.req.Version < 7, Transaction: p.transaction,
		Client: p.client(),
	}
	if len(p.validParts) == 1 {
		q.Parts = p.single.appends[:0]
	}
	q.Parts = slices.Grow(q.Parts, len(some))
	for _, part := range some {
		q.Parts = append(q.Parts, part.appendPart)
	}
	return q
}

// Appended sets the results of all valid parts, in their order, and responds.
func (p *produceCall) Appended(results []replicas.AppendResult) {
	for i, r := range results {
		if r.HasPanicked {
			p.closeConnection(r.Message)
			return
		}
		p.validParts[i].result = r
	}
	p.conns.machine.Out.For(p.cause, p.replyAll)
}

// replyAll sends the response. With acks=0 it closes the connection if there was an error.
func (p *produceCall) replyAll() {
	if p.acks != partition.AcksNone {
		p.frameFree = p.isFrameFree()
		p.reply(p.newResponse())
		return
	}
	for _, part := range p.parts {
		if code := part.result.Code; code != 0 && code != kerr.RequestTimedOut.Code {
			p.closeConnection("produce with acks=0 failed: " + kerr.TypedErrorForCode(part.result.Code).Error())
			return
		}
	}
	if p.edits != nil {
		p.closeConnection(deniedWithoutAcks)
		return
	}
	p.replyNothing()
}

// isFrameFree reports whether the bytes of the request are not needed any more.
func (p *produceCall) isFrameFree() bool {
	for i := range p.parts {
		if r := &p.parts[i].result; r.Code != 0 || !r.BufferFree {
			return false
		}
	}
	return true
}

// newResponse returns the response with the results of all parts.
func (p *produceCall) newResponse() *kmsg.ProduceResponse {
	resp := p.response
	resetProduceResponse(resp)
	resp.SetVersion(p.req.Version)
	last := -1
	for i := range p.parts {
		part := &p.parts[i]
		if part.topicIndex != last {
			t := addProducedTopic(resp)
			t.Topic, t.TopicID = part.topicName, part.appendPart.Key.Topic
			last = part.topicIndex
		}
		t := &resp.Topics[len(resp.Topics)-1]
		t.Partitions = append(t.Partitions, producedPartition(&part.result, part.partition))
	}
	p.cluster().addProduceLeaders(resp)
	return resp
}

// maxKeptProduced bounds the topics of a response, and the partitions of each, whose memory is used
// again.
const maxKeptProduced = 32

// resetProduceResponse empties a response, and keeps the memory of its topics.
func resetProduceResponse(resp *kmsg.ProduceResponse) {
	topics := resp.Topics[:0]
	if cap(topics) > maxKeptProduced {
		topics = nil
	}
	*resp = kmsg.ProduceResponse{Topics: topics}
}

// addProducedTopic adds an empty topic to a response, with the memory of an earlier one if
// possible.
func addProducedTopic(resp *kmsg.ProduceResponse) *kmsg.ProduceResponseTopic {
	n := len(resp.Topics)
	if n == cap(resp.Topics) {
		resp.Topics = append(resp.Topics, kmsg.NewProduceResponseTopic())
		return &resp.Topics[n]
	}
	resp.Topics = resp.Topics[:n+1]
	t := &resp.Topics[n]
	partitions := t.Partitions[:0]
	if cap(partitions) > maxKeptProduced {
		partitions = nil
	}
	*t = kmsg.NewProduceResponseTopic()
	t.Partitions = partitions
	return t
}

// producedPartition returns the result of a part for the response.
func producedPartition(r *replicas.AppendResult, index int32) kmsg.ProduceResponseTopicPartition {
	p := kmsg.NewProduceResponseTopicPartition()
	p.Partition, p.ErrorCode = index, r.Code
	p.BaseOffset, p.LogAppendTime, p.LogStartOffset = r.BaseOffset, r.AppendTime, r.LogStart
	if r.Message != "" {
		p.ErrorMessage = &r.Message
	}
	for _, e := range r.Records {
		p.ErrorRecords = append(p.ErrorRecords, kmsg.ProduceResponseTopicPartitionErrorRecord{
			RelativeOffset: e.Index,
			ErrorMessage:   &e.Message,
		})
	}
	return p
}

// producedTopicID returns the id of a topic of a request, or an error if there is no such topic.
func producedTopicID(image *meta.Image, version int16, t *kmsg.ProduceRequestTopic) (env.UUID, error) {
	switch {
	case version < 13:
		return topicID(image, t.Topic)
	case image.TopicByID(t.TopicID) == nil:
		return t.TopicID, kerr.UnknownTopicID
	}
	return t.TopicID, nil
}
