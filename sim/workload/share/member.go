package share

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/checker/shareclient"
	"odradek/internal/wholebatch"
	"odradek/node/record"
	"odradek/node/wire"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// shareMember is a member of the share group. It polls the leaders of its partitions in turn.
type shareMember struct {
	*shareClient
	behavior shareclient.Behavior

	id          string
	epoch       int32
	heartbeatAt time.Duration // of the next one
	isConfirmed bool          // the last heartbeat has succeeded
	assigned    []int32
	sessions    map[int]*shareclient.Session // by the index of their node
}

// restart continues as a new member, and abandons the sessions.
func (m *shareMember) restart() {
	m.id, m.sessions = fmt.Sprint("member-", m.NewProcess()), map[int]*shareclient.Session{}
	m.epoch, m.heartbeatAt, m.isConfirmed, m.assigned = 0, 0, false, nil
}

func (m *shareMember) run(s *client.Script) {
	m.script = s
	for !m.Stopped || m.isDraining {
		if m.World.Now() >= m.heartbeatAt {
			m.heartbeat()
		}
		m.poll()
		if m.isDraining {
			s.Sleep(client.RetryAfter)
			continue
		}
		if len(m.sessions) > 0 && m.OneIn(m.LeaveEvery) {
			m.leave()
		}
		s.Sleep(m.Interval)
	}
}

func (m *shareMember) heartbeat() {
	req := &kmsg.ShareGroupHeartbeatRequest{Version: 1, GroupID: m.Group.Name, MemberID: m.id, MemberEpoch: m.epoch}
	if !m.isConfirmed {
		req.SubscribedTopicNames = []string{workload.QueueTopic}
	}
	resp, err := m.callCoordinator(wire.GroupKey, m.Group.Name, req)
	m.isConfirmed = err == nil
	if err == kerr.UnknownMemberID || err == kerr.FencedMemberEpoch {
		m.epoch = 0
	}
	if err != nil {
		return
	}
	got := resp.(*kmsg.ShareGroupHeartbeatResponse)
	m.epoch = got.MemberEpoch
	if got.Assignment != nil {
		m.assigned = assignedOf(got, m.Queue[0].TopicID)
	}
	if len(m.assigned) > 0 {
		m.heartbeatAt = m.World.Now() + workload.ShareHeartbeat
	}
}

// assignedOf returns the partitions of a topic in the assignment of a response.
func assignedOf(resp *kmsg.ShareGroupHeartbeatResponse, topicID [16]byte) []int32 {
	if resp.Assignment == nil {
		return nil
	}
	for _, t := range resp.Assignment.TopicPartitions {
		if t.TopicID == topicID {
			return t.Partitions
		}
	}
	return nil
}

// poll sends a request to each node that leads an assigned partition, and closes the sessions with other nodes.
func (m *shareMember) poll() {
	byNode := map[int][]int32{}
	for _, index := range m.assigned {
		if node, _, isKnown := m.client.Leader(m.Queue[index]); isKnown {
			byNode[node] = append(byNode[node], index)
		}
	}
	b := m.behavior
	if m.isDraining {
		b = b.Accepting()
		b.MaxWait = 2 * client.RetryAfter
	}
	for node := range m.Nodes {
		if len(byNode[node]) == 0 {
			m.closeSession(node)
			continue
		}
		if m.sessions[node] == nil {
			m.sessions[node] = &shareclient.Session{
				Leader: &shareLeader{shareClient: m.shareClient, node: node}, Node: int32(node) + 1,
				Member: checker.Membership{Group: m.Group.Name, MemberID: m.id},
				Topic:  workload.QueueTopic, TopicID: m.Queue[0].TopicID, Rand: m.World.Rand,
			}
		}
		if err := m.sessions[node].Poll(b, byNode[node]); err != nil {
			delete(m.sessions, node)
		}
	}
}

func (m *shareMember) closeSession(node int) {
	if s := m.sessions[node]; s != nil {
		_ = s.Close(m.behavior) // the history has the outcome
		delete(m.sessions, node)
	}
}

// leave ends the sessions or the membership in one of several ways.
func (m *shareMember) leave() {
	switch m.World.Rand.IntN(5) {
	case 0: // it opens its sessions again
		clear(m.sessions)
		return
	case 1: // it hangs, and its connections stay open
	case 2: // it crashes
		for _, c := range m.client.NodeClients {
			c.Close()
		}
	default:
		m.close()
	}
	m.restart()
}

// close closes the sessions, and leaves the group.
func (m *shareMember) close() {
	for _, node := range slices.Sorted(maps.Keys(m.sessions)) {
		m.closeSession(node)
	}
	m.epoch = -1
	m.heartbeat()
}

