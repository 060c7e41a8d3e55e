package groupmodel

import (
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// coordinatorLink is the connection of a modelClient to the coordinator of all its groups.
//
// A deposed coordinator may respond with an old state. So the client uses a process only after it has acknowledged a
// barrier: a commit for another group of the same partition, which names all topics. The process then has all writes
// and topics of the client, and every write that it has refused with an error is either committed or lost.
type coordinatorLink struct {
	env             *client.Env
	reporter        *modelReporter
	topics          *modelTopics // which a barrier names
	client          *client.Client
	barrierGroup    string
	hasSmallBatches bool

	script      *client.Script // the one that runs, or that ran last
	node        int            // index; -1: a barrier is needed
	incarnation int            // of the node
	barriers    int            // so far
	lastRequest string
}

// call sends a request to the node with an index, and lets the script wait for the response or an error.
func (l *coordinatorLink) call(node int, req kmsg.Request) (kmsg.Response, error) {
	return l.script.Call(l.client, node, req)
}

// sleep lets the script wait for a random time of at most longest.
func (l *coordinatorLink) sleep(longest time.Duration) { l.script.Sleep(longest) }

// disconnect makes the next request wait for another barrier.
func (l *coordinatorLink) disconnect() { l.node = -1 }

// namesInOnePartition returns group ids that Kafka stores in the same partition of __consumer_offsets.
func namesInOnePartition(prefix string, count int, partitions int32) (names []string) {
	for i := 0; len(names) < count; i++ {
		name, hash := prefix+strconv.Itoa(i), int32(0)
		for _, letter := range name {
			hash = 31*hash + letter
		}
		if hash%partitions == 0 {
			names = append(names, name)
		}
	}
	return names
}

// isUnavailable reports whether an error code says that the coordinator could not handle a request.
func isUnavailable(code int16) bool {
	return client.MayHaveTakenEffect(code, nil) || code == kerr.CoordinatorLoadInProgress.Code
}

// lookUpCoordinator waits until a broker names the coordinator of a key, and returns its index.
func (l *coordinatorLink) lookUpCoordinator(key string, keyType int8) int {
	for {
		req := kmsg.NewPtrFindCoordinatorRequest()
		req.Version = l.env.RandomVersion(req, int16(keyType))
		req.CoordinatorType, req.CoordinatorKey, req.CoordinatorKeys = keyType, key, []string{key}
		resp, err := l.call(l.env.RandomNode(), req)
		if err == nil && kafka.FirstErrorCode(resp) == 0 {
			got := resp.(*kmsg.FindCoordinatorResponse)
			if req.Version >= 4 {
				return int(got.Coordinators[0].NodeID) - 1
			}
			return int(got.NodeID) - 1
		}
		l.sleep(2 * client.RetryAfter)
	}
}

func (l *coordinatorLink) isConnected() bool {
	return l.node >= 0 && l.env.Nodes[l.node].Incarnation() == l.incarnation
}

// connect waits until a process has acknowledged a barrier, unless the present one has.
func (l *coordinatorLink) connect() {
	for !l.isConnected() {
		l.lastRequest = "a commit for all its topics"
		node := l.lookUpCoordinator(l.barrierGroup, 0)
		l.incarnation = l.env.Nodes[node].Incarnation()
		tenure := l.env.Nodes[node].Tenure(meta.OffsetsTopic)
		resp, err := l.call(node, l.barrier())
		l.disconnect()
		l.barriers++
		if err == nil && l.provesTopics(resp.(*kmsg.OffsetCommitResponse)) {
			l.node, l.reporter.tenure = node, tenure
			continue
		}
		l.sleep(2 * client.RetryAfter)
	}
}

// reconnect waits for another barrier.
func (l *coordinatorLink) reconnect() {
	l.disconnect()
	l.connect()
}

// barrier returns a commit for the last partition of each topic, including the deleted ones.
func (l *coordinatorLink) barrier() *kmsg.OffsetCommitRequest {
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group = 10, l.barrierGroup
	for _, t := range slices.Concat(l.topics.existing, l.topics.deleted) {
		req.Topics = append(req.Topics, kmsg.OffsetCommitRequestTopic{
			TopicID: t.id, Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Partition: t.partitions - 1}},
		})
	}
	return req
}

