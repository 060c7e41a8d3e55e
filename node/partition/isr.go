package partition

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/probe"
)

// isrChange is a proposed change of the ISR that is not decided yet. There is at most one:
//
//	proposeISR -> sent -> refused  -> dropped, if no earlier attempt can still be carried out
//	               ^ |        \----> else the current ISR is proposed: the new partition epoch
//	               | |               makes earlier attempts invalid
//	               | +--> accepted -> takes effect when the metadata is replayed
//	          Tick +-+    no response, or from a controller that is not active
type isrChange struct {
	proposal  Proposal
	joining   int32 // replica that it would add to the ISR; -1: none
	inFlight  bool  // an attempt has no response yet, or was accepted
	uncertain bool  // an earlier attempt may still be carried out
}

// isJoining reports whether the change would add a replica to the ISR.
func (c *isrChange) isJoining(id int32) bool { return c != nil && c.joining == id }

// clearDecided drops the pending change if the partition epoch has moved: it is in the metadata, or
// can no longer be accepted.
func (l *Leader) clearDecided(old, s *State) {
	if s.PartitionEpoch > old.PartitionEpoch {
		l.pending = nil
	}
}

// isEligible reports whether the broker of a follower may be in the ISR (KIP-841, KIP-903).
func (l *Leader) isEligible(f *progress) bool {
	epoch, active := l.local.state.BrokerStatus(f.id)
	return active && epoch == f.brokerEpoch
}

// distanceToISR returns how many records a follower has to fetch and to delete before it may join the ISR. It must
// reach the high watermark and the start of this leader epoch. It must also have deleted what the leader has deleted:
// as a leader it would bring these records back.
func (l *Leader) distanceToISR(f *progress) (missing, undeleted int64) {
	missing = max(l.local.highWatermark, l.epochStart) - f.durableEnd
	undeleted = l.local.log.Start() - f.logStart
	return max(missing, 0), max(undeleted, 0)
}

// expandISR proposes to add a follower to the ISR if nothing keeps it out.
func (l *Leader) expandISR(f *progress) {
	if l.pending != nil || slices.Contains(l.local.state.ISR, f.id) {
		return
	}
	missing, undeleted := l.distanceToISR(f)
	if missing == 0 && undeleted == 0 && l.isEligible(f) {
		l.proposeISR(append(slices.Clone(l.local.state.ISR), f.id), f.id)
	}
}

// shrinkISR proposes to remove the followers that have not been caught up for longer than
// replica.lag.time.max.ms.
func (l *Leader) shrinkISR(now env.Time) {
	stay := slices.DeleteFunc(slices.Clone(l.local.state.ISR), func(id int32) bool {
		f := l.follower(id)
		return f != nil && !f.inSync(now.Mono, l.local.log.Written(), l.maxLag)
	})
	if len(stay) < len(l.local.state.ISR) {
		l.proposeISR(stay, -1)
	}
}

// proposeISR proposes an ISR. joining is the replica that it adds, or -1.
func (l *Leader) proposeISR(isr []int32, joining int32) {
	s := &l.local.state
	proposal := Proposal{LeaderEpoch: s.LeaderEpoch, PartitionEpoch: s.PartitionEpoch, ISR: l.members(isr)}
	l.assertProposal(proposal.IDs())
	l.local.observer.Proposes(joining)
	probe.When(len(isr) < s.MinISR && joining < 0, "partition: a leader shrinks its ISR below min.insync.replicas")
	l.pending = &isrChange{proposal: proposal, joining: joining}
	l.sendProposal(l.pending)
}

// members returns the replicas with their broker epochs.
func (l *Leader) members(isr []int32) []Member {
	all := make([]Member, len(isr))
	for i, id := range isr {
		all[i] = Member{ID: id, Epoch: l.brokerEpoch(id)}
	}
	return all
}

// brokerEpoch returns the broker epoch of a replica's last fetch, or that of the metadata.
func (l *Leader) brokerEpoch(id int32) int64 {
	if f := l.follower(id); f != nil && f.brokerEpoch >= 0 {
		return f.brokerEpoch
	}
	epoch, _ := l.local.state.BrokerStatus(id)
	return epoch
}

// sendProposal sends a change to the controller, unless an attempt is in flight.
func (l *Leader) sendProposal(c *isrChange) {
	if c.inFlight {
		return
	}
	c.inFlight = true
	l.lastAttempt++
	c.proposal.Attempt = l.lastAttempt
	l.local.owner.AlterPartition(c.proposal)
}

// HandleProposalResponse handles the controller's response to a proposal. err is nil, one of
// Kafka's errors, or any other error if there was no response.
//
// A success changes nothing yet: the ISR comes with the metadata. Unless it is certain that the
// change was refused, the replica stays in the maximal ISR, and the next Tick sends the proposal
// again.
func (l *Leader) HandleProposalResponse(now env.Time, a Proposal, err error) {
	c := l.pending
	if c == nil || c.proposal.Attempt != a.Attempt {
		return
	}
	l.local.observer.HandlesResponse(err)
	switch {
	case err == nil, err == kerr.NewLeaderElected: // accepted; with the latter another replica leads now
	case !isRefusal(err):
		probe.When(c.joining >= 0, "partition: the result of a join is not known")
		c.inFlight, c.uncertain = false, true
	case c.uncertain:
		probe.When(c.joining >= 0, "partition: a join is refused while an earlier attempt may be carried out")
		c.inFlight, c.proposal.ISR = false, l.members(l.local.state.ISR)
	default:
		l.pending = nil
	}
	l.updateHighWatermark(now)
}

// isRefusal reports whether an error means that this attempt changes nothing, now or later.
func isRefusal(err error) bool {
	switch err {
	case kerr.FencedLeaderEpoch, kerr.InvalidUpdateVersion, kerr.IneligibleReplica, kerr.NotLeaderForPartition,
		kerr.UnknownTopicOrPartition, kerr.UnknownTopicID, kerr.InvalidRequest, kerr.OperationNotAttempted,
		kerr.StaleBrokerEpoch:
		return true
	}
	return false
}

// isUnderMinISR reports whether the committed ISR is smaller than min.insync.replicas.
func (l *Leader) isUnderMinISR() bool {
	return len(l.local.state.ISR) < l.local.state.MinISR
}
