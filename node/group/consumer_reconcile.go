package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
)

// reconcile moves the member's current assignment one step towards its target (Kafka's
// CurrentAssignmentBuilder). changed reports that its subscription changed. owned are the
// partitions that it reports; nil: unchanged.
func (u *memberUpdate) reconcile(target memberTarget, changed bool, owned []topicIDPartition) *responseError {
	if !changed && u.after.isReconciledTo(target.epoch) {
		return nil
	}
	r := reconciliation{g: u.g, member: u.after, memberTarget: target, reported: owned}
	next, err := r.next(changed)
	if err != nil {
		return err
	}
	if !next.equal(u.after.current) {
		u.records = append(u.records, next.record(u.g.id, u.after.id))
		u.after.current, u.assignmentChanged = next, true
	}
	return nil
}

// reconciliation computes the next current assignment of one member.
type reconciliation struct {
	g      *consumerGroup
	member *consumerMember
	memberTarget
	reported []topicIDPartition
}

// next returns the member's next current assignment. It stays the same while the member has
// its target, or has not revoked all partitions yet. changed says that its subscription has
// changed: then it has to revoke the partitions of topics that it no longer subscribes to.
func (r *reconciliation) next(changed bool) (currentAssignment, *responseError) {
	next := r.member.current
	switch {
	case next.state == reconciled && next.epoch == r.epoch,
		next.state == unrevokedPartitions && r.ownsAny(next.revoking):
		if changed {
			return r.revokeUnsubscribed(), nil
		}
		return next, nil
	case next.state == reconciled, next.state == unrevokedPartitions, next.state == unreleasedPartitions:
		return r.advance(), nil
	case r.reported == nil || len(r.reported) > 0:
		return next, errorf(kerr.FencedMemberEpoch,
			"the state of the member is unknown: it must revoke all partitions and join again")
	}
	return r.advance(), nil
}

// ownsAny reports whether the member still owns one of the partitions that it has to
// revoke. A member that reports nothing still owns them all.
func (r *reconciliation) ownsAny(revoking assignedPartitions) bool {
	return (len(revoking) > 0 && r.reported == nil) || slices.ContainsFunc(r.reported, revoking.contains)
}

// isSubscribed reports whether the member subscribes to the topic of a partition.
func (r *reconciliation) isSubscribed(p topicIDPartition) bool {
	return r.g.subscriptions.isSubscribed(r.member, p.topicID)
}

// revokeUnsubscribed revokes the partitions of topics to which the member is no longer
// subscribed. Its epoch stays the same.
func (r *reconciliation) revokeUnsubscribed() currentAssignment {
	next := r.member.current
	kept, revoked := next.assigned.split(r.isSubscribed)
	if len(revoked) == 0 {
		return next
	}
	next.previousEpoch, next.assigned = next.epoch, kept
	if revoking := next.revoking.union(revoked); r.ownsAny(revoking) {
		next.state, next.revoking = unrevokedPartitions, revoking
	}
	return next
}

// advance computes the next step towards the target. First the member revokes, in its
// present epoch, the partitions that are not in the target. Then it gets the target's epoch
// and those partitions that no other member owns.
func (r *reconciliation) advance() currentAssignment {
	wanted := slices.DeleteFunc(partitionsOf(r.assignment), func(p topicIDPartition) bool { return !r.isSubscribed(p) })
	target := assignedInEpoch(wanted, r.epoch)
	kept, revoked := r.member.current.assigned.split(target.contains)
	if r.ownsAny(revoked) {
		return currentAssignment{r.member.current.epoch, r.member.current.epoch, unrevokedPartitions, kept, revoked}
	}
	_, missing := target.split(kept.contains)
	free, taken := missing.split(r.isFree)
	next := currentAssignment{epoch: r.epoch, previousEpoch: r.member.current.epoch, assigned: kept.union(free)}
	if len(taken) > 0 {
		next.state = unreleasedPartitions
	}
	return next
}

// isFree reports whether no other member owns the partition.
func (r *reconciliation) isFree(p topicIDPartition) bool {
	owner, owned := r.g.owners[p]
	return !owned || owner == r.member.id
}
