package inprocess

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
)

// CoordinatorType is a key type of FindCoordinator.
type CoordinatorType int8

// The types of coordinators.
const (
	GroupCoordinator CoordinatorType = iota
	TransactionCoordinator
)

// coordinatorTopics has the topic whose leaders are the coordinators, by CoordinatorType.
var coordinatorTopics = [...]string{meta.OffsetsTopic, meta.TransactionsTopic}

// Coordinator waits until a group or transactional id has an available coordinator, and returns it.
func (c *Cluster) Coordinator(ctx context.Context, kind CoordinatorType, key string) (node int, err error) {
	err = retry(ctx, func(ctx context.Context) error {
		_, err := c.metadata(ctx)
		if err != nil {
			return err
		}
		req := kmsg.NewPtrFindCoordinatorRequest()
		req.CoordinatorType, req.CoordinatorKeys = int8(kind), []string{key}
		resp, err := req.RequestWith(ctx, c.admin.client)
		if err != nil {
			return err
		}
		found := resp.Coordinators[0]
		node = int(found.NodeID)
		if found.ErrorCode == 0 && !slices.Contains(c.availableNodes(), found.NodeID) {
			return fmt.Errorf("the coordinator, node %d, is not available", node)
		}
		return kerr.ErrorForCode(found.ErrorCode)
	})
	return node, err
}

// MoveCoordinator gives a group or transactional id another coordinator. All others of its type that have the
// same coordinator move, too.
func (c *Cluster) MoveCoordinator(ctx context.Context, kind CoordinatorType, key string) error {
	old, err := c.Coordinator(ctx, kind, key)
	if err != nil {
		return err
	}
	return c.moveLeaders(ctx, func(topic string, p partitionState) bool {
		return topic == coordinatorTopics[kind] && p.leader == int32(old)
	})
}

var errNoMembers = errors.New("the group has no members")

// Rebalance waits until a group has members, and removes them, as the end of their sessions would.
func (c *Cluster) Rebalance(ctx context.Context, group string) error {
	return retry(ctx, func(ctx context.Context) error { return c.removeMembers(ctx, group) })
}

// rebalanceAll removes the members of all groups, and reports whether there were any.
func (c *Cluster) rebalanceAll(ctx context.Context) (hadMembers bool, err error) {
	err = retry(ctx, func(ctx context.Context) error {
		groups, err := c.admin.tools.ListGroups(ctx)
		if len(groups) > 0 {
			err = nil // it is that of a node that is not the coordinator
		}
		for group := range groups {
			removeErr := c.removeMembers(ctx, group)
			hadMembers = hadMembers || removeErr == nil
			if removeErr != errNoMembers {
				err = cmp.Or(err, removeErr)
			}
		}
		return err
	})
	return hadMembers, err
}

func (c *Cluster) removeMembers(ctx context.Context, group string) error {
	members, err := c.members(ctx, group)
	if err != nil {
		return err
	}
	if len(members) == 0 {
		return errNoMembers
	}
	req := kmsg.NewPtrLeaveGroupRequest()
	req.Group, req.Members = group, members
	resp, err := req.RequestWith(ctx, c.admin.client)
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(resp.ErrorCode) // a member with an error of its own has left already
}

// members returns the members of a group of either protocol.
func (c *Cluster) members(ctx context.Context, group string) (members []kmsg.LeaveGroupRequestMember, _ error) {
	classic, err := c.admin.tools.DescribeGroups(ctx, group)
	if err != nil {
		return nil, err
	}
	for _, m := range classic[group].Members {
		members = append(members, kmsg.LeaveGroupRequestMember{MemberID: m.MemberID, InstanceID: m.InstanceID})
	}
	if !errors.Is(classic[group].Err, kerr.GroupIDNotFound) {
		return members, classic[group].Err
	}
	consumer, err := c.admin.tools.DescribeConsumerGroups(ctx, group)
	for _, m := range consumer[group].Members {
		members = append(members, kmsg.LeaveGroupRequestMember{MemberID: m.MemberID, InstanceID: m.InstanceID})
	}
	if errors.Is(consumer[group].Err, kerr.GroupIDNotFound) {
		return nil, err
	}
	return members, cmp.Or(err, consumer[group].Err)
}
