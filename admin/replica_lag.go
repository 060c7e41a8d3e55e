package admin

import (
	"context"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// debuggingReplicaID makes a broker return the log end of its own replica, even if it is not the
// leader (Kafka's DEBUGGING_REPLICA_ID).
const debuggingReplicaID = -2

// BrokerTimeout bounds the wait for a single broker when several are queried.
const BrokerTimeout = 2 * time.Second

// ReplicaLogEnds holds the log end offset of each replica, by broker, topic and partition.
// Brokers that did not answer are missing.
type ReplicaLogEnds map[int32]map[string]map[int32]int64

// Lag returns by how many records a replica is behind the leader, or false if this is unknown.
func (e ReplicaLogEnds) Lag(topic string, p *PartitionInfo, replica int32) (int64, bool) {
	leader, known := e[p.LeaderID][topic][p.Partition]
	end, ok := e[replica][topic][p.Partition]
	return max(leader-end, 0), known && ok
}

// FetchReplicaLogEnds queries every broker for the log ends of its replicas.
func FetchReplicaLogEnds(ctx context.Context, cl *kgo.Client, topics []TopicInfo) ReplicaLogEnds {
	requested := map[int32]*kmsg.ListOffsetsRequest{}
	for i := range topics {
		for j := range topics[i].Partitions {
			p := &topics[i].Partitions[j]
			for _, replica := range p.Replicas {
				if requested[replica] == nil {
					requested[replica] = kmsg.NewPtrListOffsetsRequest()
					requested[replica].ReplicaID = debuggingReplicaID
				}
				addPartition(requested[replica], *topics[i].Topic, p.Partition)
			}
		}
	}
	ctx, cancel := context.WithTimeout(ctx, BrokerTimeout)
	defer cancel()
	ends := ReplicaLogEnds{}
	var mu sync.Mutex
	var all sync.WaitGroup
	for id, req := range requested {
		all.Go(func() {
			if resp, err := cl.Broker(int(id)).Request(ctx, req); err == nil {
				found := logEndsFrom(resp.(*kmsg.ListOffsetsResponse))
				mu.Lock()
				defer mu.Unlock()
				ends[id] = found
			}
		})
	}
	all.Wait()
	return ends
}

// addPartition adds a partition to the request. Partitions of the same topic must be added in
// succession.
func addPartition(req *kmsg.ListOffsetsRequest, topic string, partition int32) {
	if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != topic {
		t := kmsg.NewListOffsetsRequestTopic()
		t.Topic = topic
		req.Topics = append(req.Topics, t)
	}
	p := kmsg.NewListOffsetsRequestTopicPartition()
	p.Partition, p.Timestamp = partition, -1
	t := &req.Topics[len(req.Topics)-1]
	t.Partitions = append(t.Partitions, p)
}

func logEndsFrom(resp *kmsg.ListOffsetsResponse) map[string]map[int32]int64 {
	found := map[string]map[int32]int64{}
	for _, t := range resp.Topics {
		found[t.Topic] = map[int32]int64{}
		for _, p := range t.Partitions {
			if p.ErrorCode == 0 {
				found[t.Topic][p.Partition] = p.Offset
			}
		}
	}
	return found
}
