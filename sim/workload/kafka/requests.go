package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
)

// ListOffsetsRequest returns the request of a consumer for one partition. leaderEpoch -1 means any.
func ListOffsetsRequest(t Partition, leaderEpoch int32, timestamp int64) *kmsg.ListOffsetsRequest {
	req := kmsg.NewPtrListOffsetsRequest()
	req.Version, req.ReplicaID = 7, -1
	AddOffsetsPartition(req, t, leaderEpoch, timestamp)
	return req
}

// AddOffsetsPartition adds a partition to a ListOffsets request.
func AddOffsetsPartition(req *kmsg.ListOffsetsRequest, t Partition, epoch int32, timestamp int64) {
	i := slices.IndexFunc(req.Topics, func(x kmsg.ListOffsetsRequestTopic) bool { return x.Topic == t.Topic })
	if i < 0 {
		i = len(req.Topics)
		req.Topics = append(req.Topics, kmsg.ListOffsetsRequestTopic{Topic: t.Topic})
	}
	p := kmsg.ListOffsetsRequestTopicPartition{Partition: t.Index, CurrentLeaderEpoch: epoch, Timestamp: timestamp}
	req.Topics[i].Partitions = append(req.Topics[i].Partitions, p)
}

// DeleteRecordsRequest returns a request of version 0 that deletes the records of one partition before an offset.
func DeleteRecordsRequest(t Partition, before int64, timeoutMillis int32) *kmsg.DeleteRecordsRequest {
	return &kmsg.DeleteRecordsRequest{TimeoutMillis: timeoutMillis, Topics: []kmsg.DeleteRecordsRequestTopic{
		{Topic: t.Topic, Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Partition: t.Index, Offset: before}}},
	}}
}

// WaitingFetch returns a Fetch request that waits for the record at an offset.
func WaitingFetch(t Partition, offset int64) *kmsg.FetchRequest {
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.MaxBytes, req.MinBytes, req.MaxWaitMillis, req.SessionEpoch = 12, 1<<20, 1, 8000, -1
	AddFetchPartition(req, t, offset, -1, 1<<20)
	return req
}

// Values for requests that probe the reaction of a node.
const (
	MissingID    = 99  // of no node, partition, producer or generation
	ProbeTimeout = 500 // in ms
)

// MissingMember is the member id in requests that must not change a group.
const MissingMember = "missing"

// APIVersionsRequest requests the features, and the version of the metadata.
var APIVersionsRequest = kmsg.ApiVersionsRequest{
	Version: 4, ClientSoftwareName: "sim", ClientSoftwareVersion: "1", NodeID: -1,
}

// IsAssignor reports whether the member that got a response has to compute the assignments.
func IsAssignor(j *kmsg.JoinGroupResponse) bool { return j.LeaderID == j.MemberID && !j.SkipAssignment }

// AddFetchPartition adds a partition to a Fetch request.
func AddFetchPartition(req *kmsg.FetchRequest, x Partition, offset int64, epoch, maxBytes int32) {
	part := kmsg.NewFetchRequestTopicPartition()
	part.Partition = x.Index
	part.FetchOffset = offset
	part.PartitionMaxBytes = maxBytes
	part.CurrentLeaderEpoch = epoch
	for i := range req.Topics {
		if req.Topics[i].Topic == x.Topic {
			req.Topics[i].Partitions = append(req.Topics[i].Partitions, part)
			return
		}
	}
	t := kmsg.NewFetchRequestTopic()
	t.Topic, t.TopicID = x.Topic, x.TopicID
	t.Partitions = append(t.Partitions, part)
	req.Topics = append(req.Topics, t)
}

// AddForgottenPartition removes a partition from the session because another node leads it now.
func AddForgottenPartition(req *kmsg.FetchRequest, x Partition) {
	t := kmsg.NewFetchRequestForgottenTopic()
	t.Topic, t.TopicID = x.Topic, x.TopicID
	t.Partitions = append(t.Partitions, x.Index)
	req.ForgottenTopics = append(req.ForgottenTopics, t)
}

// AddProducePartition adds the batch of a partition to a request.
func AddProducePartition(req *kmsg.ProduceRequest, f Partition, b record.Batch) {
	x := kmsg.NewProduceRequestTopicPartition()
	x.Partition, x.Records = f.Index, b
	for i := range req.Topics {
		if req.Topics[i].Topic == f.Topic {
			req.Topics[i].Partitions = append(req.Topics[i].Partitions, x)
			return
		}
	}
	t := kmsg.NewProduceRequestTopic()
	t.Topic, t.TopicID = f.Topic, f.TopicID
	t.Partitions = append(t.Partitions, x)
	req.Topics = append(req.Topics, t)
}

// ConfigOp is the change of one config in IncrementalAlterConfigs.
type ConfigOp = kmsg.IncrementalAlterConfigsRequestResourceConfig
