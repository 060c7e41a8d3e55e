package groups

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/workload/kafka"
)

// This file contains the assignor: in the classic protocol the leader of the group, a client,
// assigns the partitions.

// assignor returns the name of the member's partition assignor.
func (m *member) assignor() string {
	if m.params.Cooperative {
		return "cooperative-sticky"
	}
	return "range"
}

// subscription returns the member's metadata for the leader: its topics and, with the
// cooperative protocol, the partitions that it owns and their generation.
func (m *member) subscription() []byte {
	meta := kmsg.NewConsumerMemberMetadata()
	meta.Topics = m.TopicNames
	if m.params.Cooperative {
		meta.Version, meta.Generation = 2, m.Membership.Generation
		for _, x := range m.owned {
			i := slices.IndexFunc(meta.OwnedPartitions, func(o kmsg.ConsumerMemberMetadataOwnedPartition) bool {
				return o.Topic == x.Topic
			})
			if i < 0 {
				o := kmsg.NewConsumerMemberMetadataOwnedPartition()
				o.Topic, i = x.Topic, len(meta.OwnedPartitions)
				meta.OwnedPartitions = append(meta.OwnedPartitions, o)
			}
			meta.OwnedPartitions[i].Partitions = append(meta.OwnedPartitions[i].Partitions, x.Index)
		}
	}
	return meta.AppendTo(nil)
}

// claim says that a member owns a partition since a generation.
type claim struct {
	member     string
	generation int32
}

// claims returns the owners of the partitions according to the members. If two members claim a
// partition, the one with the later generation owns it.
func (g *group) claims(members []kmsg.JoinGroupResponseMember) map[kafka.Partition]claim {
	all := map[kafka.Partition]claim{}
	for _, x := range members {
		var meta kmsg.ConsumerMemberMetadata
		if err := meta.ReadFrom(x.ProtocolMetadata); err != nil {
			g.ReportError("%s: the leader got invalid subscription metadata of member %s: %v", g.name, x.MemberID, err)
		}
		for _, o := range meta.OwnedPartitions {
			for _, t := range g.partitionsOf(o.Partitions, func(t kafka.Partition) bool { return t.Topic == o.Topic }) {
				if c, there := all[t]; !there || meta.Generation > c.generation {
					all[t] = claim{x.MemberID, meta.Generation}
				}
			}
		}
	}
	return all
}

// assign assigns to each member a range of the partitions of each topic. A partition that
// another member still owns is left out; it is assigned after that member has given it up.
func (g *group) assign(members []kmsg.JoinGroupResponseMember) (all []kmsg.SyncGroupRequestGroupAssignment) {
	members = slices.SortedFunc(slices.Values(members), func(a, b kmsg.JoinGroupResponseMember) int {
		return strings.Compare(a.MemberID, b.MemberID)
	})
	claims, n := g.claims(members), len(members)
	for i, x := range members {
		a := kmsg.NewConsumerMemberAssignment()
		for _, name := range g.TopicNames {
			t := kmsg.NewConsumerMemberAssignmentTopic()
			t.Topic = name
			for _, p := range g.allPartitions {
				from, to := i*int(g.partitionsPerTopic)/n, (i+1)*int(g.partitionsPerTopic)/n
				c, claimed := claims[p]
				if p.Topic == name && int(p.Index) >= from && int(p.Index) < to &&
					(!claimed || c.member == x.MemberID) {
					t.Partitions = append(t.Partitions, p.Index)
				}
			}
			a.Topics = append(a.Topics, t)
		}
		y := kmsg.NewSyncGroupRequestGroupAssignment()
		y.MemberID, y.MemberAssignment = x.MemberID, a.AppendTo(nil)
		all = append(all, y)
	}
	return all
}
