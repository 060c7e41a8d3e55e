package unclean

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/wholebatch"
	"odradek/node/record"
	"odradek/sim/workload/client"
	"odradek/sim/workload/health"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

const uncleanTopic = "unclean"

// The partitions of the topic.
const (
	plainPartition    = iota
	emptiedPartition  // the old leader deletes all its records, so that it has no epoch to compare
	overlapPartition  // the new leader's log begins at the old one's end, in the middle of a batch
	handoverPartition // the new leader leads it at first, and deletes records while it shuts down
	uncleanPartitions
)

// Phases returns what the clients do in a run.
func Phases(e *client.Env) client.Phases {
	f := &followers{Env: e}
	return client.Phases{Start: f.start, BeforeRestart: func() error { return runUncleanElection(e) }, Check: f.check}
}

// uncleanElection is the state of the workload. After an error its steps do nothing.
type uncleanElection struct {
	*client.Env
	client *client.Client
	keys   int
	err    error
}

func runUncleanElection(e *client.Env) error {
	if len(e.Plan) == 0 { // the other clients expect no node to stop
		return nil
	}
	x := &uncleanElection{Env: e, client: e.NewClient("unclean")}
	order := e.World.Rand.Perm(len(e.Nodes))
	oldLeader, newLeader := order[0], order[1]
	e.World.NothingDeleted = false
	x.createTopic(oldLeader, newLeader)
	x.stopDuringDeletion(newLeader)
	oldEnds := x.writeAlone()
	x.stop(oldLeader)
	e.Nodes[newLeader].Start()
	var compareFrom [uncleanPartitions]int64
	x.elect(newLeader)
	x.write(plainPartition, 4, 25)
	x.writeBeyond(overlapPartition, oldEnds[overlapPartition])
	x.deleteRecords(overlapPartition, oldEnds[overlapPartition])
	compareFrom[overlapPartition] = oldEnds[overlapPartition]
	compareFrom[emptiedPartition] = x.write(emptiedPartition, 1, 25)
	compareFrom[handoverPartition] = x.write(handoverPartition, 1, 25)
	e.Nodes[oldLeader].Start()
	x.awaitISR(2)
	for p, from := range compareFrom {
		x.compare(int32(p), from, oldLeader, newLeader)
	}
	remove := &kmsg.DeleteTopicsRequest{Version: 5, TimeoutMillis: 1000, TopicNames: []string{uncleanTopic}}
	x.client.Call(newLeader, remove)
	if x.err != nil {
		return x.err
	}
	return health.NewCheck(e).WaitInSync()
}

// await repeats an attempt until it succeeds.
func (x *uncleanElection) await(goal string, attempt func() bool) {
	limit := x.World.Now() + client.InSyncTimeout
	for x.err == nil && !attempt() {
		before := x.World.Now()
		x.World.RunFor(2 * client.RetryAfter)
		if before >= limit || x.World.Now() == before {
			x.err = fmt.Errorf("the unclean election timed out waiting for %s", goal)
		}
	}
}

// send repeats a request to the leader of a partition until it succeeds, and returns the response, or nil. The
// preferred replica may take over between two attempts.
func (x *uncleanElection) send(p int32, req kmsg.Request) (resp kmsg.Response) {
	x.await(fmt.Sprintf("%s for partition %d", kmsg.NameForKey(req.Key()), p), func() bool {
		resp = x.client.Call(x.leader(p), req)
		return resp != nil && len(kafka.ErrorCodes(resp)) == 0
	})
	return resp
}

// createTopic creates the topic, and writes records to the replicas that stay in the ISR. It is compacted if the run
// has a cleaner that starts soon.
func (x *uncleanElection) createTopic(oldLeader, newLeader int) {
	configs := []string{"retention.ms", "-1", "retention.bytes", "-1", "internal.segment.bytes", "1024",
		"min.cleanable.dirty.ratio", "0"}
	if x.Compacted != nil {
		configs = append(configs, "cleanup.policy", "compact,delete")
	} else {
		configs = append(configs, x.Params.TieredConfigs()...)
	}
	replicas := slices.Repeat([][]int32{{int32(oldLeader) + 1, int32(newLeader) + 1}}, uncleanPartitions)
	replicas[handoverPartition] = []int32{int32(newLeader) + 1, int32(oldLeader) + 1}
	req := creationOf(uncleanTopic, configs, replicas)
	x.await("the topic", func() bool {
		x.client.Call(oldLeader, req)
		im := x.World.NewestImage()
		return im != nil && im.HasTopic(uncleanTopic)
	})
	x.awaitISR(2)
	for p := range int32(uncleanPartitions) {
		x.write(p, 1, 30)
	}
}

// creationOf returns the request for a topic that allows unclean elections. configs has names and values in turn.
func creationOf(name string, configs []string, replicas [][]int32) kmsg.Request {
	t := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: -1, ReplicationFactor: -1}
	configs = append(configs, "unclean.leader.election.enable", "true", "min.insync.replicas", "1")
	for c := range slices.Chunk(configs, 2) {
		t.Configs = append(t.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: c[0], Value: &c[1]})
	}
	for p := range replicas {
		t.ReplicaAssignment = append(t.ReplicaAssignment,
			kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: int32(p), Replicas: replicas[p]})
	}
	return &kmsg.CreateTopicsRequest{Version: 5, TimeoutMillis: 1000, Topics: []kmsg.CreateTopicsRequestTopic{t}}
}

