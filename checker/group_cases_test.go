package checker

// commitCases are about committed offsets.
func commitCases() []anomalyCase {
	return []anomalyCase{{
		name: "lost-commit",
		invalid: func(t testHistory) {
			t.commit(0, 1, nonMember, 5, "a")
			t.commit(2, 3, nonMember, 7, "b")
			t.fetchOffset(4, 5, 5, "a")
		},
		valid: func(t testHistory) {
			t.commit(0, 1, nonMember, 5, "a")
			t.commit(2, 4, nonMember, 7, "b")
			t.fetchOffset(4, 5, 5, "a")
		},
	}, {
		name: "lost-commit", // one offset, committed twice with different metadata
		invalid: func(t testHistory) {
			t.commit(0, 1, nonMember, 5, "a")
			t.commit(2, 3, nonMember, 5, "b")
			t.fetchOffset(4, 5, 5, "a")
		},
		valid: func(t testHistory) {
			t.commit(0, 1, nonMember, 5, "a")
			t.commit(2, 3, nonMember, 5, "a")
			t.fetchOffset(4, 5, 5, "a")
		},
	}, {
		name: "lost-commit", // the value between two others is back
		invalid: func(t testHistory) {
			t.commit(0, 1, nonMember, 5, "a")
			t.commit(2, 3, nonMember, 7, "b")
			t.commit(4, 5, nonMember, 9, "c")
			t.fetchOffset(6, 7, 7, "b")
		},
		valid: func(t testHistory) {
			t.commit(0, 1, nonMember, 5, "a")
			t.commit(2, 5, nonMember, 7, "b")
			t.commit(4, 5, nonMember, 9, "c")
			t.fetchOffset(6, 7, 7, "b")
		},
	}, {
		name: "lost-commit", // the same node had acknowledged the later commit
		opts: Options{CoordinatorMayBeDeposed: true},
		invalid: func(t testHistory) {
			t.commitTo(1, 0, 1, nonMember, 5, "a")
			t.commitTo(2, 2, 3, nonMember, 7, "b")
			t.fetchOffsetFrom(2, 4, 5, 5, "a")
		},
		valid: func(t testHistory) {
			t.commitTo(1, 0, 1, nonMember, 5, "a")
			t.commitTo(2, 2, 3, nonMember, 7, "b")
			t.fetchOffsetFrom(1, 4, 5, 5, "a")
		},
	}, {
		name: "lost-commit", // the node had accepted a generation that began after the later commit
		opts: Options{CoordinatorMayBeDeposed: true},
		invalid: func(t testHistory) {
			t.commitTo(2, 0, 1, nonMember, 5, "a")
			t.commitTo(2, 2, 3, nonMember, 7, "b")
			t.assign(4, 5, classicMember("m1", 1), tp)
			t.fetchOffsetFrom(1, 6, 7, 5, "a")
		},
		valid: func(t testHistory) {
			t.commitTo(2, 0, 1, nonMember, 5, "a")
			t.commitTo(2, 2, 3, nonMember, 7, "b")
			t.assign(3, 5, classicMember("m1", 1), tp)
			t.fetchOffsetFrom(1, 6, 7, 5, "a")
		},
	}, {
		name: "lost-commit", // after GroupsCaughtUp no coordinator is deposed
		opts: Options{CoordinatorMayBeDeposed: true},
		invalid: func(t testHistory) {
			t.commitTo(1, 0, 1, nonMember, 5, "a")
			t.commitTo(2, 2, 3, nonMember, 7, "b")
			t.Annotate(4, GroupsCaughtUp, "")
			t.fetchOffsetFrom(1, 5, 6, 5, "a")
		},
		valid: func(t testHistory) {
			t.commitTo(1, 0, 1, nonMember, 5, "a")
			t.commitTo(2, 2, 3, nonMember, 7, "b")
			t.fetchOffsetFrom(1, 3, 6, 5, "a")
			t.Annotate(4, GroupsCaughtUp, "")
		},
	}, {
		name: "committed-went-back",
		invalid: func(t testHistory) {
			t.commit(0, 1, nonMember, 5, "a")
			t.commitIndeterminate(2, 9, nonMember, 7, "b")
			t.fetchOffset(3, 4, 7, "b")
			t.fetchOffset(5, 6, 5, "a")
		},
		valid: func(t testHistory) {
			t.commit(0, 1, nonMember, 5, "a")
			t.commitIndeterminate(2, 9, nonMember, 7, "b")
			t.fetchOffset(3, 5, 7, "b")
			t.fetchOffset(5, 6, 5, "a")
		},
	}, {
		name:    "committed-vanished",
		invalid: func(t testHistory) { t.commit(0, 1, nonMember, 5, "a"); t.fetchOffset(2, 3, Unknown, "") },
		valid:   func(t testHistory) { t.commit(0, 2, nonMember, 5, "a"); t.fetchOffset(2, 3, Unknown, "") },
	}, {
		name: "committed-vanished", // valid if the offset may have been deleted
		invalid: func(t testHistory) {
			t.commitIndeterminate(0, 1, nonMember, 5, "a")
			t.fetchOffset(2, 3, 5, "a")
			t.fetchOffset(4, 5, Unknown, "")
		},
		valid: func(t testHistory) {
			t.commit(0, 1, nonMember, 5, "a")
			t.Indeterminate(t.InvokeOffsetDelete(1, 2, tp, "g"), 3, "timeout")
			t.fetchOffset(4, 5, Unknown, "")
		},
	}, {
		name:    "phantom-commit", // an offset may expire, but not change
		opts:    Options{OffsetsExpire: true},
		invalid: func(t testHistory) { t.commit(0, 1, nonMember, 5, "a"); t.fetchOffset(2, 3, 0, "") },
		valid:   func(t testHistory) { t.commit(0, 1, nonMember, 5, "a"); t.fetchOffset(2, 3, Unknown, "") },
	}, {
		name:    "phantom-commit", // the offset became 0
		invalid: func(t testHistory) { t.commit(0, 1, nonMember, 5, "a"); t.fetchOffset(2, 3, 0, "") },
		valid:   func(t testHistory) { t.commit(0, 1, nonMember, 5, "a"); t.fetchOffset(2, 3, 5, "a") },
	}, {
		name:    "phantom-commit", // returned before it was committed
		invalid: func(t testHistory) { t.fetchOffset(0, 1, 5, "a"); t.commit(2, 3, nonMember, 5, "a") },
		valid:   func(t testHistory) { t.fetchOffset(0, 2, 5, "a"); t.commit(2, 3, nonMember, 5, "a") },
	}, {
		name:    "refused-commit-read",
		invalid: func(t testHistory) { t.commitFailed(0, 1, nonMember, 5, "a"); t.fetchOffset(2, 3, 5, "a") },
		valid:   func(t testHistory) { t.commitIndeterminate(0, 1, nonMember, 5, "a"); t.fetchOffset(2, 3, 5, "a") },
	}, {
		name: "committed-beyond-end",
		invalid: func(t testHistory) {
			t.produce(3, 0, 1, 0, 10)
			t.commit(2, 3, classicMember("m1", 1), 2, "a")
			t.fetch(4, 4, 5, 0, 1, 10)
		},
		valid: func(t testHistory) {
			t.produce(3, 0, 1, 0, 10)
			t.commit(2, 3, classicMember("m1", 1), 1, "a")
			t.fetch(4, 4, 5, 0, 1, 10)
		},
	}, {
		name: "committed-beyond-end", // with several replicas, only the largest end of the final read counts
		opts: Options{EndMayLag: true},
		invalid: func(t testHistory) {
			t.produce(3, 0, 1, 0, 10)
			t.commit(2, 3, classicMember("m1", 1), 2, "a")
			t.Annotate(4, FinalRead, "")
			t.fetch(4, 4, 5, 0, 1, 10)
		},
		valid: func(t testHistory) {
			t.produce(3, 0, 1, 0, 10)
			t.produce(3, 1, 2, 1, 11)
			t.commit(2, 3, classicMember("m1", 1), 2, "a")
			t.Annotate(4, FinalRead, "")
			t.fetch(4, 4, 5, 0, 1, 10)
			t.fetch(4, 6, 7, 1, 2, 11)
		},
	}}
}

