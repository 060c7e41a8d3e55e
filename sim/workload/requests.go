package workload

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// listOffsetsRequest returns the request of a consumer for one partition. leaderEpoch -1 means any.
func listOffsetsRequest(t topicPartition, leaderEpoch int32, timestamp int64) *kmsg.ListOffsetsRequest {
	req := kmsg.NewPtrListOffsetsRequest()
	req.Version, req.ReplicaID = 7, -1
	addOffsetsPartition(req, t, leaderEpoch, timestamp)
	return req
}

// addOffsetsPartition adds a partition to a ListOffsets request.
func addOffsetsPartition(req *kmsg.ListOffsetsRequest, t topicPartition, epoch int32, timestamp int64) {
	i := slices.IndexFunc(req.Topics, func(x kmsg.ListOffsetsRequestTopic) bool { return x.Topic == t.topic })
	if i < 0 {
		i = len(req.Topics)
		req.Topics = append(req.Topics, kmsg.ListOffsetsRequestTopic{Topic: t.topic})
	}
	p := kmsg.ListOffsetsRequestTopicPartition{Partition: t.index, CurrentLeaderEpoch: epoch, Timestamp: timestamp}
	req.Topics[i].Partitions = append(req.Topics[i].Partitions, p)
}

// firstOffsetResult returns the result in the response to a listOffsetsRequest.
func firstOffsetResult(resp kmsg.Response) offsetResult {
	return resp.(*kmsg.ListOffsetsResponse).Topics[0].Partitions[0]
}

// deleteRecordsRequest returns a request of version 0 that deletes the records of one partition before an offset.
func deleteRecordsRequest(t topicPartition, before int64, timeoutMillis int32) *kmsg.DeleteRecordsRequest {
	return &kmsg.DeleteRecordsRequest{TimeoutMillis: timeoutMillis, Topics: []kmsg.DeleteRecordsRequestTopic{
		{Topic: t.topic, Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Partition: t.index, Offset: before}}},
	}}
}

// waitingFetch returns a Fetch request that waits for the record at an offset.
func waitingFetch(t topicPartition, offset int64) *kmsg.FetchRequest {
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.MaxBytes, req.MinBytes, req.MaxWaitMillis, req.SessionEpoch = 12, 1<<20, 1, 8000, -1
	addFetchPartition(req, &cursor{topicPartition: t, position: offset}, -1, 1<<20)
	return req
}
