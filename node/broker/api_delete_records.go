package broker

// DeleteRecords, key 21, versions 0 to 2 (KIP-107). The response is sent when the new log start is
// durable and the followers have deleted the records, too; after the timeout of the request it is
// REQUEST_TIMED_OUT.

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/replicas"
)

func init() { addHandler((*shard).deleteRecords) }

// deleteRecords handles a DeleteRecords request.
func (s *shard) deleteRecords(k *call, req *kmsg.DeleteRecordsRequest) {
	resp := kmsg.NewPtrDeleteRecordsResponse()
	var parts []replicas.DeletePart
	var into []*kmsg.DeleteRecordsResponseTopicPartition
	resp.Topics = make([]kmsg.DeleteRecordsResponseTopic, len(req.Topics))
	for i := range req.Topics {
		t, out := &req.Topics[i], &resp.Topics[i]
		out.Default()
		out.Topic = t.Topic
		id, err := topicID(s.image, t.Topic)
		last := map[int32]int{} // of duplicates the last one counts
		for j := range t.Partitions {
			last[t.Partitions[j].Partition] = j
		}
		out.Partitions = make([]kmsg.DeleteRecordsResponseTopicPartition, 0, len(last))
		for j := range t.Partitions {
			p := &t.Partitions[j]
			if last[p.Partition] != j {
				continue
			}
			x := kmsg.NewDeleteRecordsResponseTopicPartition()
			x.Partition, x.LowWatermark, x.ErrorCode = p.Partition, -1, replicas.ErrorCode(err)
			if err == nil && meta.IsInternal(t.Topic) && s.image.TopicByID(id).Partition(p.Partition) != nil {
				x.ErrorCode = kerr.InvalidTopicException.Code
			}
			out.Partitions = append(out.Partitions, x)
			if x.ErrorCode == 0 {
				parts = append(parts,
					replicas.DeletePart{Key: meta.PartitionKey{Topic: id, Index: p.Partition}, Before: p.Offset})
				into = append(into, &out.Partitions[len(out.Partitions)-1])
			}
		}
	}
	scatterInSlices(s.router, k, parts, (*replicas.DeletePart).PartitionKey,
		func(some []replicas.DeletePart) replicas.DeleteRecordsRequest {
			return replicas.DeleteRecordsRequest{Parts: some, TimeoutMs: req.TimeoutMillis}
		}, func(results []replicas.DeleteResult) {
			for i, r := range results {
				into[i].ErrorCode, into[i].LowWatermark = r.Code, r.LowWatermark
			}
			k.reply(resp)
		})
}
