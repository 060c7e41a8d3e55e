package checker

// classicMember returns a member of group g with the classic protocol. The digit at the end of
// its name is the number of its process.
func classicMember(member string, generation int32) Membership {
	return Membership{Group: "g", MemberID: member, Generation: generation}
}

// consumerMember returns a member with its own epochs (KIP-848).
func consumerMember(member string, generation int32) Membership {
	by := classicMember(member, generation)
	by.PerMember = true
	return by
}

func staticMember(member, instance string, generation int32) Membership {
	by := classicMember(member, generation)
	by.InstanceID = instance
	return by
}

// nonMember is a client that commits offsets of the group without being a member.
var nonMember = Membership{Group: "g", Generation: -1}

func processOfMember(by Membership) int32 {
	if by.MemberID == "" {
		return 9
	}
	return int32(by.MemberID[len(by.MemberID)-1] - '0')
}

func (t testHistory) assign(from, to int64, by Membership, owned ...TP) {
	id := t.InvokeAssign(processOfMember(by), from, by, 1)
	t.OKAssign(id, to, Assignment{by.MemberID, by.Generation, owned})
}

func (t testHistory) commit(from, to int64, by Membership, offset int64, metadata string) ID {
	return t.commitTo(1, from, to, by, offset, metadata)
}

func (t testHistory) commitTo(node, from, to int64, by Membership, offset int64, metadata string) ID {
	id := t.InvokeOffsetCommit(processOfMember(by), from, tp, Commit{by, node, offset, metadata})
	t.OK(id, to)
	return id
}

func (t testHistory) commitIndeterminate(from, to int64, by Membership, offset int64, metadata string) {
	t.Indeterminate(t.InvokeOffsetCommit(processOfMember(by), from, tp, Commit{by, 1, offset, metadata}), to, "timeout")
}

func (t testHistory) commitFailed(from, to int64, by Membership, offset int64, metadata string) {
	t.Fail(t.InvokeOffsetCommit(processOfMember(by), from, tp, Commit{by, 1, offset, metadata}),
		to, "ILLEGAL_GENERATION")
}

func (t testHistory) fetchOffset(from, to, offset int64, metadata string) {
	t.fetchOffsetFrom(1, from, to, offset, metadata)
}

func (t testHistory) fetchOffsetFrom(node, from, to, offset int64, metadata string) {
	t.OKOffsetFetch(t.InvokeOffsetFetch(8, from, tp, nonMember, node), to, offset, metadata)
}

func (t testHistory) heartbeat(from, to int64, by Membership) {
	t.OK(t.InvokeHeartbeat(processOfMember(by), from, by, 1), to)
}

// rejoinInTheSameEpoch lets a classic member of a consumer group join again, after another member got an error.
func (t testHistory) rejoinInTheSameEpoch(failure string) {
	classic, other := consumerMember("m1", 1), consumerMember("m2", 2)
	t.assign(0, 1, classic, tp)
	t.heartbeat(2, 3, classic)
	t.assign(4, 5, other, tp)
	t.Fail(t.InvokeAssign(processOfMember(other), 6, other, 1), 7, failure)
	t.assign(8, 9, classic, tp)
	t.commit(10, 11, classic, 5, "a")
}

// fetchAsMember adds a fetch that returned values from an offset on.
func (t testHistory) fetchAsMember(from, to int64, by Membership, offset int64, values ...Value) {
	t.fetchWith(processOfMember(by), from, to, Fetch{From: offset, Seek: true, Membership: by},
		FetchResult{Records: recordsAt(offset, values...), HighWatermark: Unknown, LogStart: Unknown})
}
