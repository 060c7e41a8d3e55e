package torture

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
)

const (
	groupMembers      = 2
	leaveAttempts     = 5
	heartbeatInterval = 500 * time.Millisecond
	rebalanceTimeout  = 20 * time.Second
	maxMembership     = 30 * time.Second // then a member leaves, and a new one joins
)

// groupProtocol is how a member gets and keeps its partitions.
type groupProtocol interface {
	// heartbeat joins the group or shows that the member is alive, and applies a new assignment.
	heartbeat(ctx context.Context) error
	leave(ctx context.Context) error
}

// member is a member of a group. It reads the partitions that it owns, and commits after each fetch with records.
type member struct {
	*workload
	client      *kgo.Client
	process     int32
	coordinator int32 // noNode if it must be looked up
	as          checker.Membership
	owned       map[int32]*reader // nil for a partition whose committed offset is not known yet
	lastCommit  checker.Op        // the last one that was acknowledged; zero if there is none
}

func (w *workload) newMember(cl *kgo.Client) *member {
	return &member{
		workload: w, client: cl, process: w.newProcess(), coordinator: noNode,
		as: checker.Membership{Group: w.topic, Generation: -1}, owned: map[int32]*reader{},
	}
}

func (w *workload) startGroup(newProtocol func(*member) groupProtocol) {
	w.progress = newProgress(int(w.partitions))
	w.startProducers(1, w.newRecord, func(*kgo.Record, int64, error) {})
	for range groupMembers {
		w.spawn(func(cl *kgo.Client) {
			m := w.newMember(cl)
			m.run(newProtocol(m))
		})
	}
}

// errRemoved means that the group no longer knows a member.
var errRemoved = errors.New("the member was removed from the group")

// run takes part in the group until the member's time is over, or it is removed.
func (m *member) run(protocol groupProtocol) {
	until := time.Now().Add(maxMembership/4 + rand.N(maxMembership*3/4))
	var lastHeartbeat time.Time
	var err error
	for turn := 0; err != errRemoved && sleep(m.running, max(m.pollPause()/2, retryPause/2)); turn++ {
		if err == nil && len(m.owned) > 0 && time.Now().After(until) {
			break
		}
		err = nil
		if time.Since(lastHeartbeat) >= heartbeatInterval {
			err = protocol.heartbeat(m.running)
			lastHeartbeat = time.Now()
		}
		if owned := m.ownedPartitions(); err == nil && len(owned) > 0 {
			err = m.consume(owned[turn%len(owned)])
		}
		if err != nil && m.running.Err() == nil {
			m.progress.fail(err)
		}
	}
	m.revokeAll()
	if m.as.MemberID != "" {
		m.leaveGroup(protocol)
	}
}

// leaveGroup tries several times to reach the coordinator, which would otherwise wait for the end of the session.
func (m *member) leaveGroup(protocol groupProtocol) {
	op := m.newOp(checker.LeaveOp, noPartition)
	var err error
	for range leaveAttempts {
		err = protocol.leave(m.connected)
		if m.coordinator != noNode || !sleep(m.connected, heartbeatInterval) {
			break
		}
	}
	m.history.complete(op, err, checker.Indeterminate)
	if err == nil && m.repeatLastCommit() { // the checker cannot judge it: a member may join again with its id
		m.history.report("fenced-commit", m.lastCommit.TP, "group %s: accepted from %s after it had left",
			m.as.Group, m.as.MemberID)
	}
}

// repeatLastCommit commits again with the member id and generation of the last commit, as a client that has missed a
// rebalance does. It reports whether the group has accepted that.
func (m *member) repeatLastCommit() bool {
	last := m.lastCommit
	if last.Kind != checker.OffsetCommitOp {
		return false
	}
	_, err := m.commit(last.Membership, last.TP.Partition, last.Offset)
	return err == nil
}

func (m *member) ownedPartitions() []int32 { return slices.Sorted(maps.Keys(m.owned)) }

