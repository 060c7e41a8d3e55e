package replication

import (
	"fmt"
	"slices"
)

// Partition is the state of the model for one partition.
type Partition struct {
	// IsUnsafe means that the partition lacks a premise of the guarantees, so that committed records may be lost.
	IsUnsafe bool

	report   func(Violation)
	current  *version
	versions map[int32]*version // by partition epoch
	epochs   map[int32]*epoch   // by leader epoch, once the leader has taken a step
	brokers  map[int32]*broker
}

// NewPartition returns a partition without metadata. It calls report for each violation, and carries out the step
// all the same.
func NewPartition(report func(Violation)) *Partition {
	return &Partition{
		report: report, versions: map[int32]*version{}, epochs: map[int32]*epoch{}, brokers: map[int32]*broker{},
	}
}

func (p *Partition) violate(rule Rule, format string, args ...any) {
	p.report(Violation{rule, fmt.Sprintf(format, args...)})
}

// State is the metadata of a partition.
type State struct {
	PartitionEpoch     int32
	LeaderEpoch        int32
	Leader             int32 // -1: none
	Replicas, ISR, ELR []int32
	MinISR             int // min.insync.replicas, which may exceed the number of replicas
}

func (s *State) String() string {
	return fmt.Sprintf("[leader %d, leader epoch %d, partition epoch %d, replicas %v, ISR %v, ELR %v, minimum %d]",
		s.Leader, s.LeaderEpoch, s.PartitionEpoch, s.Replicas, s.ISR, s.ELR, s.MinISR)
}

func (s *State) isMember(id int32) bool {
	return slices.Contains(s.ISR, id) || slices.Contains(s.ELR, id)
}

// isLarge reports whether this number of replicas may commit records.
func (s *State) isLarge(replicas int) bool { return replicas >= min(s.MinISR, len(s.Replicas)) }

// version is a partition epoch.
type version struct {
	State
	isEnough      bool       // the ISR is large, or was under an earlier setting
	leaderProcess int64      // broker epoch of the leader
	requests      []*request // in the order in which the leader made them
}

// request is a leader's request to add a follower to the ISR.
type request struct {
	follower    int32
	brokerEpoch int64 // of the fetch on which it rests
	hasTimedOut bool
	isDropped   bool
	isGranted   bool
}

// Decision is the metadata after a batch of records of the controller.
type Decision struct {
	State
	IsUnclean   bool                 // the last election was unclean
	HasELR      bool                 // the feature is enabled
	BrokerEpoch func(id int32) int64 // returns the present registration of a broker, or -1
	// MayHaveLost reports whether the decision may follow from a loss of storage that the broker has not reported.
	MayHaveLost func(id int32) bool
}

// Assume sets the metadata without a check: those of a new partition, or of a cluster that an operator has recovered.
func (p *Partition) Assume(d Decision) {
	if p.current != nil && d.PartitionEpoch == p.current.PartitionEpoch {
		p.current.isEnough = p.current.isEnough || d.isLarge(len(d.ISR))
		p.current.MinISR, p.current.leaderProcess = d.MinISR, d.BrokerEpoch(d.Leader)
		return
	}
	p.IsUnsafe = p.IsUnsafe || d.IsUnclean
	p.current = newVersion(d)
	p.versions[d.PartitionEpoch] = p.current
}

// AssumeSkipped adds the metadata of a partition epoch that Assume has skipped. A replica may still apply it.
func (p *Partition) AssumeSkipped(d Decision) {
	if p.versions[d.PartitionEpoch] == nil {
		p.versions[d.PartitionEpoch] = newVersion(d)
	}
}

func newVersion(d Decision) *version {
	return &version{State: d.State, isEnough: d.isLarge(len(d.ISR)), leaderProcess: d.BrokerEpoch(d.Leader)}
}

// Decide is a step of the controller, which may leave the partition as it is.
func (p *Partition) Decide(d Decision) {
	if old := p.current; old != nil {
		p.checkRestart(old, d)
		p.checkELR(old, d)
		if d.PartitionEpoch != old.PartitionEpoch {
			p.checkChange(old, d)
		}
	}
	p.Assume(d)
}

