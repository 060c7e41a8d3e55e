package checker

// This file contains the methods with which a member of a group records its operations. A consumer
// uses them in this order:
//
//	InvokeAssign      OKAssign       JoinGroup and SyncGroup, or ConsumerGroupHeartbeats: it owns t-0, t-1
//	InvokeOffsetFetch OKOffsetFetch  OffsetFetch, one for each partition: where to start
//	InvokeFetch       OKFetch        with Membership, and Seek for the first fetch: records it processes
//	InvokeHeartbeat   OK             any number of them: an accepted one shows that it is a member
//	InvokeOffsetCommit OK            OffsetCommit, one for each partition
//	Revoked                          it gives partitions up, before it tells the group so; or all of
//	                                 them, when it learns that it has been removed
//	InvokeLeave       OK             it leaves for good
//
// Record a refusal (ILLEGAL_GENERATION, UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID, STALE_MEMBER_EPOCH,
// REBALANCE_IN_PROGRESS, ...) with Fail. Record a commit with Indeterminate if it had no response, or one that
// leaves the outcome open: REQUEST_TIMED_OUT, or NOT_COORDINATOR, which a client also gets if the
// coordinator is deposed while the request waits. A commit is Fail only if no attempt can have had an
// effect.
//
// The annotation GroupsCaughtUp says that from then on the members have all partitions, have read them to the
// end, and have committed that.

// InvokeOffsetCommit records the start of an OffsetCommit for one partition. OK records its
// success.
func (h *History) InvokeOffsetCommit(process int32, at int64, tp TP, c Commit) ID {
	r := h.addInvocation(OffsetCommitOp, process, at, tp)
	r.membership = h.memberships.intern(c.Membership)
	r.offset = c.Offset
	r.aux2 = c.Node
	r.metadata = h.texts.intern(c.Metadata)
	return h.lastID()
}

// InvokeOffsetFetch records the start of an OffsetFetch for one partition, sent to the
// coordinator node. Of by, only the group matters to the check.
func (h *History) InvokeOffsetFetch(process int32, at int64, tp TP, by Membership, node int64) ID {
	r := h.addMemberInvocation(OffsetFetchOp, process, at, tp, by, node)
	r.offset = Unknown
	return h.lastID()
}

// OKOffsetFetch records the response to an OffsetFetch. The offset is Unknown if none is
// committed.
func (h *History) OKOffsetFetch(id ID, at int64, offset int64, metadata string) {
	r := h.complete(id, at, OK)
	r.offset, r.metadata = offset, h.texts.intern(metadata)
}

// InvokeOffsetDelete records the start of the deletion of a committed offset, by OffsetDelete or
// DeleteGroups (one operation for each partition). OK records its success.
func (h *History) InvokeOffsetDelete(process int32, at int64, tp TP, group string) ID {
	r := h.addInvocation(OffsetDeleteOp, process, at, tp)
	r.membership = h.memberships.intern(Membership{Group: group, Generation: int32(Unknown)})
	return h.lastID()
}

// InvokeAssign records the start of the exchange that gives a member its next assignment: the
// first request (a JoinGroup, or a heartbeat of KIP-848) that it sends after the last one that
// was answered, including all retries. MemberID may still be empty, and Generation is the old
// one.
func (h *History) InvokeAssign(process int32, at int64, by Membership, node int64) ID {
	h.addMemberInvocation(AssignOp, process, at, TP{"", -1}, by, node)
	return h.lastID()
}

// OKAssign records the complete new assignment: the member owns these partitions and no others.
// In the classic protocol it is the response to SyncGroup.
func (h *History) OKAssign(id ID, at int64, a Assignment) {
	r := h.complete(id, at, OK)
	by := h.memberships.values[r.membership]
	by.MemberID, by.Generation = a.MemberID, a.Generation
	r.membership = h.memberships.intern(by)
	h.setOwned(r, a.Owned)
}

// InvokeHeartbeat records the start of a heartbeat. OK records that the response had no error
// and no new assignment.
func (h *History) InvokeHeartbeat(process int32, at int64, by Membership, node int64) ID {
	h.addMemberInvocation(HeartbeatOp, process, at, TP{"", -1}, by, node)
	return h.lastID()
}

// InvokeLeave records the start of leaving the group for good. From then on the member owns
// nothing. OK records its success. (A static member that will return, with epoch -2, records
// only Revoked.)
func (h *History) InvokeLeave(process int32, at int64, by Membership, node int64) ID {
	h.addMemberInvocation(LeaveOp, process, at, TP{"", -1}, by, node)
	return h.lastID()
}

// Revoked records that a member has stopped processing partitions, because it was asked to
// revoke them or rejoins eagerly. Without partitions it means all of them, because the member
// was removed from the group (fenced, or unknown).
func (h *History) Revoked(process int32, at int64, by Membership, owned ...TP) ID {
	r := h.addMemberInvocation(RevokeOp, process, at, TP{"", -1}, by, 0)
	r.outcome = OK
	h.setOwned(r, owned)
	return h.lastID()
}

func (h *History) addMemberInvocation(kind Kind, process int32, at int64, tp TP, by Membership, node int64) *row {
	r := h.addInvocation(kind, process, at, tp)
	r.membership, r.aux2 = h.memberships.intern(by), node
	return r
}

func (h *History) setOwned(r *row, owned []TP) {
	r.first, r.count = len(h.owned), int32(len(owned))
	for _, tp := range owned {
		h.owned = append(h.owned, h.tps.intern(tp))
	}
}
