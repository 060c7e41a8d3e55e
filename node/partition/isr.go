package partition

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/mutant"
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
func (l *leaderState) clearDecided(old, s *State) {
	// A13 (KAFKA-12686): any update of the metadata clears what is in flight.
	if s.PartitionEpoch > old.PartitionEpoch || mutant.On("A13") {
		l.pending = nil
	}
}

// isEligible reports whether the broker of a follower may be in the ISR (KIP-841, KIP-903).
func (p *Partition) isEligible(f *follower) bool {
	epoch, active := p.state.BrokerStatus(f.id)
	// A11 (KAFKA-13916): a fenced broker is admitted.
	return (active || mutant.On("A11")) && (epoch == f.brokerEpoch || mutant.On("A10"))
}

// expandISR proposes to add a follower to the ISR if it has reached the high watermark and the
// start of this leader epoch. It must also have deleted what the leader has deleted: as a leader it
// would bring these records back.
func (p *Partition) expandISR(f *follower) {
	if p.leading.pending != nil || slices.Contains(p.state.ISR, f.id) {
		return
	}
	begins := f.logStart >= p.log.Start() || mutant.On("B33")
	if begins && f.durableEnd >= p.highWatermark && f.durableEnd >= p.leading.epochStart && p.isEligible(f) {
		p.proposeISR(append(slices.Clone(p.state.ISR), f.id), f.id)
	}
}

// shrinkISR proposes to remove the followers that have not been caught up for longer than
// replica.lag.time.max.ms.
func (p *Partition) shrinkISR(now env.Time) {
	stay := slices.DeleteFunc(slices.Clone(p.state.ISR), func(id int32) bool {
		f := p.leading.follower(id)
		return f != nil && !f.inSync(now.Mono, p.log.Written(), p.maxLag)
	})
	if len(stay) < len(p.state.ISR) {
		p.proposeISR(stay, -1)
	}
}

// proposeISR proposes an ISR. joining is the replica that it adds, or -1.
func (p *Partition) proposeISR(isr []int32, joining int32) {
	c := &isrChange{joining: joining, proposal: Proposal{LeaderEpoch: p.state.LeaderEpoch, PartitionEpoch: p.state.PartitionEpoch, ISR: p.members(isr)}}
	p.assertProposal(c.proposal.IDs())
	p.leading.pending = c
	p.sendProposal(c)
}

// members returns the replicas with their broker epochs.
func (p *Partition) members(isr []int32) []Member {
	all := make([]Member, len(isr))
	for i, id := range isr {
		all[i] = Member{ID: id, Epoch: -1}
		if !mutant.On("A10") { // KAFKA-14617: AlterPartition without broker epochs
			all[i].Epoch = p.brokerEpoch(id)
		}
	}
	return all
}

// brokerEpoch returns the broker epoch of a replica's last fetch, or that of the metadata.
func (p *Partition) brokerEpoch(id int32) int64 {
	if f := p.leading.follower(id); f != nil && f.brokerEpoch >= 0 {
		return f.brokerEpoch
	}
	epoch, _ := p.state.BrokerStatus(id)
	return epoch
}

// sendProposal sends a change to the controller, unless an attempt is in flight.
func (p *Partition) sendProposal(c *isrChange) {
	if c.inFlight {
		return
	}
	c.inFlight = true
	p.lastAttempt++
	c.proposal.Attempt = p.lastAttempt
	p.owner.AlterPartition(c.proposal)
}

// HandleProposalResponse handles the controller's response to a proposal. err is nil, one of
// Kafka's errors, or any other error if there was no response.
//
// A success changes nothing yet: the ISR comes with the metadata. Unless it is certain that the
// change was refused, the replica stays in the maximal ISR, and the next Tick sends the proposal
// again.
func (p *Partition) HandleProposalResponse(now env.Time, a Proposal, err error) {
	c := p.leading.pending
	if c == nil || c.proposal.Attempt != a.Attempt {
		return
	}
	switch {
	case err == nil, err == kerr.NewLeaderElected: // accepted; NEW_LEADER_ELECTED: and this replica does not lead any more
		p.applyResponseEarly(c)
	case !isRefusal(err) && !mutant.On("A30"): // KIP-497: a missing response counts as a refusal
		c.inFlight, c.uncertain = false, true
	case c.uncertain:
		c.inFlight, c.proposal.ISR = false, p.members(p.state.ISR)
	default:
		p.leading.pending = nil
	}
	p.updateHighWatermark(now)
}

// applyResponseEarly is mutant A31 (KAFKA-16540): the leader takes the ISR from the response,
// before the metadata is replayed.
func (p *Partition) applyResponseEarly(c *isrChange) {
	if mutant.On("A31") {
		p.state.ISR, p.leading.pending = c.proposal.IDs(), nil
	}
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

// canCommit reports whether enough replicas are in sync for the high watermark to move (KIP-966).
func (p *Partition) canCommit() bool { return !p.isUnderMinISR() || mutant.On("A8") } // A8: it moves with fewer
