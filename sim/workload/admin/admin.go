package admin

import (
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/env"
	"odradek/sim/cluster"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// Workload creates and deletes topics, deletes records, lists offsets and reassigns partitions
// until the workload stops.
type Workload struct {
	*client.Admin
	params     workload.AdminParams
	partitions []kafka.Partition
	knownEnd   map[kafka.Partition]int64
	created    int // number of topics with long names created and deleted so far
	sideTopics []string
	sideWrites map[env.UUID]*sideWrites // by topic id
	throttle   throttleState
}

// New returns the workload, which sends its requests with c.
func New(c *client.Admin) *Workload {
	return &Workload{
		Admin: c, params: c.Params.Admin,
		knownEnd: map[kafka.Partition]int64{}, sideWrites: map[env.UUID]*sideWrites{},
	}
}

// Phases returns what the client does in a run.
func (a *Workload) Phases() client.Phases {
	return client.Phases{Start: a.start, BeforeRestart: a.beforeRestart, CheckStable: a.checkCleanup}
}

// ListedEnd returns the largest end of a partition that ListOffsets has returned to this client.
func (a *Workload) ListedEnd(t kafka.Partition) int64 { return a.knownEnd[t] }

func (a *Workload) start() {
	a.partitions = a.Env.Partitions
	if !a.Env.Params.HasTransactionalGroup() {
		a.partitions = slices.Concat(a.partitions, a.TxnPartitions)
	}
	if a.params.Interval > 0 {
		a.StartScript(a.run)
	}
}

// deleteAllRecords deletes all records if AdminParams.DeleteAll is set. The restarted nodes then know the
// idempotent producers from the saved producer state alone.
func (a *Workload) deleteAllRecords() error {
	if !a.params.DeleteAll {
		return nil
	}
	isDone := a.RunScripts(client.PhaseTimeout, len(a.partitions), func(s *client.Script, i int) {
		a.deleteRecordsBefore(s, a.partitions[i], -1)
	})
	if !isDone {
		return errors.New("the records could not be deleted before the restart")
	}
	if slices.ContainsFunc(a.Nodes, (*world.Node).RunsOnDamagedFiles) {
		a.World.RunFor(cluster.ManifestDelay) // without its recovery point, only the manifest has the new start
	}
	return nil
}

// run takes one action after the other, until the workload stops.
func (a *Workload) run(s *client.Script) {
	for !a.Stopped {
		a.act(s)
		s.Sleep(a.params.Interval)
	}
	if a.throttle.mayBeLate { // it may have taken effect after the request that removed it
		s.SleepFor(longestThrottle)
		a.removeThrottle(s)
	}
}

// act takes one random action.
func (a *Workload) act(s *client.Script) {
	rng := a.World.Rand
	t := a.partitions[rng.IntN(len(a.partitions))]
	switch {
	case a.params.DeleteRecordsEvery > 0 && rng.IntN(a.params.DeleteRecordsEvery) == 0:
		a.deleteRecords(s, t)
	case a.params.ChangeTopicsEvery > 0 && rng.IntN(a.params.ChangeTopicsEvery) == 0:
		a.changeTopics(s)
	case a.params.ReassignEvery > 0 && rng.IntN(a.params.ReassignEvery) == 0:
		a.reassign(s)
	default:
		specs := []int64{checker.Latest, checker.Earliest, checker.MaxTimestamp, a.WallClock() - rng.Int64N(10000)}
		spec := specs[rng.IntN(len(specs))]
		offset, ok := a.ListOffset(s, a.Process, t, spec)
		if ok && spec == checker.Latest {
			a.knownEnd[t] = max(a.knownEnd[t], offset)
		}
	}
}

// deleteRecords deletes the records of a partition before a random committed offset, or all
// committed records.
func (a *Workload) deleteRecords(s *client.Script, t kafka.Partition) {
	before := a.World.Rand.Int64N(a.knownEnd[t] + 1)
	if a.World.Rand.IntN(3) == 0 {
		before = checker.Unknown // also Kafka's value for "up to the high watermark"
	}
	a.deleteRecordsBefore(s, t, before)
}

// deleteRecordsBefore deletes the records of a partition before an offset; checker.Unknown
// deletes all committed ones.
func (a *Workload) deleteRecordsBefore(s *client.Script, t kafka.Partition, before int64) {
	node, _, known := a.Client.Leader(t)
	if !known {
		return
	}
	req := kafka.DeleteRecordsRequest(t, before, 5000)
	req.Version = a.RandomVersion(req, 0)
	a.World.NothingDeleted = false
	was := a.NewestPartition(t)
	id := a.History.InvokeDeleteRecords(a.Process, a.Now(), t.ForChecker(), before)
	resp, err := s.Call(a.Client, node, req)
	if err != nil {
		a.Client.SetLeaderStale(t)
		a.History.Indeterminate(id, a.Now(), err.Error())
		return
	}
	got := resp.(*kmsg.DeleteRecordsResponse).Topics[0].Partitions[0]
	if got.ErrorCode != 0 {
		a.Client.SetLeaderStale(t)
		a.History.Indeterminate(id, a.Now(), kafka.ErrorText(got.ErrorCode, nil))
		return
	}
	a.History.OKDeleteRecords(id, a.Now(), got.LowWatermark)
	a.checkDeleted(t, node, was, got.LowWatermark)
}

func (a *Workload) deleteTopic(s *client.Script, topic string) {
	req := kmsg.NewPtrDeleteTopicsRequest()
	req.Version, req.TimeoutMillis, req.TopicNames = a.RandomVersion(req, 0), 5000, []string{topic}
	x := kmsg.NewDeleteTopicsRequestTopic()
	x.Topic = &topic
	req.Topics = append(req.Topics, x) // used from version 6 on
	id := a.History.InvokeDeleteTopic(a.Process, a.Now(), topic)
	resp, err := s.Call(a.Client, a.RandomNode(), req)
	if err != nil {
		a.History.Indeterminate(id, a.Now(), err.Error())
		return
	}
	if code := resp.(*kmsg.DeleteTopicsResponse).Topics[0].ErrorCode; code != 0 {
		a.History.Indeterminate(id, a.Now(), kafka.ErrorText(code, nil))
		return
	}
	a.History.OK(id, a.Now())
}

// addPartitions adds partitions to a topic. No client uses them; the change itself is the test.
func (a *Workload) addPartitions(s *client.Script, topic string) {
	req := kmsg.NewPtrCreatePartitionsRequest()
	req.Version, req.TimeoutMillis = a.RandomVersion(req, 0), 5000
	t := kmsg.NewCreatePartitionsRequestTopic()
	t.Topic, t.Count = topic, int32(2+a.World.Rand.IntN(5))
	req.Topics = append(req.Topics, t)
	_, _ = s.Call(a.Client, a.RandomNode(), req)
}
