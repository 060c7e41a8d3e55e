package scaling

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// Phases returns what the clients do in a run.
func Phases(e *client.Env) client.Phases {
	id := e.Params.Scaling.Broker
	if id < 1 || int(id) > len(e.Nodes) || int(e.Conditions.Cluster.Replicas) >= len(e.Nodes) {
		return client.Phases{} // shrinking has removed brokers
	}
	x := &scaling{Env: e, id: id, node: e.Nodes[id-1], client: e.NewClient("scaling")}
	x.isAddedNew = e.Params.Scaling.IsAddedNew && !e.NeedsAllNodes
	x.client.SetTimeout(time.Second)
	isIdle := func() bool { return x.script.IsDone }
	return client.Phases{Setup: x.setup, Start: x.start, IsIdle: isIdle, Pending: x.pending}
}

// scaling is the operator. It plans with the committed metadata, and changes them only by requests.
type scaling struct {
	*client.Env
	id     int32
	node   *world.Node
	client *client.Client
	script *client.Script
	goal   string // of the current step

	isAddedNew bool // see workload.ScalingParams

	// allowed has the partitions that the broker had when its cordon was last checked; nil: it is not cordoned.
	allowed         map[meta.PartitionKey]bool
	hasLateRequests bool // a change of the cordon or the membership had an unknown outcome
}

func (x *scaling) pending() string {
	return fmt.Sprintf("the scaling of broker %d waits for %s", x.id, x.goal)
}

func (x *scaling) setup() error {
	if !x.isAddedNew {
		return nil
	}
	x.StartScript(func(s *client.Script) {
		x.script = s
		x.takeOut()
	})
	isDone := x.World.RunUntil(client.InSyncTimeout, func() bool { return x.script.IsDone })
	return client.ErrorUnless(isDone, x.pending())
}

func (x *scaling) start() {
	x.StartScript(func(s *client.Script) { probeTraffic(x.Env, s) })
	x.StartScript(func(s *client.Script) {
		x.script = s
		s.Sleep(x.Params.Length / 8)
		if x.isAddedNew {
			x.add()
		}
		mayBeCordoned := x.Generation > 0 // by the restored metadata
		for ; mayBeCordoned || (!x.Stopped && !x.hasLateRequests); mayBeCordoned = false {
			x.takeOut()
			s.Sleep(x.Params.Length / 8)
			x.add()
		}
		if x.hasLateRequests {
			x.awaitLateRequests()
			x.add()
		}
	})
}

// await calls attempt with the committed metadata until it reports success. They change while the script waits.
func (x *scaling) await(goal string, attempt func(*meta.Image) bool) {
	x.goal = goal
	for {
		if im := x.CommittedImage(); im != nil {
			x.checkCordon(im)
			if attempt(im) {
				return
			}
		}
		x.script.Sleep(3 * client.RetryAfter)
	}
}

// awaitLateRequests waits until no request with an unknown outcome can take effect any more.
func (x *scaling) awaitLateRequests() {
	x.await("the end of the faults", func(*meta.Image) bool { return x.Stopped })
	x.script.Sleep(2 * client.LateRequestTime)
}

// change sends a request to the broker with an index, and reports whether it was acknowledged.
func (x *scaling) change(node int, req kmsg.Request) bool {
	resp, err := x.script.Call(x.client, node, req)
	if err != nil {
		x.hasLateRequests = x.hasLateRequests || err != client.ErrRefused
		return false
	}
	x.hasLateRequests = x.hasLateRequests || kafka.IsUndecided(resp)
	return len(kafka.ErrorCodes(resp)) == 0
}

// takeOut drains the broker, and removes it if the run allows that.
func (x *scaling) takeOut() {
	if x.NeedsAllNodes || x.Generation > 0 {
		x.drain()
		isComplete := func(*meta.Image) bool { return !x.NeedsAllNodes && !x.World.AddsVoters() }
		x.await("the end of the adoption or the restore", isComplete)
	}
	isDrained := x.drain()
	if isDrained && x.mayRemove() {
		x.remove()
	}
}

// drain cordons the broker, and reports whether it has moved all replicas away.
func (x *scaling) drain() (isDrained bool) {
	x.setCordon(true)
	x.await("the moves", func(im *meta.Image) bool {
		isDrained = len(x.partitionsOn(im)) == 0
		if isDrained || (x.Stopped && x.hasOnlyLostPartitions(im)) {
			return true
		}
		x.move(im, x.targetWithout)
		return false
	})
	return isDrained
}

// add puts the broker into service, and gives it replicas.
func (x *scaling) add() {
	x.allowed = nil
	if x.mayRemove() {
		x.node.Release()
		x.addVote()
	}
	x.setCordon(false)
	if im := x.CommittedImage(); im != nil && !x.Stopped {
		x.move(im, x.targetWith)
		x.script.Sleep(x.Params.Length / 4)
	}
}

