package inprocess

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Limits of a member that is added to a group.
const (
	memberSession = 3 * time.Second // with the classic protocol
	memberStay    = 6 * time.Second // with the consumer protocol; longer than the heartbeat interval of the others
	leaveTimeout  = 2 * time.Second
)

// standardAssignors need nothing from a member but its topics.
var standardAssignors = []string{"range", "roundrobin", "sticky", "cooperative-sticky"}

// addMember waits until a group has members, and adds one with the same topics. That one leaves again without
// reading or committing anything. So the others give partitions up in an orderly way, and get them back.
func (a *admin) addMember(ctx context.Context, group string) error {
	return retry(ctx, func(context.Context) error { // a rebalance may take longer than an attempt
		hasJoined, err := a.joinAndLeave(ctx, group)
		if err == nil && !hasJoined {
			return errNoMembers
		}
		return err
	})
}

// addMemberToAll is addMember for all groups that have members now, and reports whether there was one.
func (a *admin) addMemberToAll(ctx context.Context) (hasJoined bool, _ error) {
	var groups kadm.ListedGroups
	err := retry(ctx, func(ctx context.Context) (err error) {
		groups, err = a.tools.ListGroups(ctx)
		if len(groups) > 0 {
			return nil // the error is that of a node that is not the coordinator
		}
		return err
	})
	var members sync.WaitGroup
	joined, errs := make([]bool, len(groups)), make([]error, len(groups))
	for i, group := range groups.Groups() {
		members.Go(func() { joined[i], errs[i] = a.joinAndLeave(ctx, group) })
	}
	members.Wait()
	return slices.Contains(joined, true), cmp.Or(err, errors.Join(errs...))
}

// joinAndLeave waits until a group is stable. It does nothing if the group is empty then.
func (a *admin) joinAndLeave(ctx context.Context, group string) (hasJoined bool, _ error) {
	var join func() error
	err := retry(ctx, func(attemptCtx context.Context) error {
		classic, err := a.tools.DescribeGroups(attemptCtx, group)
		g := classic[group]
		switch {
		case err != nil || g.State == "Empty":
			return err
		case errors.Is(g.Err, kerr.GroupIDNotFound):
			consumer, err := a.tools.DescribeConsumerGroups(attemptCtx, group)
			if members := consumer[group].Members; len(members) > 0 {
				join = func() error { return a.joinConsumerGroup(ctx, group, members[0].SubscribedTopics) }
			}
			return err
		case g.State != "Stable":
			return cmp.Or(g.Err, errors.New("the group is rebalancing"))
		case !slices.Contains(standardAssignors, g.Protocol):
			return finalf("no member can be added to a group with the assignor %q", g.Protocol)
		}
		join = func() error { return a.joinClassicGroup(ctx, g) }
		return nil
	})
	if join == nil {
		return false, err
	}
	err = join()
	return err == nil, err
}

// joinClassicGroup joins a group, waits for the assignment, and leaves.
func (a *admin) joinClassicGroup(ctx context.Context, g kadm.DescribedGroup) error {
	subscription := kmsg.NewConsumerMemberMetadata()
	subscription.Topics = kadm.DescribedGroups{g.Group: g}.AssignedPartitions().Topics()
	req := kmsg.NewPtrJoinGroupRequest()
	req.Group, req.ProtocolType = g.Group, g.ProtocolType
	req.SessionTimeoutMillis = int32(memberSession.Milliseconds())
	req.RebalanceTimeoutMillis = req.SessionTimeoutMillis
	req.Protocols = []kmsg.JoinGroupRequestProtocol{{Name: g.Protocol, Metadata: subscription.AppendTo(nil)}}
	resp, err := req.RequestWith(ctx, a.client)
	if err != nil || resp.ErrorCode != kerr.MemberIDRequired.Code {
		return cmp.Or(err, errors.New("the coordinator has not given the member an id"))
	}
	req.MemberID = resp.MemberID
	defer a.leave(g.Group, req.MemberID)
	resp, err = req.RequestWith(ctx, a.client)
	if err == nil && resp.ErrorCode == 0 && resp.LeaderID != req.MemberID {
		syncReq := kmsg.NewPtrSyncGroupRequest()
		syncReq.Group, syncReq.MemberID, syncReq.Generation = g.Group, req.MemberID, resp.Generation
		syncReq.ProtocolType, syncReq.Protocol = resp.ProtocolType, resp.Protocol
		_, _ = syncReq.RequestWith(ctx, a.client) // it only waits for the assignment
	}
	return nil // other faults may have cut the rebalance short, but it has started
}

// joinConsumerGroup joins a group, waits until the other members have noticed it, and leaves.
func (a *admin) joinConsumerGroup(ctx context.Context, group string, topics []string) error {
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Group, req.MemberID, req.RebalanceTimeoutMillis = group, rand.Text(), int32(memberStay.Milliseconds())
	req.SubscribedTopicNames, req.Topics = append([]string{}, topics...), []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	defer a.leave(group, req.MemberID)
	resp, err := req.RequestWith(ctx, a.client)
	if err != nil {
		return err
	}
	if resp.ErrorCode == 0 {
		sleep(ctx, memberStay)
	}
	return kerr.ErrorForCode(resp.ErrorCode)
}

// leave removes a member from a group of either protocol. If that fails, the session of the member times out.
func (a *admin) leave(group, member string) {
	ctx, cancel := context.WithTimeout(context.Background(), leaveTimeout)
	defer cancel()
	req := kmsg.NewPtrLeaveGroupRequest()
	req.Group, req.Members = group, []kmsg.LeaveGroupRequestMember{{MemberID: member}}
	_, _ = req.RequestWith(ctx, a.client)
}