// leader returns the index of the leader of a partition, or 0 if there is none.
func (x *uncleanElection) leader(p int32) int {
	im := x.World.NewestImage()
	if im == nil || !im.HasTopic(uncleanTopic) {
		return 0
	}
	return max(int(im.Topic(uncleanTopic).Partition(p).Leader)-1, 0)
}

// awaitISR waits until all ISRs have a size.
func (x *uncleanElection) awaitISR(size int) {
	for p := range int32(uncleanPartitions) {
		x.await(fmt.Sprintf("an ISR of %d in partition %d", size, p), func() bool {
			im := x.World.NewestImage()
			return im != nil && im.HasTopic(uncleanTopic) && len(im.Topic(uncleanTopic).Partition(p).ISR) == size
		})
	}
}

func (x *uncleanElection) stop(node int) {
	x.Nodes[node].Stop()
	x.await(fmt.Sprintf("the end of node %d", node+1), x.Nodes[node].Down)
}

// stopDuringDeletion stops a node while it deletes one record after the other.
func (x *uncleanElection) stopDuringDeletion(node int) {
	for before := range int64(20) {
		x.client.Send(node, deletionInUncleanTopic(handoverPartition, before+1, 0),
			false, func(kmsg.Response, error) {})
	}
	x.World.RunFor(x.World.RandomDuration(0, 5*time.Millisecond))
	x.stop(node)
	x.awaitISR(1)
}

// writeAlone writes the records that will be lost, and returns the ends of the logs.
func (x *uncleanElection) writeAlone() (ends [uncleanPartitions]int64) {
	for p := range int32(uncleanPartitions) {
		ends[p] = x.write(p, 3, 30)
	}
	x.deleteRecords(emptiedPartition, ends[emptiedPartition])
	x.World.RunFor(world.OneOf(x.World.Rand, 0, time.Second)) // for the cleaner
	return ends
}

// elect requests unclean elections until a node leads all partitions.
func (x *uncleanElection) elect(node int) {
	for p := range int32(uncleanPartitions) {
		req := &kmsg.ElectLeadersRequest{Version: 2, TimeoutMillis: 1000, ElectionType: 1}
		req.Topics = []kmsg.ElectLeadersRequestTopic{{Topic: uncleanTopic, Partitions: []int32{p}}}
		x.await("a new leader", func() bool {
			x.client.Call(node, req)
			im := x.World.NewestImage()
			return im != nil && im.Topic(uncleanTopic).Partition(p).Leader == int32(node)+1
		})
	}
}

// write writes batches of records with unique keys, and returns the offset after them.
func (x *uncleanElection) write(p int32, batches, size int) (end int64) {
	for range batches {
		records := make([]record.Record, size)
		for i := range records {
			x.keys++
			records[i] = record.Record{Timestamp: x.WallClock(), Key: []byte(strconv.Itoa(x.keys)), Value: []byte("v")}
		}
		req := &kmsg.ProduceRequest{Version: 9, Acks: -1, TimeoutMillis: 1000}
		b := kafka.BuildBatch(record.NewBuilder(nil), records)
		kafka.AddProducePartition(req, kafka.Partition{Topic: uncleanTopic, Index: p}, b)
		if resp, ok := x.send(p, req).(*kmsg.ProduceResponse); ok {
			end = resp.Topics[0].Partitions[0].BaseOffset + int64(size)
		}
	}
	return end
}

// writeBeyond writes at least four batches, until the log ends after an offset. The number varies: a replica that
// left the ISR early lacks even the first records of the topic.
func (x *uncleanElection) writeBeyond(p int32, offset int64) {
	end := x.write(p, 4, 25)
	for x.err == nil && end <= offset {
		end = x.write(p, 1, 25)
	}
}

func (x *uncleanElection) deleteRecords(p int32, before int64) {
	x.send(p, deletionInUncleanTopic(p, before, 1000))
}

func deletionInUncleanTopic(p int32, before int64, timeoutMillis int32) kmsg.Request {
	return kafka.DeleteRecordsRequest(kafka.Partition{Topic: uncleanTopic, Index: p}, before, timeoutMillis)
}

// compare writes another batch, and checks that two replicas have the same records from an offset on.
func (x *uncleanElection) compare(p int32, from int64, first, second int) {
	end := x.write(p, 1, 5)
	got, want := x.read(first, p, from, end), x.read(second, p, from, end)
	if x.err == nil && !slices.Equal(got, want) {
		x.ReportError("after an unclean election, node %d has the keys %v in %s-%d from offset %d, but node %d has %v",
			first+1, got, uncleanTopic, p, from, second+1, want)
	}
}

// read returns the keys that a replica has between two offsets.
func (x *uncleanElection) read(node int, p int32, next, end int64) (keys []string) {
	x.await(fmt.Sprintf("the records of partition %d on node %d", p, node+1), func() bool {
		req := kmsg.NewPtrFetchRequest()
		req.Version = 11
		kafka.AddFetchPartition(req, kafka.Partition{Topic: uncleanTopic, Index: p}, next,
			-1, 1<<14)
		resp, ok := x.client.Call(node, req).(*kmsg.FetchResponse)
		if !ok || len(resp.Topics) == 0 {
			return false
		}
		for b, err := range record.Batches(resp.Topics[0].Partitions[0].RecordBatches) {
			if err != nil {
				break
			}
			for r, err := range wholebatch.Records(b, record.NewCompressor(), 0) {
				if err == nil && r.Offset >= next {
					keys = append(keys, string(r.Key))
				}
			}
			next = b.NextOffset()
		}
		return next >= end
	})
	return keys
}