// violateChange reports a decision that breaks a rule.
func (p *Partition) violateChange(rule Rule, d Decision, format string, args ...any) {
	p.violate(rule, "%s: %v after %v", fmt.Sprintf(format, args...), &d.State, &p.current.State)
}

// checkRestart has the guard of register.
func (p *Partition) checkRestart(old *version, d Decision) {
	if d.Leader >= 0 && d.LeaderEpoch == old.LeaderEpoch && d.BrokerEpoch(d.Leader) != old.leaderProcess {
		p.violateChange(restartEndsEpoch, d, "the leader has registered again, and its epoch goes on")
	}
}

// checkELR checks that there is no ELR while records can be committed.
func (p *Partition) checkELR(old *version, d Decision) {
	switch {
	case len(d.ELR) == 0 || !d.isLarge(len(d.ISR)):
	case d.MinISR != old.MinISR:
		p.violateChange(newMinISRClearsELR, d, "the ISR may commit now, and the ELR stays")
	default:
		p.violateChange(noELRBesideLargeISR, d, "the ISR may commit, and there is an ELR")
	}
}

// checkChange has the guards of propose and publish.
func (p *Partition) checkChange(old *version, d Decision) {
	isNewEpoch := d.LeaderEpoch > old.LeaderEpoch
	if d.Leader >= 0 && !slices.Contains(d.ISR, d.Leader) {
		p.violateChange(leaderIsInISR, d, "the leader is outside the ISR")
	}
	for _, id := range old.Replicas {
		if !slices.Contains(d.Replicas, id) && !isNewEpoch {
			p.violateChange(removalEndsEpoch, d, "replica %d is removed within a leader epoch", id)
		}
	}
	if d.IsUnclean && isNewEpoch {
		return
	}
	for _, id := range slices.Concat(d.ISR, d.ELR) {
		isElected := id == d.Leader && slices.Contains(old.ELR, id)
		if !old.isMember(id) || (slices.Contains(d.ISR, id) && !slices.Contains(old.ISR, id) && !isElected) {
			p.admit(old, d, id)
		}
	}
	if d.HasELR && !d.isLarge(len(d.ISR)) && !p.IsUnsafe {
		p.checkLeavers(old, d)
	}
}

// admit lets a replica join at its leader's request.
func (p *Partition) admit(old *version, d Decision, id int32) {
	var x *request
	for _, other := range old.requests {
		if other.follower == id {
			x = other
		}
	}
	switch {
	case !slices.Contains(d.ISR, id) || old.Leader < 0 || !p.broker(id).wasRequested:
		p.violateChange(membersComeFromMembers, d, "replica %d becomes a member without a request", id)
		return
	case x == nil:
		p.violateChange(requestHasPartitionEpoch, d, "replica %d joins by a request of an earlier partition epoch", id)
		return
	case x.isDropped:
		p.violateChange(timeoutIsNoRejection, d, "replica %d joins by a request that the leader has given up", id)
	case x.brokerEpoch != d.BrokerEpoch(id):
		p.violateChange(brokerEpochIsChecked, d, "replica %d joins with broker epoch %d, by a fetch with %d",
			id, d.BrokerEpoch(id), x.brokerEpoch)
	}
	x.isGranted = true
}

// checkLeavers checks the replicas that leave ISR and ELR while the ISR is too small.
func (p *Partition) checkLeavers(old *version, d Decision) {
	remaining, removesMember := 0, false
	for _, id := range slices.Concat(old.ISR, old.ELR) {
		if !slices.Contains(d.Replicas, id) {
			removesMember = true
			continue
		}
		remaining++
		if !d.isMember(id) && !p.broker(id).hasReportedLoss && !d.MayHaveLost(id) {
			p.violateChange(leaversStayEligible, d, "replica %d has kept its storage, but is no member any more", id)
		}
	}
	isCompletion := slices.ContainsFunc(d.Replicas, func(id int32) bool { return !old.isMember(id) && d.isMember(id) })
	if removesMember && !d.isLarge(remaining) && !isCompletion {
		p.violateChange(cancelKeepsMinISR, d, "a member is removed, and only %d remain", remaining)
	}
}
