package campaign

import (
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"odradek/faults"
	"odradek/sim/world"
)

// Operations that are stalled, as triggers.
const (
	logOperations = "write:log sync:log sync:log read:log read:log open:log truncate:log remove:log yield " +
		"write:odradek-journal sync:odradek-journal rename:leader-epoch-checkpoint rename:snapshot sync:recovery-point"
	topicOperations = "mkdir:directory list:directory syncdir:directory open:log open:log write:log sync:log " +
		"close:log open:metadata sync:metadata open:recovery-point rename:leader-epoch-checkpoint"
	coordinatorOperations = "read:coordinator-log read:coordinator-log read:coordinator-log write:coordinator-log " +
		"sync:coordinator-log"
	cleanerOperations = "open:cleaned write:cleaned sync:cleaned rename:cleaned rename:swap " +
		"rename:cleaner-checkpoint"
	replicaRequests = "ack:ReplicaFetch ack:ReplicaFetch send:ReplicaFetch send:AlterPartition " +
		"ack:AlterPartition ack:MetadataPull send:AssignReplicasToDirs ack:AllocateProducerIDs"
	transactionRequests = "send:WriteTxnMarkers ack:WriteTxnMarkers send:AddPartitionsToTxn " +
		"ack:AddPartitionsToTxn marker"
	quorumOperations = "write:metadata-log sync:metadata-log sync:quorum-state rename:checkpoint sync:checkpoint " +
		"send:RaftAppend send:RaftAppended send:RaftVote send:RaftSnapshot ack:MetadataPull send:AlterPartition " +
		"ack:BrokerHeartbeat ack:BrokerRegistration ack:AllocateProducerIDs"
)

// messageTypes is about the number of types of messages that the machines of a node exchange in a run.
const messageTypes = 14

// drawStalls draws operations that are stalled while leaders, a topic or the controller change.
func drawStalls(rng *rand.Rand, k Params) (plan faults.Plan) {
	mayFence := k.Campaign.AllowsMoreFaults() && k.Losses.HealthyNode == 0
	add := func(change faults.Change, triggers string) faults.Fault {
		f := faults.Fault{
			Kind:    faults.Stall,
			On:      k.drawVictim(rng),
			Change:  change,
			Trigger: world.OneOf(rng, strings.Fields(triggers)...),
		}
		f.Until = 20*time.Millisecond + world.RandomBelow(rng, time.Second>>rng.IntN(4))
		switch {
		case change != faults.ChangeTopic && !mayFence:
			f.Change = faults.NoChange
		case change == faults.ChangeController:
			f.Until += 1500 * time.Millisecond // an election takes place
		}
		f = f.Later(world.RandomBelow(rng, k.Workload.Length*3/4))
		plan = append(plan, f)
		return f
	}
	message := func() string { return world.MessageTrigger + strconv.Itoa(1+rng.IntN(messageTypes)) }
	hasPeers := k.Cluster.Brokers > 1
	add(faults.ChangeLeaders, world.OneOf(rng, logOperations, logOperations, drawDiskOperation(rng)))
	add(faults.ChangeLeaders, message())
	if hasPeers {
		add(faults.ChangeLeaders, replicaRequests)
	}
	if hasPeers && rng.IntN(4) == 0 {
		add(faults.ChangeController, quorumOperations)
	}
	add(faults.ChangeLeaders, transactionRequests)
	at := add(faults.ChangeLeaders, coordinatorOperations).At
	if mayFence { // so that coordinators load their logs
		plan = append(plan, faults.Fault{
			Kind:    faults.Fence,
			On:      faults.AnyNode,
			At:      at,
			Trigger: "write:coordinator-log",
			Delay:   10 * time.Millisecond,
		})
	}
	if len(k.Workload.Compaction.Writers) > 0 {
		add(faults.ChangeLeaders, cleanerOperations)
	}
	if k.Workload.Admin.ChangeTopicsEvery > 0 {
		add(faults.ChangeTopic, topicOperations)
		add(faults.ChangeTopic, world.OneOf(rng, topicOperations, message()))
	}
	return plan
}

// drawDeposedController cuts the active controller off while it writes an entry, in a quarter of the runs in which the
// others can elect a successor. It is the first node that writes, and must truncate the entry when it is back.
func drawDeposedController(rng *rand.Rand, k Params) faults.Plan {
	if len(k.Cluster.Voters()) < 3 || rng.IntN(4) > 0 {
		return nil
	}
	f := faults.Fault{
		Kind: faults.Stall, On: faults.AnyNode, Change: faults.ChangeController, Trigger: "write:metadata-log",
		Until: 3 * time.Second,
	}
	return faults.Plan{f.Later(world.RandomBelow(rng, k.Workload.Length/3))}
}