// shareLeader is the node of a session. It implements shareclient.Leader.
type shareLeader struct {
	*shareClient
	node        int // index
	incarnation int // of the node at the last request
}

// leaderProbe is a partition of the queue on the node with an index.
type leaderProbe struct {
	node      int
	partition int32
}

func (l *shareLeader) Now() int64 { return l.Env.Now() }

func (l *shareLeader) NewProcess() int32 { return l.Env.NewProcess() }

func (l *shareLeader) Invoke(op checker.Op) checker.ID { return l.History.Add(op) }

func (l *shareLeader) Complete(id checker.ID, op checker.Op) {
	l.History.CompleteShare(id, op)
	if op.Outcome != checker.OK && op.Kind == checker.AcquireOp {
		l.client.SetLeaderStale(l.Queue[op.TP.Partition])
	}
}

func (l *shareLeader) Call(req kmsg.Request) (kmsg.Response, error) {
	l.incarnation = l.Nodes[l.node].Incarnation()
	resp, err := l.script.Call(l.client, l.node, req)
	if err == client.ErrRefused {
		return nil, shareclient.ErrNotSent
	}
	if fetch, ok := req.(*kmsg.ShareFetchRequest); ok && err == nil {
		l.checkRecordLimit(fetch, resp.(*kmsg.ShareFetchResponse))
	}
	return resp, err
}

func (l *shareLeader) checkRecordLimit(req *kmsg.ShareFetchRequest, resp *kmsg.ShareFetchResponse) {
	count := int64(0)
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			for _, r := range p.AcquiredRecords {
				count += r.LastOffset - r.FirstOffset + 1
			}
		}
	}
	isExact := (req.Version >= 2 && req.ShareAcquireMode == 1) || req.MaxRecords == 0
	if (isExact && count > int64(req.MaxRecords)) || (req.MaxRecords < 500 && count > 2*int64(req.MaxRecords)) {
		l.ReportError("share-fetch: %s got %d records for a limit of %d", *req.MemberID, count, req.MaxRecords)
	}
}

// MinEpoch lets the replica confirm each new epoch: its shard may be behind the metadata of its node.
func (l *shareLeader) MinEpoch(partition int32) int64 {
	t, probe := l.Queue[partition], leaderProbe{l.node, partition}
	p := l.NewestPartition(t)
	if p != nil && kafka.NodeIndex(p.Leader, 0) == l.node && int64(p.LeaderEpoch) > l.epochs[probe] {
		epoch := p.LeaderEpoch
		if _, err := l.call(l.node, kafka.ListOffsetsRequest(t, epoch, checker.Earliest)); err == nil {
			l.epochs[probe] = max(l.epochs[probe], int64(epoch))
		}
	}
	return l.epochs[probe]
}

// MaxEpoch returns the epoch in the metadata of the node, or of the cluster if its process has ended.
func (l *shareLeader) MaxEpoch(partition int32) int64 {
	im := l.Nodes[l.node].Image()
	if im == nil || l.Nodes[l.node].Incarnation() != l.incarnation {
		im = l.CommittedImage()
	}
	if im == nil || !im.HasTopic(workload.QueueTopic) {
		return checker.Unknown
	}
	return int64(im.Topic(workload.QueueTopic).Partition(partition).LeaderEpoch)
}

// Decode also checks that each acquired offset is in an intact batch of the response.
func (l *shareLeader) Decode(x *shareclient.Result) (map[int64]checker.ShareRecord, error) {
	all, missing := map[int64]checker.ShareRecord{}, int64(0)
	for _, r := range x.AcquiredRecords {
		missing += r.LastOffset - r.FirstOffset + 1
	}
	for b, err := range record.Batches(x.Records) {
		if err != nil || record.Check(b) != nil {
			break
		}
		missing -= acquiredIn(x, b.BaseOffset(), b.LastOffset())
		var records []record.Record
		for r, err := range wholebatch.Records(b, l.codecs, 0) {
			if err == nil && !b.IsControl() {
				all[r.Offset], records = shareRecord(r), append(records, r)
			}
		}
		l.checkBatch(x, b, records)
	}
	if missing > 0 {
		l.ReportError("share-fetch: the intact batches of %s-%d lack %d of the acquired offsets %s",
			workload.QueueTopic, x.Partition, missing, kafka.AsJSON(x.AcquiredRecords))
		return nil, errors.New("damaged batches")
	}
	return all, nil
}

func shareRecord(r record.Record) checker.ShareRecord {
	return checker.ShareRecord{Offset: r.Offset, Value: client.NumberOf(r), Key: shareclient.KeyOf(r.Key)}
}