// setCordon sets or lifts the cordon, and waits for the heartbeat that reports it.
func (x *scaling) setCordon(isOn bool) {
	c := kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: "cordoned.log.dirs", Value: new("*")}
	if !isOn {
		c.Op, c.Value = kmsg.IncrementalAlterConfigOpDelete, nil
	}
	name := strconv.Itoa(int(x.id))
	req := &kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: name,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{c},
	}}}
	x.await("the change of its cordon", func(im *meta.Image) bool {
		if _, isSet := im.Configs(meta.ResourceBroker, name).Get(c.Name); isSet != isOn {
			x.change(x.node.Index(), req)
			return false
		}
		b := im.Broker(x.id)
		hasEffect := b != nil && (len(b.CordonedLogDirs) > 0) == isOn
		mayBeDropped := x.NeedsAllNodes && x.Params.HasAdoption() // by the way back, which makes the files of Kafka
		if hasEffect && isOn && !mayBeDropped && !x.LosesMetadata() {
			x.allowed = x.partitionsOn(im)
		}
		return hasEffect
	})
}

// checkCordon reports an error if a cordoned broker has lost its cordon, or has got a replica.
func (x *scaling) checkCordon(im *meta.Image) {
	if x.allowed == nil {
		return
	}
	before := x.allowed
	x.allowed = x.partitionsOn(im)
	for t := range im.Topics() {
		for _, p := range t.Partitions {
			if key := (meta.PartitionKey{Topic: t.ID, Index: p.Index}); x.allowed[key] && !before[key] {
				x.ReportError("scaling: the cordoned broker %d has got a replica of %s-%d", x.id, t.Name, p.Index)
			}
		}
	}
	if b := im.Broker(x.id); b != nil && len(b.CordonedLogDirs) == 0 {
		x.ReportError("scaling: broker %d has lost its cordon in epoch %d", x.id, b.Epoch)
		x.allowed = nil
	}
}

// partitionsOn returns the partitions that have a replica on the broker.
func (x *scaling) partitionsOn(im *meta.Image) map[meta.PartitionKey]bool {
	all := map[meta.PartitionKey]bool{}
	for t := range im.Topics() {
		for _, p := range t.Partitions {
			if slices.Contains(p.Replicas, x.id) {
				all[meta.PartitionKey{Topic: t.ID, Index: p.Index}] = true
			}
		}
	}
	return all
}

// hasOnlyLostPartitions reports whether no partition on the broker has a replica left from which it could be copied.
func (x *scaling) hasOnlyLostPartitions(im *meta.Image) bool {
	for t := range im.Topics() {
		isMovable := func(p meta.Partition) bool { return slices.Contains(p.Replicas, x.id) && !x.IsLost(&p) }
		if slices.ContainsFunc(t.Partitions, isMovable) {
			return false
		}
	}
	return true
}

// move reassigns the partitions for whose replicas plan returns others. The next plan shows the result.
func (x *scaling) move(im *meta.Image, plan func(replicas []int32) []int32) {
	req := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	req.Version, req.TimeoutMillis = x.RandomVersion(req, 0), kafka.ProbeTimeout
	for t := range im.Topics() {
		moves := kmsg.AlterPartitionAssignmentsRequestTopic{Topic: t.Name}
		for _, p := range t.Partitions {
			if target := plan(kafka.Without(p.Replicas, p.Removing)); target != nil {
				moves.Partitions = append(moves.Partitions,
					kmsg.AlterPartitionAssignmentsRequestTopicPartition{Partition: p.Index, Replicas: target})
			}
		}
		if len(moves.Partitions) > 0 {
			req.Topics = append(req.Topics, moves)
		}
	}
	if len(req.Topics) > 0 {
		_, _ = x.script.Call(x.client, x.RandomNode(), req)
	}
}

// targetWithout replaces the broker by another one. A partition that is on all brokers loses a replica.
func (x *scaling) targetWithout(replicas []int32) []int32 {
	at := slices.Index(replicas, x.id)
	if at < 0 {
		return nil
	}
	spare := kafka.Without(kafka.RandomNodeIDs(x.World.Rand, len(x.Nodes), len(x.Nodes)), replicas)
	return slices.Replace(replicas, at, at+1, spare[:min(len(spare), 1)]...)
}

// targetWith moves a replica of every second partition to the broker.
func (x *scaling) targetWith(replicas []int32) []int32 {
	if slices.Contains(replicas, x.id) || x.OneIn(2) {
		return nil
	}
	replicas[x.World.Rand.IntN(len(replicas))] = x.id
	return replicas
}