// provesTopics reports whether the response to a barrier refuses exactly the deleted topics. A broker that has missed
// the replacement of a topic returns the same error, but for the new one.
func (l *coordinatorLink) provesTopics(resp *kmsg.OffsetCommitResponse) bool {
	for _, row := range resp.Topics {
		isDeleted := slices.ContainsFunc(l.topics.deleted, func(t modelTopic) bool { return t.id == row.TopicID })
		if isDeleted != (row.Partitions[0].ErrorCode != 0) {
			return false
		}
	}
	return slices.Equal(kafka.ErrorCodes(resp), slices.Repeat([]int16{kerr.UnknownTopicID.Code}, len(l.topics.deleted)))
}

// exchange sends a request to the coordinator once. The response is nil if the outcome is unknown. mayBeLate says
// that the request may even take effect after a barrier.
func (l *coordinatorLink) exchange(req kmsg.Request) (resp kmsg.Response, mayBeLate bool) {
	l.connect()
	l.lastRequest = kmsg.NameForKey(req.Key())
	resp, err := l.call(l.node, req)
	if err == nil && l.isConnected() && !slices.ContainsFunc(kafka.ErrorCodes(resp), isUnavailable) {
		return resp, false
	}
	l.checkServerError(req, resp, err)
	mayBeLate = err != nil && !errors.Is(err, client.ErrRefused) && !l.env.Nodes[l.node].Down()
	l.disconnect()
	return nil, mayBeLate
}

// checkServerError reports UNKNOWN_SERVER_ERROR, unless the size of a batch may explain it.
func (l *coordinatorLink) checkServerError(req kmsg.Request, resp kmsg.Response, err error) {
	isExplained := err != nil || l.hasSmallBatches
	if !isExplained && slices.Contains(kafka.ErrorCodes(resp), kerr.UnknownServerError.Code) {
		l.reporter.report("%s got UNKNOWN_SERVER_ERROR", kmsg.NameForKey(req.Key()))
	}
}

// read repeats a request that changes nothing until the coordinator has handled it.
func (l *coordinatorLink) read(req kmsg.Request) kmsg.Response {
	for {
		resp, _ := l.exchange(req)
		if resp != nil {
			return resp
		}
		l.sleep(client.RetryAfter)
	}
}

// write sends a request that changes a group. It returns nil if the outcome is unknown. Then the next read shows
// the outcome, or the group is abandoned.
func (c *modelClient) write(g *modelGroup, req kmsg.Request) kmsg.Response {
	resp, mayBeLate := c.link.exchange(req)
	if mayBeLate || (resp == nil && len(g.pending) > 0) {
		g.isAbandoned = true
	}
	c.noteExpiry(g)
	return resp
}

// expectRefusal sends a request that must have no effect, and checks its error code.
func (c *modelClient) expectRefusal(g *modelGroup, description string, req kmsg.Request, want ...*kerr.Error) {
	code := kafka.FirstErrorCode(c.link.read(req))
	if !slices.Contains(want, kerr.TypedErrorForCode(code)) {
		g.fail("%s %s got %s, not %s", kmsg.NameForKey(req.Key()), description, kafka.CodeName(code), want[0].Message)
	}
}

// probeOtherBroker checks that a broker which is not the coordinator does not act as such.
func (c *modelClient) probeOtherBroker(g *modelGroup) {
	c.link.connect()
	node := c.RandomNode()
	req := world.OneOf[kmsg.Request](c.World.Rand,
		c.link.barrier(),
		&kmsg.OffsetFetchRequest{Version: 7, Group: g.name},
		&kmsg.DescribeGroupsRequest{Version: 5, Groups: []string{g.name}},
		&kmsg.HeartbeatRequest{Version: 4, Group: g.name, MemberID: "unknown"})
	leader, epoch := c.link.committedLeader()
	if epoch < 0 || kafka.NodeIndex(leader, 0) == node {
		return
	}
	s := c.NewSession(c.link.script, c.Nodes[node])
	defer s.Conn.Close()
	s.Try(func() {
		isRefused := slices.Contains(kafka.ErrorCodes(s.Call(req)), kerr.NotCoordinator.Code)
		if _, epochNow := c.link.committedLeader(); !isRefused && epochNow == epoch {
			g.fail("node %d is not the coordinator, but has handled %s", node+1, kmsg.NameForKey(req.Key()))
		}
	})
}

// committedLeader returns the leader of the partition with the groups, and its epoch; -1 if no running node has them.
func (l *coordinatorLink) committedLeader() (id, epoch int32) {
	im := l.env.CommittedImage()
	if im == nil || !im.HasTopic(meta.OffsetsTopic) {
		return meta.NoLeader, -1
	}
	p := im.Topic(meta.OffsetsTopic).Partition(0)
	return p.Leader, p.LeaderEpoch
}
