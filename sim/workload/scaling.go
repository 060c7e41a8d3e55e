package workload

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/sim/world"
)

// scalingParams are drawn for an operator who takes one broker out of the cluster and adds a new one with its id, again
// and again, with the requests of "odradek cluster drain", "remove", "add-voter" and "balance":
//
//	cordon -> move its replicas away -> stop it, remove its vote, unregister it -> replace its disk
//	   ^-- move replicas to it <-- lift the cordon <-- add its vote <-- start it <-------'
//
// The cordon must hold until it is lifted. When the faults have ended, the round in progress must finish.
type scalingParams struct {
	Broker     int32 // node id
	IsAddedNew bool  // it is removed before the clients start, so that the faults meet its addition first
}

func (scalingParams) define() definition {
	return definition{
		help: "a broker that is drained, removed and added",
		conflict: func(c Conditions) string {
			if int(c.Cluster.Replicas) >= c.Cluster.Brokers {
				return "it needs more brokers than a partition has replicas"
			}
			return onlyWithAllMetadata(c)
		},
		draw: drawScaling,
		phases: func(e *environment) phases {
			id := e.params.Scaling.Broker
			if id < 1 || int(id) > len(e.nodes) || int(e.conditions.Cluster.Replicas) >= len(e.nodes) {
				return phases{} // shrinking has removed brokers
			}
			x := &scaling{environment: e, id: id, node: e.nodes[id-1], client: e.newClient("scaling")}
			x.client.setTimeout(time.Second)
			isIdle := func() bool { return x.script.isDone }
			return phases{setup: x.setup, start: x.start, isIdle: isIdle, pending: x.pending}
		},
		simplifications: func(Params) []func(*Params) {
			return []func(*Params){func(k *Params) { k.Scaling.IsAddedNew = false }}
		},
	}
}

// drawScaling adds the workload to two thirds of the runs that have a spare broker and no management, whose model
// needs to be the only one to change voters and the replicas of its topics.
func drawScaling(k *Params, seed uint64, c Conditions, always bool) {
	rng := env.RandStream(seed, 0, "scaling")
	if (rng.IntN(3) == 0 || k.Management.Steps > 0) && !always {
		return
	}
	k.Management = managementParams{}
	k.Scaling = scalingParams{Broker: 1 + rng.Int32N(int32(c.Cluster.Brokers)), IsAddedNew: rng.IntN(3) == 0}
}

// scaling is the operator. It plans with the committed metadata, and changes them only by requests.
type scaling struct {
	*environment
	id     int32
	node   *world.Node
	client *client
	script *script
	goal   string // of the current step

	// allowed has the partitions that the broker had when its cordon was last checked; nil: it is not cordoned.
	allowed         map[meta.PartitionKey]bool
	hasLateRequests bool // a change of the cordon or the membership had an unknown outcome
}

func (x *scaling) pending() string {
	return fmt.Sprintf("the scaling of broker %d waits for %s", x.id, x.goal)
}

func (x *scaling) setup() error {
	if !x.params.Scaling.IsAddedNew {
		return nil
	}
	x.startScript(func(s *script) {
		x.script = s
		x.takeOut()
	})
	isDone := x.w.RunUntil(inSyncTimeout, func() bool { return x.script.isDone })
	return errorUnless(isDone, x.pending())
}

func (x *scaling) start() {
	x.startScript(x.probeTraffic)
	x.startScript(func(s *script) {
		x.script = s
		s.sleep(x.params.Length / 8)
		if x.params.Scaling.IsAddedNew {
			x.add()
		}
		for !x.stopped && !x.hasLateRequests {
			x.takeOut()
			s.sleep(x.params.Length / 8)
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
		if im := x.committedImage(); im != nil {
			x.checkCordon(im)
			if attempt(im) {
				return
			}
		}
		x.script.sleep(3 * retryAfter)
	}
}

// awaitLateRequests waits until no request with an unknown outcome can take effect any more.
func (x *scaling) awaitLateRequests() {
	x.await("the end of the faults", func(*meta.Image) bool { return x.stopped })
	x.script.sleep(2 * lateRequestTime)
}

// change sends a request to the broker with an index, and reports whether it was acknowledged.
func (x *scaling) change(node int, req kmsg.Request) bool {
	resp, err := x.script.call(x.client, node, req)
	if err != nil {
		x.hasLateRequests = x.hasLateRequests || err != errRefused
		return false
	}
	x.hasLateRequests = x.hasLateRequests || isUndecided(resp)
	return len(errorCodes(resp)) == 0
}

// takeOut drains the broker, and removes it if the run allows that.
func (x *scaling) takeOut() {
	x.setCordon(true)
	isDrained := false
	x.await("the moves", func(im *meta.Image) bool {
		isDrained = len(x.partitionsOn(im)) == 0
		if isDrained || (x.stopped && !x.keepsAllFiles()) { // a partition may have lost all its replicas
			return true
		}
		x.move(im, x.targetWithout)
		return false
	})
	if isDrained && x.mayRemove() {
		x.remove()
	}
}

// add puts the broker into service, and gives it replicas.
func (x *scaling) add() {
	x.allowed = nil
	if x.mayRemove() {
		x.node.Release()
		x.addVote()
	}
	x.setCordon(false)
	if im := x.committedImage(); im != nil && !x.stopped {
		x.move(im, x.targetWith)
		x.script.sleep(x.params.Length / 4)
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
		if hasEffect && isOn && !x.conditions.LosesQuorum { // a recovery may lose the latest changes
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
				x.reportError("scaling: the cordoned broker %d has got a replica of %s-%d", x.id, t.Name, p.Index)
			}
		}
	}
	if b := im.Broker(x.id); b != nil && len(b.CordonedLogDirs) == 0 {
		x.reportError("scaling: broker %d has lost its cordon in epoch %d", x.id, b.Epoch)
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

// move reassigns the partitions for whose replicas plan returns others. The next plan shows the result.
func (x *scaling) move(im *meta.Image, plan func(replicas []int32) []int32) {
	req := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	req.Version, req.TimeoutMillis = x.randomVersion(req, 0), probeTimeout
	for t := range im.Topics() {
		moves := kmsg.AlterPartitionAssignmentsRequestTopic{Topic: t.Name}
		for _, p := range t.Partitions {
			if target := plan(without(p.Replicas, p.Removing)); target != nil {
				moves.Partitions = append(moves.Partitions,
					kmsg.AlterPartitionAssignmentsRequestTopicPartition{Partition: p.Index, Replicas: target})
			}
		}
		if len(moves.Partitions) > 0 {
			req.Topics = append(req.Topics, moves)
		}
	}
	if len(req.Topics) > 0 {
		_, _ = x.script.call(x.client, x.randomNode(), req)
	}
}

// targetWithout replaces the broker by another one. A partition that is on all brokers loses a replica.
func (x *scaling) targetWithout(replicas []int32) []int32 {
	at := slices.Index(replicas, x.id)
	if at < 0 {
		return nil
	}
	spare := without(randomNodeIDs(x.w.Rand, len(x.nodes), len(x.nodes)), replicas)
	return slices.Replace(replicas, at, at+1, spare[:min(len(spare), 1)]...)
}

// targetWith moves a replica of every second partition to the broker.
func (x *scaling) targetWith(replicas []int32) []int32 {
	if slices.Contains(replicas, x.id) || x.oneIn(2) {
		return nil
	}
	replicas[x.w.Rand.IntN(len(replicas))] = x.id
	return replicas
}
