package torture

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/checker/shareclient"
	"odradek/models"
)

// shareMember is a member of a share group. It polls the leaders of its partitions in turn.
type shareMember struct {
	*member
	ctx      context.Context // of its requests
	behavior shareclient.Behavior

	epoch       int32
	refreshedAt time.Time // of assigned and leaders
	assigned    []int32
	leaders     map[int32]kmsg.MetadataResponseTopicPartition // by partition
	sessions    map[int32]*shareclient.Session                // by broker
}

// newShareMemberID returns a random id in the form of Kafka's UUIDs, which some of its versions require.
func newShareMemberID() string {
	return base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, "%016x", rand.Uint64()))
}

func (w *workload) newShareMember(ctx context.Context, cl *kgo.Client) *shareMember {
	m := &shareMember{
		member: w.newMember(cl), ctx: ctx,
		leaders: map[int32]kmsg.MetadataResponseTopicPartition{}, sessions: map[int32]*shareclient.Session{},
		behavior: shareclient.Behavior{
			Version: 2, RecordLimit: rand.IntN(2) == 0, MaxRecords: 5 + rand.Int32N(100), MinBytes: 1,
			MaxBytes: maxFetchBytes, MaxWait: retryPause,
			ReleaseEvery: 8, RejectEvery: 20, PoisonEvery: 37, StallEvery: 100, MaxStall: shareLock * 3 / 2,
		},
	}
	m.as.MemberID = newShareMemberID()
	return m
}

// run takes part in the group until the member's time is over. Some members then only drop their connections to the
// leaders.
func (m *shareMember) run() {
	until := time.Now().Add(maxMembership/4 + rand.N(maxMembership))
	for time.Now().Before(until) && sleep(m.running, m.pollPause()) {
		if err := m.poll(); err != nil {
			m.progress.fail(err)
		}
	}
	if m.running.Err() == nil && rand.IntN(3) == 0 {
		clear(m.sessions)
	}
	m.close()
}

// close closes the sessions, and leaves the group.
func (m *shareMember) close() {
	for _, s := range m.sessions {
		_ = s.Close(m.behavior) // the history has the outcome
	}
	for range leaveAttempts {
		m.epoch = -1
		if err := m.heartbeat(); err == nil || isRefusal(err) || !sleep(m.ctx, heartbeatInterval) {
			return
		}
	}
}

func (m *shareMember) heartbeat() error {
	req := &kmsg.ShareGroupHeartbeatRequest{
		GroupID: m.topic, MemberID: m.as.MemberID, MemberEpoch: m.epoch, SubscribedTopicNames: []string{m.topic},
	}
	resp, err := call(m.ctx, m.member, req, 0, func(r *kmsg.ShareGroupHeartbeatResponse) int16 { return r.ErrorCode })
	if isRefusal(err) {
		m.epoch = 0
	}
	if err != nil {
		return err
	}
	m.epoch = resp.MemberEpoch
	if resp.Assignment != nil {
		m.assigned = nil
		for _, t := range resp.Assignment.TopicPartitions {
			m.assigned = append(m.assigned, t.Partitions...)
		}
	}
	return nil
}

func (m *shareMember) findLeaders() error {
	metadata, err := m.describe(m.ctx, m.client, m.topic)
	if err != nil {
		return err
	}
	for _, p := range metadata.Topics[0].Partitions {
		m.leaders[p.Partition] = p
	}
	return nil
}