// memberCases are about membership and ownership.
func memberCases() []anomalyCase {
	return []anomalyCase{{
		name: "fenced-commit",
		invalid: func(t testHistory) {
			t.assign(0, 1, classicMember("m1", 1), tp)
			t.assign(2, 3, classicMember("m2", 2), tp)
			t.commit(4, 5, classicMember("m1", 1), 5, "a")
		},
		valid: func(t testHistory) {
			t.assign(0, 1, classicMember("m1", 1), tp)
			t.assign(2, 4, classicMember("m2", 2), tp)
			t.commit(4, 5, classicMember("m1", 1), 5, "a")
		},
	}, {
		name: "fenced-commit", // unknown outcome, but an OffsetFetch returned the commit
		invalid: func(t testHistory) {
			t.assign(0, 1, classicMember("m1", 1), tp)
			t.assign(2, 3, classicMember("m2", 2), tp)
			t.commitIndeterminate(4, 5, classicMember("m1", 1), 5, "a")
			t.fetchOffset(6, 7, 5, "a")
		},
		valid: func(t testHistory) {
			t.assign(0, 1, classicMember("m1", 1), tp)
			t.assign(2, 3, classicMember("m2", 2), tp)
			t.commitIndeterminate(4, 5, classicMember("m1", 1), 5, "a")
			t.fetchOffset(6, 7, Unknown, "")
		},
	}, {
		name: "fenced-commit", // with member epochs: the partition has a new owner
		invalid: func(t testHistory) {
			t.assign(0, 1, consumerMember("m1", 1), tp)
			t.assign(2, 3, consumerMember("m2", 2), tp)
			t.commit(4, 5, consumerMember("m1", 1), 5, "a")
		},
		valid: func(t testHistory) {
			t.assign(0, 1, consumerMember("m1", 1), tp)
			t.assign(2, 3, consumerMember("m2", 2), TP{"t", 1})
			t.commit(4, 5, consumerMember("m1", 1), 5, "a")
		},
	}, {
		name: "fenced-commit", // the member no longer owns the partition in its new epoch
		invalid: func(t testHistory) {
			t.assign(0, 1, consumerMember("m1", 1), tp)
			t.assign(2, 3, consumerMember("m1", 2), TP{"t", 1})
			t.commit(4, 5, consumerMember("m1", 1), 5, "a")
		},
		valid: func(t testHistory) {
			t.assign(0, 1, consumerMember("m1", 1), tp)
			t.assign(2, 3, consumerMember("m1", 2), tp)
			t.commit(4, 5, consumerMember("m1", 1), 5, "a")
		},
	}, {
		name: "fenced-commit", // valid if all members had left, and the group was created anew
		invalid: func(t testHistory) {
			t.assign(0, 1, consumerMember("m1", 1), tp)
			t.assign(2, 3, consumerMember("m2", 2), tp)
			t.commit(4, 5, consumerMember("m1", 1), 5, "a")
		},
		valid: func(t testHistory) {
			t.assign(0, 1, consumerMember("m2", 2), tp)
			t.assign(2, 3, consumerMember("m1", 1), tp)
			t.commit(4, 5, consumerMember("m1", 1), 5, "a")
		},
	}, {
		name:    "fenced-commit", // valid if the group was created anew, although m1 got the same epoch again
		invalid: func(t testHistory) { t.rejoinInTheSameEpoch("timeout") },
		valid:   func(t testHistory) { t.rejoinInTheSameEpoch("GROUP_ID_NOT_FOUND") },
	}, {
		name: "fenced-commit", // of a static member that was replaced
		invalid: func(t testHistory) {
			t.assign(0, 1, staticMember("m1", "i", 1), tp)
			t.assign(2, 3, staticMember("m2", "i", 1), tp)
			t.commit(4, 5, staticMember("m1", "i", 1), 5, "a")
		},
		valid: func(t testHistory) {
			t.assign(0, 1, staticMember("m1", "i", 1), tp)
			t.assign(2, 3, staticMember("m2", "i", 1), tp)
			t.commit(4, 5, staticMember("m2", "i", 1), 5, "a")
		},
	}, {
		name: "fenced-heartbeat",
		invalid: func(t testHistory) {
			t.assign(0, 1, classicMember("m1", 1), tp)
			t.assign(2, 3, classicMember("m2", 2), tp)
			t.heartbeat(4, 5, classicMember("m1", 1))
		},
		valid: func(t testHistory) {
			t.assign(0, 1, classicMember("m1", 1), tp)
			t.assign(2, 4, classicMember("m2", 2), tp)
			t.heartbeat(4, 5, classicMember("m1", 1))
		},
	}, {
		name: "fenced-commit", // HeartbeatsMayBeBlind concerns only heartbeats
		opts: Options{HeartbeatsMayBeBlind: true},
		invalid: func(t testHistory) {
			t.assign(0, 1, classicMember("m1", 1), tp)
			t.assign(2, 3, classicMember("m2", 2), tp)
			t.commit(4, 5, classicMember("m1", 1), 5, "a")
		},
		valid: func(t testHistory) {
			t.assign(0, 1, classicMember("m1", 1), tp)
			t.assign(2, 3, classicMember("m2", 2), tp)
			t.heartbeat(4, 5, classicMember("m1", 1))
		},
	}, {
		name: "outsider-commit",
		invalid: func(t testHistory) {
			t.assign(0, 1, classicMember("m1", 1), tp)
			t.commit(2, 3, nonMember, 5, "a")
			t.commit(4, 5, classicMember("m1", 1), 6, "b")
		},
		valid: func(t testHistory) {
			t.assign(0, 2, classicMember("m1", 1), tp)
			t.commit(2, 3, nonMember, 5, "a")
			t.commit(4, 5, classicMember("m1", 1), 6, "b")
		},
	}, {
		name: "two-owners",
		invalid: func(t testHistory) {
			t.assign(0, 1, classicMember("m1", 1), tp)
			t.assign(1, 2, classicMember("m2", 1), tp)
			t.heartbeat(3, 4, classicMember("m1", 1))
		},
		valid: func(t testHistory) {
			t.assign(0, 1, staticMember("m1", "i", 1), tp)
			t.assign(0, 1, staticMember("m2", "i", 1), tp)
			t.heartbeat(2, 3, staticMember("m1", "i", 1))
		},
	}, {
		name: "two-owners", // valid if the second response is late and belongs to an earlier life of the group
		invalid: func(t testHistory) {
			t.assign(0, 1, consumerMember("m1", 2), tp)
			t.assign(2, 6, consumerMember("m2", 2), tp)
			t.heartbeat(7, 8, consumerMember("m1", 2))
		},
		valid: func(t testHistory) {
			t.assign(0, 1, consumerMember("m1", 2), tp)
			t.assign(2, 5, consumerMember("m2", 2), tp)
			t.assign(3, 6, consumerMember("m1", 2), tp)
			t.heartbeat(7, 8, consumerMember("m2", 2))
		},
	}, {
		name: "two-owners", // the group must have been remembered, because of a committed offset
		invalid: func(t testHistory) {
			t.assign(0, 1, classicMember("m1", 1), tp)
			t.commit(2, 3, classicMember("m1", 1), 0, "a")
			t.assign(4, 5, classicMember("m2", 1), tp)
		},
		valid: func(t testHistory) {
			t.assign(0, 1, classicMember("m1", 1), tp)
			t.assign(4, 5, classicMember("m2", 1), tp)
		},
	}, {
		name: "two-owners", // the same, with a commit before the first assignment
		invalid: func(t testHistory) {
			t.commit(0, 1, nonMember, 0, "a")
			t.assign(2, 5, classicMember("m1", 1), tp)
			t.assign(6, 7, classicMember("m2", 1), tp)
		},
		valid: func(t testHistory) {
			t.assign(0, 5, classicMember("m1", 1), tp)
			t.commit(2, 3, nonMember, 0, "a")
			t.assign(6, 7, classicMember("m2", 1), tp)
		},
	}, {
		name: "two-owners", // valid if another life of the group may have ended while the first request was pending
		invalid: func(t testHistory) {
			t.assign(0, 5, classicMember("m1", 1), tp)
			t.assign(5, 6, classicMember("m2", 1), tp)
			t.commit(6, 7, classicMember("m1", 1), 0, "a")
		},
		valid: func(t testHistory) {
			t.assign(0, 5, classicMember("m1", 1), tp)
			t.assign(2, 3, classicMember("m2", 1), tp)
			t.commit(6, 7, classicMember("m1", 1), 0, "a")
		},
	}, {
		name: "two-owners", // both joined at once; valid if the first may have left before the second was a member
		invalid: func(t testHistory) {
			t.assign(0, 3, classicMember("m1", 1), tp)
			t.assign(1, 6, classicMember("m2", 1), tp)
			t.commit(7, 8, classicMember("m1", 1), 0, "a")
			t.commit(9, 10, classicMember("m2", 1), 0, "b")
		},
		valid: func(t testHistory) {
			t.assign(0, 3, classicMember("m1", 1), tp)
			t.assign(1, 6, classicMember("m2", 1), tp)
			t.commit(4, 5, classicMember("m1", 1), 0, "a")
			t.commit(9, 10, classicMember("m2", 1), 0, "b")
		},
	}, {
		name: "two-owners", // valid if the first member left, and is in a new life of the group
		invalid: func(t testHistory) {
			t.assign(0, 1, consumerMember("m1", 1), tp)
			t.assign(2, 3, consumerMember("m2", 1), tp)
			t.heartbeat(4, 5, consumerMember("m1", 1))
			t.Revoked(1, 5, consumerMember("m1", 1))
		},
		valid: func(t testHistory) {
			t.assign(0, 1, consumerMember("m1", 1), tp)
			t.Revoked(1, 1, consumerMember("m1", 1))
			t.assign(2, 3, consumerMember("m2", 1), tp)
			t.assign(2, 3, consumerMember("m1", 1))
			t.heartbeat(4, 5, consumerMember("m1", 1))
		},
	}, {
		name: "two-owners", // valid if the first member was removed, and joined a new life of the group
		invalid: func(t testHistory) {
			t.assign(0, 1, consumerMember("m1", 1), tp)
			t.assign(2, 3, consumerMember("m2", 1), tp)
			t.heartbeat(4, 5, consumerMember("m1", 1))
			t.assign(6, 7, consumerMember("m1", 1))
		},
		valid: func(t testHistory) {
			t.assign(0, 1, consumerMember("m1", 1), tp)
			t.assign(2, 3, consumerMember("m2", 1), tp)
			t.assign(4, 5, consumerMember("m1", 1))
			t.heartbeat(6, 7, consumerMember("m1", 1))
		},
	}, {
		name: "two-owners", // assigned before the old owner had given it up
		invalid: func(t testHistory) {
			t.assign(0, 1, consumerMember("m1", 1), tp)
			t.assign(2, 3, consumerMember("m2", 2), tp)
			t.heartbeat(4, 5, consumerMember("m1", 1))
		},
		valid: func(t testHistory) {
			t.assign(0, 1, consumerMember("m1", 1), tp)
			t.Revoked(1, 2, consumerMember("m1", 1), tp)
			t.assign(2, 3, consumerMember("m2", 2), tp)
			t.heartbeat(4, 5, consumerMember("m1", 1))
		},
	}, {
		name: "two-owners", // the old owner was asked to give it up, but had not done so
		invalid: func(t testHistory) {
			t.assign(0, 1, consumerMember("m1", 1), tp)
			t.assign(2, 3, consumerMember("m1", 1))
			t.assign(2, 4, consumerMember("m2", 2), tp)
			t.Revoked(1, 5, consumerMember("m1", 1), tp)
			t.heartbeat(6, 7, consumerMember("m1", 1))
		},
		valid: func(t testHistory) {
			t.assign(0, 1, consumerMember("m1", 1), tp)
			t.assign(2, 3, consumerMember("m1", 1))
			t.assign(2, 4, consumerMember("m2", 2), tp)
			t.Revoked(1, 4, consumerMember("m1", 1), tp)
			t.heartbeat(6, 7, consumerMember("m1", 1))
		},
	}, {
		name: "two-owners", // valid if a static member joins again: it may have missed the generation
		invalid: func(t testHistory) {
			t.assign(0, 1, staticMember("m1", "i", 1), tp)
			t.assign(2, 3, classicMember("m2", 2), tp)
			t.Revoked(1, 4, staticMember("m1", "i", 1), tp)
			t.heartbeat(5, 6, staticMember("m1", "i", 3))
		},
		valid: func(t testHistory) {
			t.assign(0, 1, staticMember("m1", "i", 1), tp)
			t.assign(2, 3, classicMember("m2", 2), tp)
			t.Revoked(1, 4, staticMember("m1", "i", 1), tp)
			t.assign(5, 6, staticMember("m1", "i", 3))
		},
	}, {
		name: "generation-went-back",
		invalid: func(t testHistory) {
			t.assign(0, 1, classicMember("m1", 2))
			t.commit(1, 2, classicMember("m1", 2), 0, "a")
			t.assign(3, 4, classicMember("m2", 1))
		},
		valid: func(t testHistory) {
			t.assign(0, 4, classicMember("m1", 2))
			t.commit(1, 2, classicMember("m1", 2), 0, "a")
			t.assign(3, 4, classicMember("m2", 1))
		},
	}, {
		name: "generation-went-back", // valid if the group may have been deleted: it is empty and has no offsets
		invalid: func(t testHistory) {
			t.assign(0, 1, classicMember("m2", 1))
			t.assign(2, 3, classicMember("m1", 2))
			t.assign(4, 5, classicMember("m2", 1))
		},
		valid: func(t testHistory) { t.assign(2, 3, classicMember("m1", 2)); t.assign(4, 5, classicMember("m2", 1)) },
	}, {
		name:    "generation-went-back", // valid if the group may have expired with its offsets
		opts:    Options{OffsetsExpire: true},
		invalid: func(t testHistory) { t.assign(0, 1, classicMember("m1", 2)); t.assign(2, 3, classicMember("m1", 1)) },
		valid: func(t testHistory) {
			t.assign(0, 1, classicMember("m1", 2))
			t.commit(1, 2, classicMember("m1", 2), 0, "a")
			t.assign(3, 4, classicMember("m2", 1))
		},
	}, {
		name: "generation-went-back", // epochs of different members are independent
		invalid: func(t testHistory) {
			t.assign(0, 1, consumerMember("m1", 2))
			t.assign(2, 3, consumerMember("m1", 1))
		},
		valid: func(t testHistory) {
			t.assign(0, 1, consumerMember("m1", 2))
			t.assign(2, 3, consumerMember("m2", 1))
		},
	}}
}

