package group

import (
	"math"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"
)

// extremeClient sends requests to one group that are valid as far as needed, and otherwise extreme.
type extremeClient struct {
	*harness
	draw  *rapid.T
	group string
}

func oneOf[V any](x *extremeClient, values ...V) V {
	return rapid.SampledFrom(values).Draw(x.draw, "value")
}

func (x *extremeClient) text() string {
	return []string{"a", "b", "", longestString[:maxMemberIDPrefix], longestString, longestString + "x"}[oneOf(x,
		0, 0, 0, 1, 1, 1, 2, 3, 4, 5)]
}

func (x *extremeClient) optionalText() *string { return oneOf(x, nil, nil, new(x.text())) }

func (x *extremeClient) number() int32 {
	return oneOf[int32](x, 10_000, 10_000, 0, 1, -1, -2, math.MinInt32, math.MaxInt32)
}

// member returns the id and the epoch of a member, or of a new one.
func (x *extremeClient) member() (id string, epoch int32) {
	switch g := x.c.groups[x.group].(type) {
	case *classicGroup:
		return oneOf(x, append(g.memberIDs(), "")...), g.generation
	case *consumerGroup:
		if m := oneOf(x, append(g.sortedMembers(), nil)...); m != nil {
			return m.id, m.current.epoch
		}
	}
	return "", 0
}

func (x *extremeClient) join(*rapid.T) {
	req := kmsg.NewPtrJoinGroupRequest()
	req.Version, req.Group, req.ProtocolType = oneOf[int16](x, 3, 9), x.group, "consumer"
	req.MemberID, _ = x.member()
	req.SessionTimeoutMillis, req.RebalanceTimeoutMillis, req.InstanceID = 10_000, x.number(), x.optionalText()
	for range oneOf(x, 1, 1, 0, 3) {
		v := kmsg.ConsumerMemberMetadata{Version: 3, Topics: []string{"t", "t"}, Generation: x.number()}
		v.OwnedPartitions = []kmsg.ConsumerMemberMetadataOwnedPartition{{Topic: "t", Partitions: x.partitions()}}
		metadata := v.AppendTo(nil)
		req.Protocols = append(req.Protocols, joinProtocol(x.text(), oneOf(x, metadata, metadata, metadata[:3])...))
	}
	x.handle(req)
}

func (x *extremeClient) partitions() []int32 { return []int32{x.number(), x.number(), 0} }

func (x *extremeClient) sync(*rapid.T) {
	req := kmsg.NewPtrSyncGroupRequest()
	req.Version, req.Group = 4, x.group
	req.MemberID, req.Generation = x.member()
	for range 3 {
		id, _ := x.member()
		topic := kmsg.ConsumerMemberAssignmentTopic{Topic: "t", Partitions: x.partitions()}
		v := kmsg.ConsumerMemberAssignment{Topics: []kmsg.ConsumerMemberAssignmentTopic{topic, topic}}
		row := kmsg.SyncGroupRequestGroupAssignment{MemberID: id, MemberAssignment: v.AppendTo(nil)}
		req.GroupAssignment = append(req.GroupAssignment, row)
	}
	x.handle(req)
}

func (x *extremeClient) leave(*rapid.T) {
	id, _ := x.member()
	row := kmsg.LeaveGroupRequestMember{MemberID: id, InstanceID: x.optionalText()}
	x.handle(&kmsg.LeaveGroupRequest{Version: 4, Group: x.group, Members: []kmsg.LeaveGroupRequestMember{row, row}})
}

func (x *extremeClient) heartbeat(*rapid.T) {
	id, epoch := x.member()
	req := consumerJoinOf(x.group, oneOf(x, id, x.text()))
	req.MemberEpoch, req.RebalanceTimeoutMillis = oneOf(x, epoch, 0, 0, leaveEpoch, staticLeaveEpoch), x.number()
	req.InstanceID, req.RackID = x.optionalText(), x.optionalText()
	req.SubscribedTopicNames, req.SubscribedTopicRegex = []string{"t", x.text()}, oneOf(x, nil, new(""), new(".*"))
	req.ServerAssignor = oneOf(x, nil, new("range"))
	x.handle(req)
}

// handle passes a request to the coordinator without encoding it, which older versions could not do.
func (x *extremeClient) handle(req kmsg.Request) {
	x.lastToken++
	x.step(func(out *Outcome) { x.c.Handle(x.now, x.lastToken, Caller{ClientID: x.text()}, req, out) })
}

func TestExtremeRequestsLeaveALogThatLoads(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		x := &extremeClient{harness: newHarness(t), draw: t}
		x.group = []string{"g", longestString}[oneOf(x, 0, 0, 1)]
		x.config.MaxBatchBytes = oneOf(x, 1<<20, 200_000)
		x.createTopic("t", 3)
		t.Repeat(map[string]func(*rapid.T){
			"join": x.join, "sync": x.sync, "leave": x.leave, "heartbeat": x.heartbeat,
			"wait": func(*rapid.T) { x.advance(oneOf(x, 0, 0, time.Second, 20*time.Second)) },
		})
		x.loadCoordinator()
		x.advance(time.Minute)
	})
}