var noPartition = checker.TP{Partition: -1}

// newOp returns an operation of the member that begins now.
func (m *member) newOp(kind checker.Kind, tp checker.TP) checker.Op {
	return checker.Op{
		Kind: kind, Process: m.process, TP: tp, Invoke: m.history.now(), Membership: m.as,
		Aux2: int64(m.coordinator), Producer: checker.Unknown,
	}
}

// assign records an assignment that was first requested at the time invoked, and gives up all other partitions.
func (m *member) assign(invoked int64, partitions []int32) error {
	if slices.ContainsFunc(partitions, func(p int32) bool { return p < 0 || p >= m.partitions }) {
		return fmt.Errorf("the group has assigned partitions that do not exist: %v", partitions)
	}
	op := m.newOp(checker.AssignOp, noPartition)
	op.Invoke = invoked
	for _, p := range partitions {
		op.Owned = append(op.Owned, m.partition(p))
		if _, isOwned := m.owned[p]; !isOwned {
			m.owned[p] = nil
		}
	}
	m.history.complete(op, nil, checker.OK)
	op = m.newOp(checker.RevokeOp, noPartition)
	for _, p := range m.ownedPartitions() {
		if !slices.Contains(partitions, p) {
			op.Owned = append(op.Owned, m.partition(p))
			delete(m.owned, p)
		}
	}
	if len(op.Owned) > 0 {
		m.history.complete(op, nil, checker.OK)
	}
	return nil
}

func (m *member) revokeAll() {
	if m.as.MemberID != "" {
		m.history.complete(m.newOp(checker.RevokeOp, noPartition), nil, checker.OK)
	}
	clear(m.owned)
}

// findCoordinator looks the coordinator up, unless it is known.
func (m *member) findCoordinator(ctx context.Context) error {
	if m.coordinator != noNode {
		return nil
	}
	resp, err := m.lookUp(ctx, m.client, func() kmsg.Request {
		return &kmsg.FindCoordinatorRequest{CoordinatorKey: m.topic}
	})
	if err != nil {
		return err
	}
	found := resp.(*kmsg.FindCoordinatorResponse)
	if err := kerr.ErrorForCode(found.ErrorCode); err != nil {
		return err
	}
	m.coordinator = found.NodeID
	return nil
}

// call sends a request to the coordinator once. code returns the error code in a response. wait is how long the
// coordinator may hold the request.
func call[R kmsg.Response](
	ctx context.Context, m *member, req kmsg.Request, wait time.Duration, code func(R) int16,
) (r R, _ error) {
	if err := m.findCoordinator(ctx); err != nil {
		return r, err
	}
	ctx, cancel := context.WithTimeout(ctx, m.config.RequestTimeout+wait)
	defer cancel()
	resp, err := m.client.Broker(int(m.coordinator)).Request(ctx, req)
	if err == nil {
		r = resp.(R)
		err = kerr.ErrorForCode(code(r))
	}
	if err != nil && err != kerr.MemberIDRequired && err != kerr.UnstableOffsetCommit && !isRefusal(err) {
		m.coordinator = noNode
	}
	return r, err
}

// isRefusal reports whether an error means that the group has rejected a request because of its sender.
func isRefusal(err error) bool {
	return slices.Contains([]error{kerr.IllegalGeneration, kerr.UnknownMemberID, kerr.RebalanceInProgress,
		kerr.StaleMemberEpoch, kerr.FencedMemberEpoch}, err)
}

// consume takes one step with a partition: it learns where to start, or it fetches, commits, and reads the
// committed offset back.
func (m *member) consume(partition int32) error {
	r := m.owned[partition]
	if r == nil {
		offset, err := m.fetchOffset(m.running, partition)
		if err != nil {
			return err
		}
		r = m.newReader(m.client, m.process, partition, max(offset, 0))
		m.owned[partition] = r
	}
	records, err := r.fetch(m.running, m.as)
	if len(records) == 0 {
		return err
	}
	op, err := m.commit(m.as, partition, records[len(records)-1].Offset+1)
	if err != nil {
		return err
	}
	m.lastCommit = op
	m.progress.succeed(partition, op.Invoke, m.history)
	_, err = m.fetchOffset(m.connected, partition) // the next commit would hide the loss of this one
	return err
}

