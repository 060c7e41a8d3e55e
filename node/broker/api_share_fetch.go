package broker

// ShareFetch, key 78, versions 1 and 2 (KIP-932). Version 2 adds the acquire mode (KIP-1206) and renewals (KIP-1222).
//
// The response is sent when the acknowledgements in the request are durable. It has batches or excerpts of them, and
// the ranges of offsets in them that the member has acquired. Package delivery carries the request out.

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/delivery"
	"odradek/node/machine"
	"odradek/node/meta"
	sharing "odradek/node/share"
	"odradek/node/wire"
)

const (
	recordLimitMode    = 1       // ShareAcquireMode; 0 is batch_optimized
	maxShareFetchBytes = 8 << 20 // unlike those of Fetch, the records of a response are in memory
	maxShareMemberID   = 36      // characters, as in Kafka

	// usualMaxRecords is the default of clients. A consumer that requests fewer may have slow jobs, and librdkafka
	// cannot choose record_limit. So it gets a whole batch only if that is at most twice as many.
	usualMaxRecords = 500
)

func init() { addHandler((*shard).shareFetch) }

func (s *shard) shareFetch(k *call, req *kmsg.ShareFetchRequest) {
	wantsRecords := req.MaxBytes != 0 || req.MinBytes != 0 || req.MaxRecords != 0 || req.MaxWaitMillis != 0
	if (req.IsRenewAck && wantsRecords) || req.ShareAcquireMode < 0 || req.ShareAcquireMode > recordLimitMode {
		k.reply(wire.ErrorResponse(req, kerr.InvalidRequest.Code))
		return
	}
	if req.MaxBytes == 0 {
		req.MaxRecords = 0
	}
	req.MaxBytes = min(req.MaxBytes, s.fetches.maxBytes, maxShareFetchBytes)
	if s.conns.fetchMemory.isScarce() {
		req.MaxWaitMillis = min(req.MaxWaitMillis, maxScarceWaitMillis)
	}
	if k.conn.throttle != nil && k.conn.throttle.limitBytes(&req.MaxBytes) {
		req.MaxRecords = 0
	}
	s.sendToShareSession(k, req.GroupID, req.MemberID, newShareFetch(req), k.replyShareFetch)
}

func newShareFetch(req *kmsg.ShareFetchRequest) delivery.Request {
	q := delivery.Request{
		Epoch: req.ShareSessionEpoch, IsRenewal: req.IsRenewAck, IsFetch: true,
		MinBytes: int(req.MinBytes), Wait: time.Duration(req.MaxWaitMillis) * time.Millisecond,
		Budget: sharing.Budget{
			Records: int(req.MaxRecords), Bytes: int(req.MaxBytes), RangeSize: int(req.BatchSize),
			IsExact: req.ShareAcquireMode == recordLimitMode,
		},
	}
	if req.MaxRecords < usualMaxRecords {
		q.Budget.MaxExtra = q.Budget.Records
	}
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			part := delivery.Part{Key: meta.PartitionKey{Topic: t.TopicID, Index: p.Partition}}
			for _, b := range p.AcknowledgementBatches {
				part.Add(b.FirstOffset, b.LastOffset, b.AcknowledgeTypes)
			}
			q.Parts = append(q.Parts, part)
		}
	}
	for _, t := range req.ForgottenTopicsData {
		for _, index := range t.Partitions {
			q.Forgotten = append(q.Forgotten, meta.PartitionKey{Topic: t.TopicID, Index: index})
		}
	}
	return q
}

// sendToShareSession sends a request to the shard of its session. done is not called if the whole request fails.
func (s *shard) sendToShareSession(k *call, group, member *string, q delivery.Request, done func(delivery.Response)) {
	refuse := func(code int16) { k.reply(wire.ErrorResponse(k.req.Body, code)) }
	if group == nil || member == nil || *member == "" || len(*member) > maxShareMemberID {
		refuse(kerr.InvalidRequest.Code)
		return
	}
	q.Member, q.Conn, q.From = delivery.Member{Group: *group, ID: *member}, k.conn.id, k.checkedSender()
	q.Client, k.conn.shareSessions = k.client(), s.shareSessions
	machine.SendRequest(&s.Machine, q.Member.Shard(s.node.shards), s.image.Version(), q, func(a delivery.Response) {
		if a.Code != 0 {
			refuse(a.Code)
			return
		}
		done(a)
	})
}

func (k *call) replyShareFetch(a delivery.Response) {
	resp := &kmsg.ShareFetchResponse{AcquisitionLockTimeoutMillis: int32(a.LockDuration.Milliseconds())}
	total := 0
	for i, r := range a.Results {
		if i == 0 || r.Key.Topic != a.Results[i-1].Key.Topic {
			resp.Topics = append(resp.Topics, kmsg.ShareFetchResponseTopic{TopicID: r.Key.Topic})
		}
		p := kmsg.ShareFetchResponseTopicPartition{
			Partition: r.Key.Index, ErrorCode: r.FetchCode, AcknowledgeErrorCode: r.AcknowledgeCode, Records: []byte{},
			AcknowledgeErrorMessage: r.AcknowledgeMessage,
			CurrentLeader:           k.cluster().currentShareLeader(&r, &resp.NodeEndpoints),
		}
		if len(r.Batches) > 0 {
			p.Records = slices.Concat(r.Batches...)
		}
		for _, x := range r.Ranges {
			p.AcquiredRecords = append(p.AcquiredRecords, kmsg.ShareFetchResponseTopicPartitionAcquiredRecord{
				FirstOffset: x.First, LastOffset: x.Last, DeliveryCount: x.Deliveries,
			})
		}
		total += len(p.Records)
		t := &resp.Topics[len(resp.Topics)-1]
		t.Partitions = appendDoubling(t.Partitions, p)
	}
	if t := k.conn.throttle; t != nil {
		t.chargeFetch(resp, total)
	}
	k.reply(resp)
}
