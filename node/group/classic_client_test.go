package group

import (
	"fmt"
	"reflect"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
	"odradek/models"
)

// classicClient is a client of the classic protocol, with what it knows about its
// membership.
type classicClient struct {
	name                string // the instance id of a static member
	isStatic            bool
	subscriptionVersion int // increases when the client changes its subscription

	id         string
	generation int32
	protocol   *string
	assignees  []string // members to which the client assigns, if it leads
	synced     bool
	mustRejoin bool

	busy, crashed bool // busy: a request is pending
}

func newClassicClient(name string, static bool) *classicClient {
	return &classicClient{name: name, isStatic: static, generation: -1}
}

// successorName returns the name of the client that replaces this one after a crash. A
// static member keeps its name.
func (client *classicClient) successorName() string {
	if client.isStatic {
		return client.name
	}
	return client.name + "'"
}

func (client *classicClient) instanceID() *string {
	if client.isStatic {
		return &client.name
	}
	return nil
}

// reset forgets the membership: the client has to join as a new member.
func (client *classicClient) reset() { client.id, client.generation, client.synced = "", -1, false }

// takeTurn sends the request that a correct client would send next.
func (h *classicHarness) takeTurn(client *classicClient, version int16) {
	switch {
	case client.generation < 0 || client.mustRejoin:
		h.join(client, version, false)
	case !client.synced:
		h.sync(client)
	default:
		h.heartbeat(client, 0)
	}
}

// join sends a JoinGroup request, with a changed subscription if news is true.
func (h *classicHarness) join(client *classicClient, version int16, news bool) {
	if news {
		client.subscriptionVersion++
	}
	req := kmsg.NewPtrJoinGroupRequest()
	req.Version, req.Group, req.MemberID, req.ProtocolType = version, testGroup, client.id, "consumer"
	req.SessionTimeoutMillis, req.RebalanceTimeoutMillis, req.InstanceID = 10_000, 20_000, client.instanceID()
	req.Protocols = []kmsg.JoinGroupRequestProtocol{
		joinProtocol("range", subscriptionTo("t", fmt.Sprint(client.name, client.subscriptionVersion))...),
	}
	h.request(client, req, func(resp kmsg.Response) { h.onJoined(client, resp.(*kmsg.JoinGroupResponse)) })
}

func (h *classicHarness) onJoined(client *classicClient, resp *kmsg.JoinGroupResponse) {
	client.mustRejoin = false
	if resp.ErrorCode != 0 {
		client.reset()
		if resp.ErrorCode == kerr.MemberIDRequired.Code {
			client.id = resp.MemberID
		}
		return
	}
	h.must(h.model.CheckJoin(models.JoinResponse{
		Member: client.name, Leader: h.nameByMemberID[resp.LeaderID], Protocol: *resp.Protocol,
		Generation: resp.Generation, Members: len(resp.Members),
	}))
	client.id = resp.MemberID
	client.generation = resp.Generation
	client.protocol = resp.Protocol
	client.synced = false
	client.assignees = nil
	for _, m := range resp.Members {
		if !resp.SkipAssignment {
			client.assignees = append(client.assignees, m.MemberID)
		}
	}
}

// sync sends a SyncGroup. A leader assigns each member something different.
func (h *classicHarness) sync(client *classicClient) {
	if client.busy || client.generation < 0 {
		return
	}
	req := kmsg.NewPtrSyncGroupRequest()
	req.Version, req.Group, req.Generation, req.MemberID = 3, testGroup, client.generation, client.id
	req.InstanceID = client.instanceID()
	offer := map[string]string{}
	for i, id := range client.assignees {
		work := fmt.Sprintf("%d of %d by %s", i, client.generation, id)
		req.GroupAssignment = append(req.GroupAssignment, kmsg.SyncGroupRequestGroupAssignment{
			MemberID: id, MemberAssignment: []byte(work)})
		offer[h.nameByMemberID[id]] = work
	}
	h.model.AddAssignment(client.name, client.generation, offer)
	h.request(client, req, func(resp kmsg.Response) {
		h.onSynced(client, req.Generation, resp.(*kmsg.SyncGroupResponse))
	})
}

func (h *classicHarness) onSynced(client *classicClient, generation int32, resp *kmsg.SyncGroupResponse) {
	if resp.ErrorCode == 0 {
		h.must(h.model.CheckSync(client.name, generation, string(resp.MemberAssignment)))
		client.synced = true
		return
	}
	h.onError(client, resp.ErrorCode)
}

// onError reacts to an error code as clients do.
func (h *classicHarness) onError(client *classicClient, code int16) {
	switch code {
	case kerr.UnknownMemberID.Code, kerr.FencedInstanceID.Code, kerr.IllegalGeneration.Code:
		client.reset()
	case kerr.RebalanceInProgress.Code:
		client.mustRejoin = true
	}
}

// heartbeat sends a heartbeat of this generation or an older one, and checks that it does
// not change the group.
func (h *classicHarness) heartbeat(client *classicClient, age int32) {
	if client.busy || client.generation < 0 {
		return
	}
	req := kmsg.NewPtrHeartbeatRequest()
	req.Version, req.Group, req.Generation, req.MemberID = 4, testGroup, client.generation-age, client.id
	req.InstanceID = client.instanceID()
	before := h.describeTestGroup()
	h.request(client, req, func(resp kmsg.Response) {
		if age == 0 {
			h.onError(client, resp.(*kmsg.HeartbeatResponse).ErrorCode)
		}
	})
	if after := h.describeTestGroup(); !reflect.DeepEqual(before, after) {
		h.rapidT.Fatalf("a heartbeat changes %+v to %+v", before, after)
	}
}

func (h *classicHarness) describeTestGroup() kmsg.DescribeGroupsResponseGroup {
	return h.c.describeGroup(testGroup, 5)
}

// commit commits an offset: in the client's generation, in the one before, or without being
// a member.
func (h *classicHarness) commit(t *rapid.T) {
	client := h.anyClient(t)
	commit := models.Commit{
		Member:     client.name,
		Generation: client.generation - int32(rapid.IntRange(0, 1).Draw(t, "age")),
		Partition:  models.Partition{Topic: "t", Index: int32(rapid.IntRange(0, 1).Draw(t, "partition"))},
		Offset:     rapid.Int64Range(1, 100).Draw(t, "offset"),
	}
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group, req.MemberID, req.InstanceID = 9, testGroup, client.id, client.instanceID()
	if rapid.IntRange(0, 4).Draw(t, "no member") == 0 || client.generation < 0 {
		commit.Member, commit.Generation = "", -1
		req.MemberID, req.InstanceID = "", nil
	}
	req.Generation = commit.Generation
	req.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: "t", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{
		Partition: commit.Partition.Index, Offset: commit.Offset, LeaderEpoch: -1}}}}
	h.request(client, req, func(resp kmsg.Response) {
		if code := resp.(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode; code == 0 {
			h.must(h.model.CheckCommit(commit))
		}
	})
}

func (h *classicHarness) leave(client *classicClient) {
	if client.busy || client.id == "" {
		return
	}
	req := kmsg.NewPtrLeaveGroupRequest()
	req.Version, req.Group = 5, testGroup
	req.Members = []kmsg.LeaveGroupRequestMember{
		{MemberID: client.id, InstanceID: client.instanceID(), Reason: &client.name},
	}
	h.request(client, req, func(kmsg.Response) { client.reset() })
}
