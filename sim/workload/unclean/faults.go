package unclean

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/record"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// FaultsTopic has unclean elections during the workload, whenever the faults leave a partition without a leader. Its
// replicas are on the first two brokers. Package invariant keeps its checks between these elections.
const FaultsTopic = "unclean-faults"

// follower is a producer and a consumer of one partition of the FaultsTopic. The consumer finds out with
// OffsetForLeaderEpoch which of its records a new leader lacks (KIP-320), and reads the others instead.
type follower struct {
	*client.Env
	kafka.Partition
	client *client.Client

	partitionEpoch int32   // the highest that it has seen
	replicas       []int32 // in that epoch

	read  []entry // by offset
	epoch int32   // in which the leader has confirmed them; -1: none
	acked []ackedRecord
	sent  int
}

// entry is a batch with one record.
type entry struct {
	epoch int32
	crc   uint32
}

// ackedRecord is a record that was acknowledged in a known state of its partition.
type ackedRecord struct {
	entry
	offset  int64
	isOnAll bool // all replicas were in sync, and none was added since
}

// followers are the clients of the FaultsTopic.
type followers struct {
	*client.Env
	all []*follower
}

func (f *followers) start() {
	if len(f.Plan) == 0 || !f.Conditions.KeepsStorage() {
		return
	}
	f.StartScript(func(s *client.Script) {
		t := f.createTopic(s)
		for _, p := range t.Partitions {
			at := kafka.Partition{Topic: t.Name, TopicID: t.ID, Index: p.Index}
			x := &follower{Env: f.Env, Partition: at, client: f.NewClient("unclean"), epoch: -1}
			x.client.SetTimeout(200 * time.Millisecond)
			f.all = append(f.all, x)
			f.StartScript(x.run)
		}
	})
}

func (f *followers) createTopic(s *client.Script) *meta.Topic {
	configs := append(f.Params.TieredConfigs(), "retention.ms", "-1", "internal.segment.bytes", "1024")
	req := creationOf(FaultsTopic, configs, [][]int32{{1, 2}, {2, 1}})
	for c := f.NewClient("unclean"); ; s.SleepFor(client.RetryAfter) {
		if im := f.World.NewestImage(); im != nil && im.HasTopic(FaultsTopic) {
			return im.Topic(FaultsTopic)
		}
		_, _ = s.Call(c, f.RandomNode(), req) // the metadata show the outcome
	}
}

func (x *follower) run(s *client.Script) {
	for !x.Stopped {
		if p := x.NewestPartition(x.Partition); p != nil {
			state := *p
			if x.poll(s, &state) >= 0 {
				x.write(s, &state)
			}
		}
		if x.Params.Admin.ReassignEvery > 0 && x.OneIn(40) {
			x.reassign(s)
		}
		s.Sleep(20 * time.Millisecond)
	}
}

// reassign changes the order of the first two brokers among the replicas, and at times adds a third one.
func (x *follower) reassign(s *client.Script) {
	replicas := kafka.RandomNodeIDs(x.World.Rand, 2, 2)
	if len(x.Nodes) > 2 && x.OneIn(2) {
		replicas = slices.Insert(replicas, x.World.Rand.IntN(3), 3)
	}
	_, _ = s.Call(x.client, x.RandomNode(), kafka.ReassignmentOf(x.Partition, replicas)) // any outcome is allowed
}

// call returns the response of the leader, or nil after any error.
func (x *follower) call(s *client.Script, p *meta.Partition, req kmsg.Request) kmsg.Response {
	resp, err := s.Call(x.client, int(p.Leader)-1, req)
	if err != nil || len(kafka.ErrorCodes(resp)) > 0 {
		return nil
	}
	return resp
}

// poll reads further records, and returns the high watermark, or -1. Without a leader it requests an election.
func (x *follower) poll(s *client.Script, p *meta.Partition) int64 {
	if p.PartitionEpoch < x.partitionEpoch { // the nodes with newer metadata are down
		return -1
	}
	x.partitionEpoch = p.PartitionEpoch
	x.noteReplicas(p)
	if p.Leader < 0 {
		req := &kmsg.ElectLeadersRequest{Version: 2, TimeoutMillis: 100, ElectionType: 1}
		req.Topics = []kmsg.ElectLeadersRequestTopic{{Topic: x.Topic, Partitions: []int32{x.Index}}}
		_, _ = s.Call(x.client, x.RandomNode(), req) // the metadata show the outcome
		return -1
	}
	for x.epoch != p.LeaderEpoch {
		if !x.truncate(s, p) {
			return -1
		}
	}
	req := kmsg.NewPtrFetchRequest()
	req.Version = 11
	kafka.AddFetchPartition(req, x.Partition, int64(len(x.read)), p.LeaderEpoch, 1<<16)
	resp, ok := x.call(s, p, req).(*kmsg.FetchResponse)
	if !ok || len(resp.Topics) == 0 {
		return -1
	}
	for b, err := range record.Batches(resp.Topics[0].Partitions[0].RecordBatches) {
		if err == nil && b.BaseOffset() == int64(len(x.read)) {
			x.read = append(x.read, entry{b.PartitionLeaderEpoch(), b.CRC()})
		}
	}
	return resp.Topics[0].Partitions[0].HighWatermark
}

