package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// DescribeShareGroup returns the description of a share group. Other groups are GROUP_ID_NOT_FOUND.
func DescribeShareGroup(ctx context.Context, adm *kadm.Client, name string) (*Group, error) {
	all, err := adm.DescribeShareGroups(ctx, name)
	d := all[name]
	if err := cmp.Or(err, d.Err); err != nil {
		return nil, fmt.Errorf("group %s: %w", name, err)
	}
	g := &Group{Name: name, Type: ShareGroup, State: d.GroupState, Strategy: d.Assignor,
		Epoch: d.GroupEpoch, TargetEpoch: d.AssignmentEpoch, Coordinator: d.Coordinator}
	for _, m := range d.Members {
		g.Members = append(g.Members, Member{
			ID: m.MemberID, Host: m.ClientHost, Client: m.ClientID, Epoch: m.MemberEpoch, Assigned: m.Assignment,
		})
	}
	return g, nil
}

// FindShareGroup is like DescribeShareGroup, but returns nil if the cluster has no such share group.
func FindShareGroup(ctx context.Context, adm *kadm.Client, name string) (*Group, error) {
	g, err := DescribeShareGroup(ctx, adm, name)
	if errors.Is(err, kerr.GroupIDNotFound) || errors.Is(err, kerr.UnsupportedVersion) || IsUnsupported(err) {
		return nil, nil
	}
	return g, err
}

// ShareOffsets returns the start offsets and the lag of a share group, sorted by partition.
func ShareOffsets(ctx context.Context, adm *kadm.Client, group string) ([]kadm.ShareOffset, error) {
	all, err := adm.DescribeShareGroupOffsets(ctx, group)
	if err := cmp.Or(err, all[group].Err); err != nil {
		return nil, fmt.Errorf("offsets of group %s: %w", group, err)
	}
	offsets := all[group].Offsets.Sorted()
	for i, o := range offsets {
		if o.Err != nil {
			offsets[i].StartOffset, offsets[i].LeaderEpoch, offsets[i].Lag = -1, -1, -1
		}
	}
	return offsets, nil
}

// OffsetStore reads and resets the committed offsets of a consumer group, or the start offsets of a share group.
type OffsetStore struct {
	Client  *kadm.Client
	Group   string
	IsShare bool
}

// Fetch returns the offsets, and the partitions that a reset of all topics covers.
func (s OffsetStore) Fetch(ctx context.Context) (kadm.OffsetResponses, kadm.TopicsSet, error) {
	if !s.IsShare {
		committed, err := s.Client.FetchOffsets(ctx, s.Group)
		return committed, CommittedPartitions(committed), err
	}
	all, err := ShareOffsets(ctx, s.Client, s.Group)
	starts, set := kadm.OffsetResponses{}, kadm.TopicsSet{}
	for _, o := range all {
		starts.Add(kadm.OffsetResponse{Offset: kadm.Offset{Topic: o.Topic, Partition: o.Partition, At: o.StartOffset}})
		set.Add(o.Topic, o.Partition)
		err = cmp.Or(err, o.Err)
	}
	return starts, set, err
}

// Reset stores new offsets. The group must have no members.
func (s OffsetStore) Reset(ctx context.Context, plan []PartitionReset) error {
	if !s.IsShare {
		return s.Client.CommitAllOffsets(ctx, s.Group, OffsetsToCommit(plan))
	}
	results, err := s.Client.AlterShareGroupOffsets(ctx, s.Group, OffsetsToCommit(plan))
	return cmp.Or(err, results.Error())
}

// DeleteShareOffsetsRequest returns the request that removes the state of a share group for whole topics.
func DeleteShareOffsetsRequest(group string, topics []string) *kmsg.DeleteShareGroupOffsetsRequest {
	req := &kmsg.DeleteShareGroupOffsetsRequest{GroupID: group}
	for _, topic := range topics {
		req.Topics = append(req.Topics, kmsg.DeleteShareGroupOffsetsRequestTopic{Topic: topic})
	}
	return req
}