// commit commits an offset, with metadata that identifies the commit.
func (m *member) commit(as checker.Membership, partition int32, offset int64) (checker.Op, error) {
	if err := m.findCoordinator(m.running); err != nil {
		return checker.Op{}, err
	}
	op := m.newOp(checker.OffsetCommitOp, m.partition(partition))
	op.Membership, op.Offset, op.Metadata = as, offset, fmt.Sprint(m.history.next())
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Group, req.MemberID, req.Generation = as.Group, as.MemberID, as.Generation
	p := kmsg.NewOffsetCommitRequestTopicPartition()
	p.Partition, p.Offset, p.Metadata = partition, offset, &op.Metadata
	req.Topics = []kmsg.OffsetCommitRequestTopic{
		{Topic: m.topic, TopicID: m.topicID, Partitions: []kmsg.OffsetCommitRequestTopicPartition{p}},
	}
	_, err := call(m.connected, m, req, 0, func(r *kmsg.OffsetCommitResponse) int16 {
		if len(r.Topics) != 1 || len(r.Topics[0].Partitions) != 1 {
			return kerr.UnknownServerError.Code
		}
		return r.Topics[0].Partitions[0].ErrorCode
	})
	if isRefusal(err) {
		m.history.complete(op, err, checker.Fail)
	} else {
		m.history.complete(op, err, checker.Indeterminate)
	}
	return op, err
}

// fetchOffset returns the committed offset of a partition, or -1.
func (m *member) fetchOffset(ctx context.Context, partition int32) (int64, error) {
	if err := m.findCoordinator(ctx); err != nil {
		return 0, err
	}
	op := m.newOp(checker.OffsetFetchOp, m.partition(partition))
	op.Offset = checker.Unknown
	group := kmsg.NewOffsetFetchRequestGroup()
	group.Group = m.as.Group
	group.Topics = []kmsg.OffsetFetchRequestGroupTopic{
		{Topic: m.topic, TopicID: m.topicID, Partitions: []int32{partition}},
	}
	req := kmsg.NewPtrOffsetFetchRequest()
	req.RequireStable = m.commitsOffsets
	req.Groups = []kmsg.OffsetFetchRequestGroup{group} // from version 8
	req.Group, req.Topics = m.as.Group, []kmsg.OffsetFetchRequestTopic{{Topic: m.topic, Partitions: []int32{partition}}}
	_, err := call(ctx, m, req, 0, func(r *kmsg.OffsetFetchResponse) int16 {
		p := onlyOffset(r)
		if p.ErrorCode == 0 {
			op.Offset = p.Offset
		}
		if p.Metadata != nil {
			op.Metadata = *p.Metadata
		}
		return p.ErrorCode
	})
	m.history.complete(op, err, checker.Fail)
	return op.Offset, err
}

// onlyOffset returns the partition of a response in any version, or one with the error of the whole response.
func onlyOffset(r *kmsg.OffsetFetchResponse) kmsg.OffsetFetchResponseTopicPartition {
	code := r.ErrorCode
	if len(r.Groups) == 1 {
		g := r.Groups[0]
		code = g.ErrorCode
		if code == 0 && len(g.Topics) == 1 && len(g.Topics[0].Partitions) == 1 {
			return kmsg.OffsetFetchResponseTopicPartition(g.Topics[0].Partitions[0])
		}
	}
	if code == 0 && len(r.Topics) == 1 && len(r.Topics[0].Partitions) == 1 {
		return r.Topics[0].Partitions[0]
	}
	return kmsg.OffsetFetchResponseTopicPartition{ErrorCode: cmp.Or(code, kerr.UnknownServerError.Code)}
}