// noteReplicas notices a replica that a reassignment has added. It can be elected before it has copied any record.
func (x *follower) noteReplicas(p *meta.Partition) {
	if slices.ContainsFunc(p.Replicas, func(id int32) bool { return !slices.Contains(x.replicas, id) }) {
		for i := range x.acked {
			x.acked[i].isOnAll = false
		}
	}
	x.replicas = slices.Clone(p.Replicas)
}

// truncate drops the records that the leader lacks in the last epoch that was read. If there are none, the others are
// confirmed. It returns false if there is no response.
func (x *follower) truncate(s *client.Script, p *meta.Partition) bool {
	if len(x.read) == 0 {
		x.epoch = p.LeaderEpoch
		return true
	}
	last := x.read[len(x.read)-1]
	req := &kmsg.OffsetForLeaderEpochRequest{Version: 4, ReplicaID: -1}
	req.Topics = []kmsg.OffsetForLeaderEpochRequestTopic{{
		Topic: x.Topic, Partitions: []kmsg.OffsetForLeaderEpochRequestTopicPartition{
			{Partition: x.Index, CurrentLeaderEpoch: p.LeaderEpoch, LeaderEpoch: last.epoch},
		},
	}}
	resp, ok := x.call(s, p, req).(*kmsg.OffsetForLeaderEpochResponse)
	if !ok {
		return false
	}
	got, had := resp.Topics[0].Partitions[0], len(x.read)
	x.read = x.read[:min(max(int(got.EndOffset), 0), had)]
	x.read = slices.DeleteFunc(x.read, func(e entry) bool { return e.epoch > got.LeaderEpoch })
	switch {
	case len(x.read) == had:
		x.epoch = p.LeaderEpoch
	case last.epoch >= p.UncleanEpoch:
		x.ReportError("%s-%d has had no unclean election since epoch %d, but its leader returns %+v for that epoch; "+
			"a consumer has read up to offset %d", x.Topic, x.Index, last.epoch, got, had)
	}
	return true
}

// write sends a record to a leader that has just responded in its epoch.
func (x *follower) write(s *client.Script, p *meta.Partition) {
	x.sent++
	r := record.Record{Timestamp: x.WallClock(), Key: []byte(strconv.Itoa(x.sent)), Value: make([]byte, 100)}
	b := kafka.BuildBatch(record.NewBuilder(nil), []record.Record{r})
	req := &kmsg.ProduceRequest{Version: 9, Acks: -1, TimeoutMillis: 50}
	kafka.AddProducePartition(req, x.Partition, b)
	leader := x.Nodes[p.Leader-1]
	process := leader.Incarnation()
	resp, ok := x.call(s, p, req).(*kmsg.ProduceResponse)
	now := x.NewestPartition(x.Partition)
	if ok && leader.Incarnation() == process && now != nil && now.PartitionEpoch == p.PartitionEpoch {
		_, offset := kafka.PartitionResult(resp, x.Partition)
		x.acked = append(x.acked, ackedRecord{entry{p.LeaderEpoch, b.CRC()}, offset, len(p.ISR) == len(p.Replicas)})
	}
}

// readToEnd reads up to the high watermark of a partition whose replicas are in sync, and returns its state.
func (x *follower) readToEnd(s *client.Script) meta.Partition {
	for ; ; s.SleepFor(client.RetryAfter) {
		p := x.NewestPartition(x.Partition)
		if p == nil {
			continue
		}
		state := *p
		if x.poll(s, &state) == int64(len(x.read)) && len(state.ISR) == len(state.Replicas) {
			return state
		}
	}
}

// check reports an error unless each consumer has the log that a new one reads, and unless that has all records but
// those that only one replica had before an unclean election.
func (f *followers) check() error {
	isDone := f.RunScripts(client.InSyncTimeout, len(f.all), func(s *client.Script, i int) {
		x := f.all[i]
		fresh := &follower{Env: f.Env, Partition: x.Partition, client: x.client, epoch: -1}
		p := fresh.readToEnd(s)
		x.readToEnd(s)
		common := min(len(x.read), len(fresh.read))
		if !slices.Equal(x.read[:common], fresh.read[:common]) {
			x.ReportError("a consumer of %s-%d has followed the leader epochs, and has %v instead of %v",
				x.Topic, x.Index, x.read, fresh.read)
		}
		for _, r := range x.acked {
			isThere := r.offset < int64(len(x.read)) && x.read[r.offset] == r.entry
			if !isThere && (r.isOnAll || r.epoch >= p.UncleanEpoch) {
				x.ReportError("%s-%d has lost %+v; its last unclean election was in epoch %d",
					x.Topic, x.Index, r, p.UncleanEpoch)
				return
			}
		}
	})
	return client.ErrorUnless(isDone, fmt.Sprintf("%s did not come in sync, or cannot be read", FaultsTopic))
}
