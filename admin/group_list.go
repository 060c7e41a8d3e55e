package admin

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// ListedGroup is an entry of the list of groups.
type ListedGroup struct {
	Group, Type, State string
	Protocol           string // "consumer", "connect", ...; "" for a group that only stores offsets
}

// ListGroups returns all groups, sorted by name. It sends one request to each broker, which returns the
// groups that it coordinates.
func ListGroups(ctx context.Context, cl *kgo.Client) (all []ListedGroup, err error) {
	for _, shard := range cl.RequestSharded(ctx, kmsg.NewPtrListGroupsRequest()) {
		if shard.Err != nil {
			return nil, fmt.Errorf("list groups: %w", shard.Err)
		}
		resp := shard.Resp.(*kmsg.ListGroupsResponse)
		if err := kerr.ErrorForCode(resp.ErrorCode); err != nil {
			return nil, fmt.Errorf("list groups of broker %d: %w", shard.Meta.NodeID, err)
		}
		for _, g := range resp.Groups {
			all = append(all, ListedGroup{g.Group, groupTypeOf(g.GroupType), g.GroupState, g.ProtocolType})
		}
	}
	slices.SortFunc(all, func(a, b ListedGroup) int { return strings.Compare(a.Group, b.Group) })
	return all, nil
}

// groupTypeOf returns the type of a group. Before ListGroups v5 brokers did not return it, and
// all groups were classic.
func groupTypeOf(groupType string) string {
	if groupType == "" {
		return ClassicGroup
	}
	return strings.ToUpper(groupType[:1]) + groupType[1:]
}
