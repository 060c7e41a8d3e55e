package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Group is the description of a group.
type Group struct {
	Name        string
	Type        string // ConsumerGroup, ClassicGroup or ShareGroup
	State       string
	Strategy    string // assignor, or protocol of a classic group
	Epoch       int32  // group epoch; -1 for a classic group
	TargetEpoch int32  // epoch of the target assignment; -1 for a classic group
	Coordinator kadm.BrokerDetail
	Members     []Member
}

// Member is a member of a group.
type Member struct {
	ID, Instance, Host, Client string
	Epoch                      int32 // -1 for a classic group
	Assigned, Target           kadm.TopicsSet
	IsUpgraded                 bool // it uses the consumer protocol
}

// Types of groups, as Kafka's tools name them.
const (
	ConsumerGroup = "Consumer"
	ClassicGroup  = "Classic"
	ShareGroup    = "Share"
)

// DescribeGroup returns the description of a group. It tries the consumer protocol (KIP-848) first;
// for a classic group the broker answers GROUP_ID_NOT_FOUND.
func DescribeGroup(ctx context.Context, adm *kadm.Client, name string) (*Group, error) {
	modern, err := adm.DescribeConsumerGroups(ctx, name)
	if err == nil {
		err = modern[name].Err
	}
	if err == nil {
		g := modern[name]
		return fromConsumerGroup(&g), nil
	}
	if !errors.Is(err, kerr.GroupIDNotFound) && !errors.Is(err, kerr.UnsupportedVersion) {
		return nil, fmt.Errorf("group %s: %w", name, err)
	}
	classic, err := adm.DescribeGroups(ctx, name)
	if err == nil {
		err = classic[name].Err
	}
	if err != nil {
		return nil, fmt.Errorf("group %s: %w", name, err)
	}
	g := classic[name]
	if g.State == "Dead" {
		return nil, fmt.Errorf("group %s: %w", name, kerr.GroupIDNotFound)
	}
	return fromClassicGroup(&g), nil
}

func fromConsumerGroup(d *kadm.DescribedConsumerGroup) *Group {
	g := &Group{Name: d.Group, Type: ConsumerGroup, State: d.State, Strategy: d.AssignorName,
		Epoch: d.Epoch, TargetEpoch: d.AssignmentEpoch, Coordinator: d.Coordinator}
	for _, m := range d.Members {
		g.Members = append(g.Members,
			Member{ID: m.MemberID,
				Instance:   stringOrEmpty(m.InstanceID),
				Host:       m.ClientHost,
				Client:     m.ClientID,
				Epoch:      m.MemberEpoch,
				Assigned:   m.Assignment,
				Target:     m.TargetAssignment,
				IsUpgraded: m.MemberType == 1})
	}
	return g
}

func fromClassicGroup(d *kadm.DescribedGroup) *Group {
	g := &Group{
		Name:        d.Group,
		Type:        ClassicGroup,
		State:       d.State,
		Strategy:    d.Protocol,
		Epoch:       -1,
		TargetEpoch: -1,
		Coordinator: d.Coordinator,
	}
	for _, m := range d.Members {
		x := Member{
			ID:       m.MemberID,
			Instance: stringOrEmpty(m.InstanceID),
			Host:     m.ClientHost,
			Client:   m.ClientID,
			Epoch:    -1,
			Assigned: kadm.TopicsSet{},
		}
		if a, ok := m.Assigned.AsConsumer(); ok {
			for _, t := range a.Topics {
				x.Assigned.Add(t.Topic, t.Partitions...)
			}
		}
		g.Members = append(g.Members, x)
	}
	return g
}

func stringOrEmpty(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

// Position is a group's committed offset in one partition.
type Position struct {
	Topic       string
	Partition   int32
	Committed   int64 // -1 if nothing is committed
	LogEnd      int64 // -1 if unknown
	Owner       *Member
	LeaderEpoch int32 // of the committed offset; -1 if unknown
}

// Lag returns the number of records after the committed offset, or -1 if it is unknown.
func (p *Position) Lag() int64 {
	if p.Committed < 0 || p.LogEnd < 0 {
		return -1
	}
	return max(p.LogEnd-p.Committed, 0)
}

// FetchPositions returns the partitions for which the group has committed an offset or has an
// owner, sorted.
func FetchPositions(ctx context.Context, cl *kgo.Client, g *Group) ([]Position, error) {
	committed, err := kadm.NewClient(cl).FetchOffsets(ctx, g.Name)
	if err != nil {
		return nil, fmt.Errorf("offsets of group %s: %w", g.Name, err)
	}
	found := map[Partition]*Position{}
	at := func(p Partition) *Position {
		if found[p] == nil {
			found[p] = &Position{Topic: p.Topic, Partition: p.Index, Committed: -1, LogEnd: -1, LeaderEpoch: -1}
		}
		return found[p]
	}
	var failed error
	committed.Each(func(o kadm.OffsetResponse) {
		failed = cmp.Or(failed, o.Err)
		p := at(Partition{o.Topic, o.Partition})
		p.Committed, p.LeaderEpoch = o.At, o.LeaderEpoch
	})
	for i := range g.Members {
		g.Members[i].Assigned.Each(func(topic string, index int32) {
			at(Partition{topic, index}).Owner = &g.Members[i]
		})
	}
	if failed != nil {
		return nil, fmt.Errorf("offsets of group %s: %w", g.Name, failed)
	}
	return withLogEnds(ctx, cl, found)
}

// withLogEnds adds the log ends, and returns the positions sorted by partition.
func withLogEnds(ctx context.Context, cl *kgo.Client, found map[Partition]*Position) (all []Position, err error) {
	partitions := Sorted(found)
	ends := kadm.ListedOffsets{}
	if len(partitions) > 0 {
		ends, err = ListOffsets(ctx, cl, LogEnd, partitions)
		if err != nil {
			return nil, fmt.Errorf("log ends: %w", err)
		}
	}
	for _, p := range partitions {
		if end, ok := ends.Lookup(p.Topic, p.Index); ok && end.Err == nil {
			found[p].LogEnd = end.Offset
		}
		all = append(all, *found[p])
	}
	return all, nil
}
