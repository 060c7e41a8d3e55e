package torture

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

var groupViolations = []violation{
	{promise: "no committed offset is lost", name: "a commit is acknowledged and dropped",
		workloads: "classic consumer", newHandler: dropCommit},
	{promise: "no committed offset is changed", name: "a commit is stored lower",
		workloads: "classic consumer", newHandler: lowerCommit},
	{promise: "a partition has one owner in a generation", name: "a second member gets the partition",
		workloads: "classic", newHandler: assignTwiceBySync},
	{promise: "a partition has one owner in a generation", name: "a second member gets the partition",
		workloads: "consumer", newHandler: assignTwiceByHeartbeat},
	{promise: "old members cannot commit", name: "a member commits after it has left",
		workloads: "classic consumer", newHandler: acceptCommit(kerr.UnknownMemberID), consequences: "lost-commit"},
	{promise: "old members cannot commit", name: "a member commits in its previous generation",
		workloads: "classic", newHandler: acceptCommit(kerr.IllegalGeneration), consequences: "lost-commit"},
}

// dropCommit stores the previous commit again in the place of a new one.
func dropCommit() handler {
	var previous []kmsg.OffsetCommitRequestTopic
	return on(func(x *exchange, req *kmsg.OffsetCommitRequest) {
		if x.isArmed && previous != nil {
			repeated := *req
			repeated.Topics = previous
			if resp := x.send(&repeated); wire.ErrorCode(resp) == 0 && x.fire() {
				x.resp = resp
			}
		}
		if wire.ErrorCode(forward[kmsg.Response](x)) == 0 {
			previous = req.Topics
		}
	})
}

func lowerCommit() handler {
	return on(func(x *exchange, req *kmsg.OffsetCommitRequest) {
		if !x.isArmed {
			return
		}
		// only a commit that the group accepts is a violation
		if wire.ErrorCode(forward[kmsg.Response](x)) == 0 && x.fire() {
			req.Topics[0].Partitions[0].Offset--
			x.send(req)
		}
	})
}

// acceptCommit acknowledges a commit that the group has refused with an error.
func acceptCommit(refusal *kerr.Error) func() handler {
	return func() handler {
		return on(func(x *exchange, req *kmsg.OffsetCommitRequest) {
			if wire.ErrorCode(forward[kmsg.Response](x)) == refusal.Code && x.fire() {
				x.resp = wire.ErrorResponse(req, 0)
			}
		})
	}
}

func assignTwiceBySync() handler {
	return on(func(x *exchange, _ *kmsg.SyncGroupRequest) {
		resp := forward[*kmsg.SyncGroupResponse](x)
		var a kmsg.ConsumerMemberAssignment
		if a.ReadFrom(resp.MemberAssignment) == nil && len(a.Topics[0].Partitions) == 0 && x.fire() {
			a.Topics[0].Partitions = []int32{0}
			resp.MemberAssignment = a.AppendTo(nil)
		}
	})
}

// assignTwiceByHeartbeat gives a member the assignment that another one has got in the same epoch.
func assignTwiceByHeartbeat() handler {
	var owner *kmsg.ConsumerGroupHeartbeatResponse
	return on(func(x *exchange, _ *kmsg.ConsumerGroupHeartbeatRequest) {
		switch resp := forward[*kmsg.ConsumerGroupHeartbeatResponse](x); {
		case resp.Assignment == nil:
		case len(resp.Assignment.Topics) > 0:
			owner = resp
		case owner != nil && owner.MemberEpoch == resp.MemberEpoch && x.fire():
			resp.Assignment = owner.Assignment
		}
	})
}
