package scaling

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/node/meta"
	"odradek/sim/exemption"
	"odradek/sim/workload/kafka"
)

func (x *scaling) isVoter() bool { return x.Conditions.Cluster.Controllers == 0 }

// mayRemove reports whether the broker is removed after its drain. The guarantees for a lost metadata log rest on all
// other voters, and a recovery of the quorum needs all nodes.
func (x *scaling) mayRemove() bool {
	c := x.Conditions
	keepsVotes := c.KeepsStorage() ||
		(c.Cluster.SeparateMetadataDir && !slices.ContainsFunc(x.Plan, faults.Fault.DamagesQuorum))
	return !x.Exempts(exemption.QuorumSurvivors, c.LosesQuorum) &&
		!x.Exempts(exemption.QuorumMajority, !keepsVotes && x.isVoter())
}

// remove ends the membership of the drained broker, and replaces its disk. One of two voters cannot be stopped first.
func (x *scaling) remove() {
	if len(x.Nodes) == 2 || x.OneIn(2) {
		x.removeVote()
	}
	x.node.Hold()
	x.node.Stop()
	x.await("the end of its process", func(*meta.Image) bool { return x.node.Down() })
	x.removeVote()
	x.node.WasRemoved = true
	x.unregister()
	x.node.Wipe()
	if x.hasLateRequests && !x.Conditions.KeepsStorage() { // the guarantees for lost storage rest on registrations
		x.awaitLateRequests()
	}
}

func (x *scaling) unregister() {
	x.allowed = nil // the last process may register once more, with a request that is in flight
	removedEpoch := int64(-1)
	x.await("the end of its registration", func(im *meta.Image) bool {
		b := im.Broker(x.id)
		if b == nil {
			return true
		}
		epoch := b.Epoch
		if epoch == removedEpoch {
			x.ReportError("scaling: broker %d was unregistered, and has its old epoch %d", x.id, epoch)
			return true
		}
		if x.change(x.RandomNode(), &kmsg.UnregisterBrokerRequest{BrokerID: x.id}) {
			removedEpoch = epoch
		}
		return false
	})
}

// awaitQuorum calls attempt with the state of the quorum until it reports success. It does nothing for a broker that
// is no controller.
func (x *scaling) awaitQuorum(goal string, attempt func(kafka.QuorumState) bool) {
	if !x.isVoter() {
		return
	}
	req := kafka.DescribeQuorumRequest
	req.Version = 2
	x.await(goal, func(*meta.Image) bool {
		resp, err := x.script.Call(x.client, x.RandomNode(), &req)
		if err != nil || len(kafka.ErrorCodes(resp)) > 0 {
			return false
		}
		return attempt(resp.(*kmsg.DescribeQuorumResponse).Topics[0].Partitions[0])
	})
}

// directoryIn returns the metadata directory with which a list has the node.
func (x *scaling) directoryIn(list []kafka.VoterState) (id [16]byte, isListed bool) {
	for _, v := range list {
		if v.ReplicaID == x.id {
			return v.ReplicaDirectoryID, true
		}
	}
	return id, false
}

// removeVote removes the voter, and waits until another one leads.
func (x *scaling) removeVote() {
	x.awaitQuorum("the removal of its vote", func(q kafka.QuorumState) bool {
		dir, hasVote := x.directoryIn(q.CurrentVoters)
		if hasVote {
			x.change(x.RandomNode(), &kmsg.RemoveRaftVoterRequest{VoterID: x.id, VoterDirectoryID: dir})
		}
		return !hasVote && q.LeaderID != x.id
	})
}

func (x *scaling) addVote() {
	x.awaitQuorum("its vote", func(q kafka.QuorumState) bool {
		_, hasVote := x.directoryIn(q.CurrentVoters)
		if dir, isObserver := x.directoryIn(q.Observers); isObserver && !hasVote && x.node.Up() {
			x.change(x.RandomNode(), kafka.AddVoterRequest(x.node, dir))
		}
		return hasVote
	})
}
