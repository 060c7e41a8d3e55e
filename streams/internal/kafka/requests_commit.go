package kafka

import (
	"cmp"
	"maps"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/streams/internal/core"
)

// Committer commits offsets as a member of the group. The transactions of franz-go commit what was
// polled, but a task commits what it has processed.
type Committer struct {
	Requests
	MemberID   string
	Generation int32
}

// Commit commits offsets outside of a transaction.
func (c Committer) Commit(offsets core.Commits) error {
	req := kmsg.OffsetCommitRequest{
		Group: c.Plan.Name, MemberID: c.MemberID, Generation: c.Generation, RetentionTimeMillis: -1,
	}
	for topic, group := range ByTopic(maps.Keys(offsets)) {
		t := kmsg.OffsetCommitRequestTopic{Topic: topic, TopicID: c.Plan.TopicIDs[topic]}
		for _, p := range group {
			t.Partitions = append(t.Partitions, kmsg.OffsetCommitRequestTopicPartition{
				Partition: p.Index, Offset: offsets[p].Offset, Metadata: new(offsets[p].Metadata), LeaderEpoch: -1,
			})
		}
		req.Topics = append(req.Topics, t)
	}
	resp, err := req.RequestWith(c.Context, c.To)
	for i := 0; err == nil && i < len(resp.Topics); i++ {
		for _, p := range resp.Topics[i].Partitions {
			err = cmp.Or(err, kerr.ErrorForCode(p.ErrorCode))
		}
	}
	return err
}

// CommitInTransaction adds offsets to the open transaction of a producer.
func (c Committer) CommitInTransaction(
	offsets core.Commits, transactionalID string, producerID int64, epoch int16,
) error {
	add := kmsg.AddOffsetsToTxnRequest{
		TransactionalID: transactionalID, ProducerID: producerID, ProducerEpoch: epoch, Group: c.Plan.Name,
	}
	if added, err := add.RequestWith(c.Context, c.To); err != nil {
		return err
	} else if added.ErrorCode != 0 {
		return kerr.ErrorForCode(added.ErrorCode)
	}
	req := kmsg.TxnOffsetCommitRequest{
		TransactionalID: transactionalID, ProducerID: producerID, ProducerEpoch: epoch,
		Group: c.Plan.Name, MemberID: c.MemberID, Generation: c.Generation,
	}
	for topic, group := range ByTopic(maps.Keys(offsets)) {
		t := kmsg.TxnOffsetCommitRequestTopic{Topic: topic, TopicID: c.Plan.TopicIDs[topic]}
		for _, p := range group {
			t.Partitions = append(t.Partitions, kmsg.TxnOffsetCommitRequestTopicPartition{
				Partition: p.Index, Offset: offsets[p].Offset, Metadata: new(offsets[p].Metadata), LeaderEpoch: -1,
			})
		}
		req.Topics = append(req.Topics, t)
	}
	resp, err := req.RequestWith(c.Context, c.To)
	for i := 0; err == nil && i < len(resp.Topics); i++ {
		for _, p := range resp.Topics[i].Partitions {
			err = cmp.Or(err, kerr.ErrorForCode(p.ErrorCode))
		}
	}
	return err
}
