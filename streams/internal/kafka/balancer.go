package kafka

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/streams/internal/core"
)

// Balancer is a kgo.GroupBalancer that assigns tasks. It uses the consumer protocol, so tools show
// the partitions and lag of each instance. The user data is core.Member and core.Assignment as JSON.
type Balancer struct {
	Plan     *core.Plan
	Standbys int
	Address  string
	Status   func() *core.Status // of this member's worker; nil after its end
	Latest   core.Assignment     // set by ParseSyncAssignment
}

// ProtocolName depends on the layout, so the broker admits only instances with the same tasks.
func (b *Balancer) ProtocolName() string {
	return fmt.Sprintf("go-streams-2-%.6x", sha256.Sum256([]byte(b.Plan.Layout())))
}

// IsCooperative returns true: tasks keep running during a rebalance.
func (*Balancer) IsCooperative() bool { return true }

// JoinGroupMetadata reports the tasks and the state of this member.
func (b *Balancer) JoinGroupMetadata(topics []string, _ map[string][]int32, generation int32) []byte {
	member := core.Member{Address: b.Address, Generation: generation}
	if status := b.Status(); status != nil {
		member.Tasks = status.Local
	}
	metadata := kmsg.ConsumerMemberMetadata{Topics: topics, UserData: toJSON(member)}
	return metadata.AppendTo(nil)
}

// ParseSyncAssignment sets Latest, and returns the inputs of its active tasks.
func (b *Balancer) ParseSyncAssignment(data []byte) (map[string][]int32, error) {
	var assignment kmsg.ConsumerMemberAssignment
	if err := assignment.ReadFrom(data); err != nil {
		return nil, fmt.Errorf("assignment: %w", err)
	}
	b.Latest = core.Assignment{}
	if err := json.Unmarshal(assignment.UserData, &b.Latest); err != nil {
		return nil, fmt.Errorf("assignment: %w", err)
	}
	return kgo.ParseConsumerSyncAssignment(data)
}

// MemberBalancer computes the assignments on the leader.
func (b *Balancer) MemberBalancer(
	joined []kmsg.JoinGroupResponseMember,
) (kgo.GroupMemberBalancer, map[string]struct{}, error) {
	members := make([]core.Member, len(joined))
	for i, m := range joined {
		var metadata kmsg.ConsumerMemberMetadata
		err := metadata.ReadFrom(m.ProtocolMetadata)
		if err == nil {
			err = json.Unmarshal(metadata.UserData, &members[i])
		}
		if err != nil {
			return nil, nil, fmt.Errorf("metadata of member %s: %w", m.MemberID, err)
		}
	}
	result := balance{plan: b.Plan}
	for i, a := range core.Assign(b.Plan, members, b.Standbys) {
		result.assignments = append(result.assignments,
			kmsg.SyncGroupRequestGroupAssignment{MemberID: joined[i].MemberID, MemberAssignment: b.encode(a)})
	}
	topics := map[string]struct{}{}
	for _, s := range b.Plan.Sources {
		topics[s.Topic] = struct{}{}
	}
	return result, topics, nil
}

func (b *Balancer) encode(a core.Assignment) []byte {
	var inputs []core.Partition
	for _, task := range a.Active {
		inputs = append(inputs, b.Plan.Tasks[task].Inputs()...)
	}
	assignment := kmsg.ConsumerMemberAssignment{UserData: toJSON(a)}
	for topic, group := range ByTopic(slices.Values(inputs)) {
		t := kmsg.ConsumerMemberAssignmentTopic{Topic: topic}
		for _, p := range group {
			t.Partitions = append(t.Partitions, p.Index)
		}
		assignment.Topics = append(assignment.Topics, t)
	}
	return assignment.AppendTo(nil)
}

// toJSON encodes a value that consists of strings and integers, which cannot fail.
func toJSON(value any) []byte {
	data, _ := json.Marshal(value)
	return data
}

// balance is a kgo.GroupMemberBalancerOrError with a finished result.
type balance struct {
	plan        *core.Plan
	assignments []kmsg.SyncGroupRequestGroupAssignment
}

func (b balance) IntoSyncAssignment() []kmsg.SyncGroupRequestGroupAssignment { return b.assignments }
func (b balance) Balance(map[string]int32) kgo.IntoSyncAssignment            { return b }

// BalanceOrError fails if partitions were added. One leader after the other then makes a new plan.
func (b balance) BalanceOrError(partitions map[string]int32) (kgo.IntoSyncAssignment, error) {
	for topic, n := range partitions {
		if n > b.plan.Partitions[topic] {
			return nil, fmt.Errorf("topic %s now has %d partitions", topic, n)
		}
	}
	return b, nil
}
