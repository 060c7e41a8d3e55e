package offsets

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// Committer commits offsets at a group's coordinator and fetches committed offsets.
type Committer struct {
	*client.Env
	Client     *client.Client
	Process    int32
	Membership checker.Membership // sent with each commit; its group is the one whose offsets are fetched
	Node       int                // index of the coordinator; -1: unknown
	commits    *int               // so far; the number makes the metadata of each commit unique

	// wait for the transactions that commit offsets, instead of reading the offsets before (require_stable)
	StableOffsets bool
}

// NewCommitter returns a committer for a group, without a member id.
func NewCommitter(e *client.Env, group string) Committer {
	process := e.NewProcess()
	by := checker.Membership{Group: group, Generation: int32(checker.Unknown)}
	return Committer{
		Env:        e,
		Client:     e.NewClient(fmt.Sprintf("%s-%d", group, process)),
		Process:    process,
		Membership: by,
		Node:       -1,
		commits:    new(int),
	}
}

// FindCoordinator asks a random node for the coordinator, and pauses if it was not found.
func (m *Committer) FindCoordinator(s *client.Script) {
	req := kmsg.NewPtrFindCoordinatorRequest()
	req.Version, req.CoordinatorKeys = m.RandomVersion(req, 4), []string{m.Membership.Group}
	resp, err := s.Call(m.Client, m.RandomNode(), req)
	if err == nil {
		x := resp.(*kmsg.FindCoordinatorResponse).Coordinators[0]
		m.Node = kafka.NodeIndex(x.NodeID, x.ErrorCode)
	}
	if m.Node < 0 {
		s.Sleep(2 * client.RetryAfter)
	}
}

// FetchOffset fetches the committed offset of a partition.
func (m *Committer) FetchOffset(s *client.Script, t kafka.Partition) (offset int64, code int16, err error) {
	req := kmsg.NewPtrOffsetFetchRequest()
	req.Version, req.RequireStable = 8, m.World.Rand.IntN(2) == 0 || m.StableOffsets
	x := kmsg.NewOffsetFetchRequestGroup()
	x.Group = m.Membership.Group
	topic := kmsg.NewOffsetFetchRequestGroupTopic()
	topic.Topic, topic.Partitions = t.Topic, []int32{t.Index}
	x.Topics = append(x.Topics, topic)
	req.Groups = append(req.Groups, x)
	id := m.History.InvokeOffsetFetch(m.Process, m.Now(), t.ForChecker(), m.Membership, int64(m.Node))
	resp, err := s.Call(m.Client, m.Node, req)
	code, offset, metadata := int16(0), checker.Unknown, ""
	if err == nil {
		got := resp.(*kmsg.OffsetFetchResponse).Groups[0]
		code = got.ErrorCode
		if code == 0 && len(got.Topics) > 0 {
			p := got.Topics[0].Partitions[0]
			code, offset = p.ErrorCode, p.Offset
			if p.Metadata != nil {
				metadata = *p.Metadata
			}
		}
	}
	if err != nil || code != 0 {
		m.History.Fail(id, m.Now(), kafka.ErrorText(code, err))
	} else {
		m.History.OKOffsetFetch(id, m.Now(), offset, metadata)
	}
	return offset, code, err
}

// NewMetadata returns the metadata of the next commit, which no other one has.
func (m *Committer) NewMetadata() string {
	*m.commits++
	return fmt.Sprintf("%d-%d", m.Process, *m.commits)
}

// CommitOffset commits an offset for a partition, as the member that membership describes.
func (m *Committer) CommitOffset(
	s *client.Script, membership checker.Membership, partition kafka.Partition, offset int64,
) (code int16, err error) {
	metadata := m.NewMetadata()
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version = 9
	req.Group = membership.Group
	req.MemberID = membership.MemberID
	req.Generation = membership.Generation
	if membership.InstanceID != "" {
		req.InstanceID = &membership.InstanceID
	}
	t := kmsg.NewOffsetCommitRequestTopic()
	t.Topic = partition.Topic
	p := kmsg.NewOffsetCommitRequestTopicPartition()
	p.Partition, p.Offset, p.Metadata = partition.Index, offset, &metadata
	t.Partitions = append(t.Partitions, p)
	req.Topics = append(req.Topics, t)
	l := m.Env
	id := l.History.InvokeOffsetCommit(m.Process, l.Now(), partition.ForChecker(),
		checker.Commit{Membership: membership, Node: int64(m.Node), Offset: offset, Metadata: metadata})
	resp, err := s.Call(m.Client, m.Node, req)
	if err == nil {
		code = resp.(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode
	}
	switch {
	case client.MayHaveTakenEffect(code, err):
		l.History.Indeterminate(id, l.Now(), kafka.ErrorText(code, err))
	case err != nil || code != 0:
		l.History.Fail(id, l.Now(), kafka.ErrorText(code, err))
	default:
		l.History.OK(id, l.Now())
	}
	return code, err
}