// groupEndCases are about what a group has processed, and its state at the end.
func groupEndCases() []anomalyCase {
	log := func(t testHistory) { t.produce(5, 0, 1, 0, 10, 11, 12) }
	one := func(t testHistory) {
		log(t)
		t.assign(0, 1, classicMember("m1", 1), tp)
		t.fetchAsMember(2, 3, classicMember("m1", 1), 0, 10, 11)
	}
	return []anomalyCase{{
		name: "skipped-records",
		invalid: func(t testHistory) {
			one(t)
			t.assign(4, 5, classicMember("m2", 2), tp)
			t.fetchAsMember(6, 7, classicMember("m2", 2), 3, 13)
			t.produceIndeterminate(5, 0, 1, 13)
		},
		valid: func(t testHistory) {
			one(t)
			t.assign(4, 5, classicMember("m2", 2), tp)
			t.fetchAsMember(6, 7, classicMember("m2", 2), 2, 12)
		},
	}, {
		name:    "skipped-records", // committed, but not read
		invalid: func(t testHistory) { one(t); t.commit(4, 5, classicMember("m1", 1), 3, "a") },
		valid:   func(t testHistory) { one(t); t.commit(4, 5, classicMember("m1", 1), 2, "a") },
	}, {
		name:    "consumed-by-stranger",
		invalid: func(t testHistory) { one(t); t.fetchAsMember(4, 5, classicMember("m2", 1), 2, 12) },
		valid:   func(t testHistory) { one(t); t.fetchAsMember(4, 5, classicMember("m1", 1), 2, 12) },
	}, {
		name: "assignment-incomplete",
		invalid: func(t testHistory) {
			t.assign(0, 1, classicMember("m1", 1), tp, TP{"t", 1})
			t.assign(2, 3, classicMember("m2", 2), tp)
			t.Annotate(4, GroupsCaughtUp, "")
		},
		valid: func(t testHistory) {
			t.assign(0, 1, classicMember("m1", 1), tp, TP{"t", 1})
			t.assign(2, 3, classicMember("m1", 2), TP{"t", 1})
			t.assign(2, 3, classicMember("m2", 2), tp)
			t.Annotate(4, GroupsCaughtUp, "")
		},
	}, {
		name:    "unprocessed-records",
		invalid: func(t testHistory) { one(t); t.Annotate(4, GroupsCaughtUp, "") },
		valid: func(t testHistory) {
			one(t)
			t.fetchAsMember(4, 5, classicMember("m1", 1), 2, 12)
			t.Annotate(6, GroupsCaughtUp, "")
		},
	}, {
		name:    "unprocessed-records", // deleted records need not be processed
		invalid: func(t testHistory) { one(t); t.deleteRecords(5, 4, 5, 2, 2); t.Annotate(6, GroupsCaughtUp, "") },
		valid:   func(t testHistory) { one(t); t.deleteRecords(5, 4, 5, 3, 3); t.Annotate(6, GroupsCaughtUp, "") },
	}, {
		name: "uncommitted-records",
		invalid: func(t testHistory) {
			one(t)
			t.commit(4, 5, classicMember("m1", 1), 2, "a")
			t.fetchAsMember(6, 7, classicMember("m1", 1), 2, 12)
			t.Annotate(8, GroupsCaughtUp, "")
			t.fetchOffset(9, 10, 2, "a")
		},
		valid: func(t testHistory) {
			one(t)
			t.fetchAsMember(4, 5, classicMember("m1", 1), 2, 12)
			t.commit(6, 7, classicMember("m1", 1), 3, "a")
			t.Annotate(8, GroupsCaughtUp, "")
			t.fetchOffset(9, 10, 3, "a")
		},
	}}
}
