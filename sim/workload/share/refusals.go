package share

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/models"
	"odradek/node/wire"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// sendInvalid sends a request that must be refused both if the group is a share group and if it does not exist.
func (a *shareAdmin) sendInvalid() error {
	heartbeat := func(member string, epoch int32, rack *string) kmsg.Request {
		return &kmsg.ShareGroupHeartbeatRequest{
			Version: 1, GroupID: a.group, MemberID: member, MemberEpoch: epoch, RackID: rack,
		}
	}
	alter := a.alterRequest(0).(*kmsg.AlterShareGroupOffsetsRequest)
	alter.Topics[0].Topic = missingQueue
	req := world.OneOf[kmsg.Request](a.World.Rand,
		heartbeat("", 1, nil), heartbeat(kafka.MissingMember, 0, nil), heartbeat(kafka.MissingMember, 1, nil),
		heartbeat(kafka.MissingMember, -1, nil), heartbeat("first", -5, nil), heartbeat("first", 1, new("")), alter,
		&kmsg.DeleteShareGroupOffsetsRequest{
			GroupID: a.group, Topics: []kmsg.DeleteShareGroupOffsetsRequestTopic{{Topic: missingQueue}},
		},
		&kmsg.ConsumerGroupDescribeRequest{Groups: []string{a.group}},
		&kmsg.OffsetDeleteRequest{Group: a.group, Topics: []kmsg.OffsetDeleteRequestTopic{
			{Topic: workload.QueueTopic, Partitions: []kmsg.OffsetDeleteRequestTopicPartition{{}}},
		}},
		&kmsg.ShareAcknowledgeRequest{
			Version:           2,
			GroupID:           &a.group,
			MemberID:          new(kafka.MissingMember),
			ShareSessionEpoch: a.World.Rand.Int32N(2),
		})
	if _, err := a.send(req); err == nil {
		a.ReportError("share-admin: %s %s succeeds", wire.KeyName(req.Key()), kafka.AsJSON(req))
	}
	return nil
}

// missingQueue is a topic that does not exist.
const missingQueue = "missing-queue"

// rejectWithoutTopic rejects the first record of the second session while its dead letter cannot be written. The group
// must not move past it. Then the configs change.
func (a *shareAdmin) rejectWithoutTopic(offset int64) error {
	req := a.fetchRequest("second")
	req.ShareSessionEpoch = 1
	req.Topics[0].Partitions[0].AcknowledgementBatches = []kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch{
		{FirstOffset: offset, LastOffset: offset, AcknowledgeTypes: []int8{int8(models.Reject)}},
	}
	if _, err := a.callLeader(a.partition, req); err != nil {
		return err
	}
	got, err := a.describeOffset(a.group, a.partition)
	if err != nil {
		return err
	}
	a.expect(got.StartOffset <= offset || a.Removes, "it has archived offset %d without a dead letter", offset)
	ordering := world.OneOf(a.World.Rand, "none", "key")
	err = a.setConfigs(workload.DeadLetterNameConfig, "", "odradek.share.ordering", ordering)
	a.script.Sleep(10 * client.RetryAfter)
	a.noteVersion()
	return err
}
