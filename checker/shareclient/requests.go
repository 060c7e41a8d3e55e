package shareclient

import (
	"hash/crc32"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
)

// KeyOf returns the number that stands for a key in a history. Keys of up to four bytes and the same length never
// share one.
func KeyOf(key []byte) uint32 {
	if key == nil {
		return 0
	}
	return ^crc32.ChecksumIEEE(key)
}

// ConfigRequest returns a request that configures a group, which begins at the start of the logs. more has further
// names and values in turn.
func ConfigRequest(g checker.ShareGroup, more ...string) *kmsg.IncrementalAlterConfigsRequest {
	r := kmsg.IncrementalAlterConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeGroupConfig}
	r.ResourceName = g.Name
	set := func(name, value string) {
		r.Configs = append(r.Configs, kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: name, Value: &value})
	}
	set("share.auto.offset.reset", "earliest")
	set("share.record.lock.duration.ms", strconv.FormatInt(g.Lock.Milliseconds(), 10))
	set("share.delivery.count.limit", strconv.Itoa(int(g.DeliveryLimit)))
	if g.ReadCommitted {
		set("share.isolation.level", "read_committed")
	}
	if g.KeyOrder {
		set("odradek.share.ordering", "key")
	}
	if g.Backoff > 0 {
		set("odradek.share.retry.backoff.ms", strconv.FormatInt(g.Backoff.Milliseconds(), 10))
		set("odradek.share.retry.backoff.max.ms", strconv.FormatInt(g.MaxBackoff.Milliseconds(), 10))
	}
	for pair := range slices.Chunk(more, 2) {
		set(pair[0], pair[1])
	}
	return &kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{r}}
}

// request returns a ShareFetch with the new partitions and the acknowledgements, which requests no records.
func (s *Session) request(b Behavior) *kmsg.ShareFetchRequest {
	req := &kmsg.ShareFetchRequest{
		Version: b.Version, GroupID: &s.Member.Group, MemberID: &s.Member.MemberID, ShareSessionEpoch: s.epoch,
		IsRenewAck: s.renews(),
	}
	if b.RecordLimit {
		req.ShareAcquireMode = 1
	}
	topic := kmsg.ShareFetchRequestTopic{TopicID: s.TopicID}
	for _, p := range s.partitions {
		if p.isNew || len(p.acks) > 0 {
			x := kmsg.ShareFetchRequestTopicPartition{Partition: p.index, AcknowledgementBatches: batchesOf(p.acks)}
			topic.Partitions = append(topic.Partitions, x)
		}
	}
	if len(topic.Partitions) > 0 {
		req.Topics = append(req.Topics, topic)
	}
	return req
}

// batchesOf returns a batch for each range of consecutive offsets, with one type if all have the same.
func batchesOf(acks []checker.ShareRecord) (all []kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch) {
	for i, r := range acks {
		if i == 0 || r.Offset != acks[i-1].Offset+1 {
			all = append(all, kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch{FirstOffset: r.Offset})
		}
		last := &all[len(all)-1]
		last.LastOffset, last.AcknowledgeTypes = r.Offset, append(last.AcknowledgeTypes, int8(r.Type))
	}
	for i, b := range all {
		if slices.Min(b.AcknowledgeTypes) == slices.Max(b.AcknowledgeTypes) {
			all[i].AcknowledgeTypes = b.AcknowledgeTypes[:1]
		}
	}
	return all
}

// acknowledgeRequest returns a ShareAcknowledge with the acknowledgements of a ShareFetch.
func acknowledgeRequest(from *kmsg.ShareFetchRequest) *kmsg.ShareAcknowledgeRequest {
	req := &kmsg.ShareAcknowledgeRequest{
		Version: from.Version, GroupID: from.GroupID, MemberID: from.MemberID,
		ShareSessionEpoch: from.ShareSessionEpoch, IsRenewAck: from.IsRenewAck,
	}
	for _, t := range from.Topics {
		topic := kmsg.ShareAcknowledgeRequestTopic{TopicID: t.TopicID}
		for _, p := range t.Partitions {
			x := kmsg.ShareAcknowledgeRequestTopicPartition{Partition: p.Partition}
			for _, b := range p.AcknowledgementBatches {
				batch := kmsg.ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch(b)
				x.AcknowledgementBatches = append(x.AcknowledgementBatches, batch)
			}
			topic.Partitions = append(topic.Partitions, x)
		}
		req.Topics = append(req.Topics, topic)
	}
	return req
}

// resultsOf returns the results in the response to either request by partition, and the error of the whole response.
func resultsOf(resp kmsg.Response) (map[int32]*Result, error) {
	results := map[int32]*Result{}
	if fetched, ok := resp.(*kmsg.ShareFetchResponse); ok {
		for _, t := range fetched.Topics {
			for _, p := range t.Partitions {
				results[p.Partition] = &p
			}
		}
		return results, kerr.ErrorForCode(fetched.ErrorCode)
	}
	acknowledged := resp.(*kmsg.ShareAcknowledgeResponse)
	for _, t := range acknowledged.Topics {
		for _, p := range t.Partitions {
			results[p.Partition] = &Result{AcknowledgeErrorCode: p.ErrorCode}
		}
	}
	return results, kerr.ErrorForCode(acknowledged.ErrorCode)
}
