package admin

import (
	"context"
	"fmt"
	"slices"
	"strings"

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
	responses, err := sendToAll[*kmsg.ListGroupsResponse](ctx, cl, kmsg.NewPtrListGroupsRequest())
	if err != nil {
		return nil, fmt.Errorf("list groups: %w", err)
	}
	for _, resp := range responses {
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
