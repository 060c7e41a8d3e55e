package campaign

import (
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"odradek/faults"
	"odradek/sim/world"
)

// acknowledgements are the events after which a node fails, each with a chance of one in oneIn. Most runs lack most of
// the rare ones. lag is the replication that the acknowledgement must have waited for.
var acknowledgements = []struct {
	trigger, names string
	lag            faults.Kind
	oneIn          int
	isEarly        bool // they are sent mostly when the clients start
}{
	{world.AckTrigger, "Produce", faults.Lag, 3, false},
	{world.AckTrigger, "Fetch ListOffsets", faults.Lag, 12, false},
	{world.AckTrigger, "DeleteRecords OffsetCommit TxnOffsetCommit EndTxn", faults.Lag, 4, false},
	{world.AckTrigger, "AddPartitionsToTxn AddOffsetsToTxn WriteTxnMarkers DeleteGroups OffsetDelete",
		faults.Lag, 6, false},
	{world.AckTrigger, "OffsetFetch Heartbeat LeaveGroup", faults.Lag, 12, false},
	{world.AckTrigger, "InitProducerID JoinGroup SyncGroup ConsumerGroupHeartbeat", faults.Lag, 8, true},
	{world.AckTrigger, "CreateTopics DeleteTopics CreatePartitions AlterPartitionAssignments ElectLeaders",
		faults.LagMetadata, 12, false},
	{world.AckTrigger, "AlterConfigs IncrementalAlterConfigs CreateACLs DeleteACLs AlterClientQuotas",
		faults.LagMetadata, 8, false},
	{world.AckTrigger, "AlterUserSCRAMCredentials UpdateFeatures UnregisterBroker AddRaftVoter RemoveRaftVoter",
		faults.LagMetadata, 6, false},
	{world.AckTrigger, "AlterPartition BrokerRegistration AssignReplicasToDirs ReplicaLost",
		faults.LagMetadata, 8, false},
	{world.AckTrigger, "BrokerHeartbeat MetadataPull", faults.LagMetadata, 16, false},
	{world.AckTrigger, "AllocateProducerIDs", faults.LagMetadata, 8, true},
	{world.SendTrigger, world.ReplicaFetch, faults.Lag, 12, false},
	{world.SendTrigger, world.RaftAppended + " " + world.RaftVote, faults.LagMetadata, 8, false},
}

// drawAckFaults draws faults that follow an acknowledgement at once. Replication or the disk is slow from the
// arrival of the request on, so that an acknowledgement that did not wait for them is far ahead.
func drawAckFaults(rng *rand.Rand, k Params) (plan faults.Plan) {
	if k.Campaign == BitRot { // the intact replica must stay in the ISR
		return nil
	}
	for _, x := range acknowledgements {
		for _, name := range strings.Fields(x.names) {
			if rng.IntN(x.oneIn) > 0 || !k.mayHaveRequest(name) {
				continue
			}
			at := world.RandomBelow(rng, k.Workload.Length*3/4)
			if x.isEarly && rng.IntN(2) == 0 {
				at = 0
			}
			delay := k.drawDelay(rng, x.lag)
			failure := k.drawFailure(rng, x.lag == faults.Lag && x.trigger == world.AckTrigger)
			delay.Trigger, failure.Trigger = world.RequestTrigger+name, x.trigger+name
			if x.trigger == world.SendTrigger {
				delay.Trigger = failure.Trigger // and the failure follows the next one
			}
			plan = append(plan, delay.Later(at), failure.Later(at))
		}
	}
	return plan
}

// mayHaveRequest reports false for requests between nodes in a run with one node. This only keeps plans short.
func (k Params) mayHaveRequest(name string) bool {
	betweenNodes := []string{
		"AlterPartition", "BrokerRegistration", "BrokerHeartbeat", "AssignReplicasToDirs", "AllocateProducerIDs",
		"MetadataPull", "UnregisterBroker",
	}
	isBetweenNodes := strings.Contains(name, "Raft") || strings.HasPrefix(name, "Replica") ||
		slices.Contains(betweenNodes, name)
	return k.Cluster.Brokers > 1 || !isBetweenNodes
}

// drawDelay draws a fault that lets one follower or all lag, or makes a disk slow.
func (k Params) drawDelay(rng *rand.Rand, lag faults.Kind) faults.Fault {
	f := faults.Fault{
		Kind:  lag,
		On:    faults.AllNodes,
		Until: 300 * time.Millisecond,
		Delay: 10*time.Millisecond + world.RandomBelow(rng, 30*time.Millisecond),
	}
	switch {
	case k.Cluster.Brokers == 1 || rng.IntN(6) == 0:
		f.Kind, f.On, f.Delay = faults.DiskSlow, k.drawVictim(rng), f.Delay/8
	case k.Losses.HealthyNode > 0:
		f.On = k.drawVictim(rng)
	case rng.IntN(2) == 0 && lag == faults.Lag:
		f.On = rng.IntN(k.Cluster.Brokers)
	case rng.IntN(4) == 0 && lag == faults.LagMetadata:
		f.On = world.OneOf(rng, k.Cluster.Voters()...)
	}
	return f
}

// drawFailure draws what happens to a node after its acknowledgement. isLeader means that it leads the partition
// whose records it has acknowledged.
func (k Params) drawFailure(rng *rand.Rand, isLeader bool) faults.Fault {
	f := faults.Fault{
		Kind:  faults.PowerCut,
		On:    k.drawVictim(rng),
		Delay: time.Millisecond + world.RandomBelow(rng, 200*time.Millisecond),
	}
	switch choice := rng.IntN(8); {
	case k.Cluster.Brokers == 1 || k.Losses.HealthyNode > 0:
	case choice == 0:
		f.On = faults.AllNodes
	case isLeader && choice < 3 && k.Campaign == LoseDisks:
		f.Kind = faults.WipeLogs
	case isLeader && choice > 3:
		f.Kind, f.Delay = faults.Fence, f.Delay/2
	}
	return f
}

// drawVictim returns faults.AnyNode, or a broker that is not the healthy one.
func (k Params) drawVictim(rng *rand.Rand) int {
	if k.Losses.HealthyNode == 0 {
		return faults.AnyNode
	}
	return (k.Losses.HealthyNode + rng.IntN(k.Cluster.Brokers-1)) % k.Cluster.Brokers
}