// poll sends a request to each leader of an assigned partition, and closes the sessions with other brokers.
func (m *shareMember) poll() (problem error) {
	if time.Since(m.refreshedAt) > heartbeatInterval {
		problem = errors.Join(m.heartbeat(), m.findLeaders())
		m.refreshedAt = time.Now()
	}
	byNode := map[int32][]int32{}
	for partition := range m.partitions {
		if p, isKnown := m.leaders[partition]; isKnown && p.Leader >= 0 && slices.Contains(m.assigned, partition) {
			byNode[p.Leader] = append(byNode[p.Leader], partition)
		}
	}
	for node, s := range m.sessions {
		if byNode[node] == nil {
			problem = errors.Join(problem, s.Close(m.behavior))
			delete(m.sessions, node)
		}
	}
	for node, partitions := range byNode {
		if m.sessions[node] == nil {
			m.sessions[node] = &shareclient.Session{
				Leader: &shareLeader{shareMember: m, node: node, epochs: map[int32]int32{}}, Node: node,
				Member: m.as, Topic: m.topic, TopicID: m.topicID, Rand: rand.New(rand.NewPCG(rand.Uint64(), 0)),
			}
		}
		if err := m.sessions[node].Poll(m.behavior, partitions); err != nil {
			problem = errors.Join(problem, err)
			delete(m.sessions, node)
		}
	}
	return problem
}

// shareLeader is the broker of a session. It implements shareclient.Leader.
type shareLeader struct {
	*shareMember
	node   int32
	epochs map[int32]int32 // by partition: the largest leader epoch that the broker has confirmed
}

func (l *shareLeader) Now() int64        { return l.history.now() }
func (l *shareLeader) NewProcess() int32 { return l.newProcess() }

// Invoke records nothing: all clients have returned before the history is checked.
func (l *shareLeader) Invoke(checker.Op) checker.ID { return 0 }

func (l *shareLeader) Complete(_ checker.ID, op checker.Op) {
	l.history.Add(op)
	if op.Outcome != checker.OK {
		l.progress.fail(errors.New(op.Reason))
		return
	}
	for _, r := range op.Shared {
		if r.Type == models.Accept {
			l.progress.succeed(op.TP.Partition, op.Invoke, l.history)
		}
	}
}

func (l *shareLeader) Call(req kmsg.Request) (kmsg.Response, error) {
	resp, err := l.request(l.ctx, l.client.Broker(int(l.node)), req)
	if err == nil {
		l.behavior.Version = resp.GetVersion()
	}
	if dial, ok := errors.AsType[*net.OpError](err); ok && dial.Op == "dial" {
		return nil, fmt.Errorf("%w: %w", shareclient.ErrNotSent, err)
	}
	return resp, err
}

func (l *shareLeader) MinEpoch(partition int32) int64 {
	p := l.leaders[partition]
	if p.Leader == l.node && p.LeaderEpoch > l.epochs[partition] && l.leadsIn(partition, p.LeaderEpoch) {
		l.epochs[partition] = p.LeaderEpoch
	}
	return int64(l.epochs[partition])
}

func (l *shareLeader) MaxEpoch(partition int32) int64 {
	if !l.leadsIn(partition, l.epochs[partition]) {
		return checker.Unknown
	}
	return int64(l.epochs[partition])
}

// leadsIn reports whether the broker confirms that it leads a partition in an epoch.
func (l *shareLeader) leadsIn(partition, epoch int32) bool {
	req, p := kmsg.NewPtrListOffsetsRequest(), kmsg.NewListOffsetsRequestTopicPartition()
	p.Partition, p.CurrentLeaderEpoch, p.Timestamp = partition, epoch, checker.Earliest
	req.Topics = []kmsg.ListOffsetsRequestTopic{
		{Topic: l.topic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{p}},
	}
	resp, err := l.request(l.ctx, l.client.Broker(int(l.node)), req)
	if err != nil {
		return false
	}
	topics := resp.(*kmsg.ListOffsetsResponse).Topics
	return len(topics) == 1 && len(topics[0].Partitions) == 1 && topics[0].Partitions[0].ErrorCode == 0
}

func (l *shareLeader) Decode(x *shareclient.Result) (map[int64]checker.ShareRecord, error) {
	batches := &kmsg.FetchResponseTopicPartition{RecordBatches: x.Records}
	fetched, _ := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{}, batches, kgo.DefaultDecompressor(), nil)
	all := map[int64]checker.ShareRecord{}
	for _, r := range fetched.Records {
		l.checkFields(x.Partition, r)
		all[r.Offset] = shareRecord(r)
	}
	return all, fetched.Err
}
