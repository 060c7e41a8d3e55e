package workload

import (
	"errors"
	"reflect"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// coordinatorLink is the connection of a modelClient to the coordinator of all its groups.
//
// A deposed coordinator may respond with an old state. So the client uses a process only after it has acknowledged a
// barrier: a commit for another group of the same partition, which names all topics. The process then has all writes
// and topics of the client, and every write that it has refused with an error is either committed or lost.
type coordinatorLink struct {
	client       *client
	barrierGroup string
	node         int // index; -1: a barrier is needed
	incarnation  int // of the node
	barriers     int // so far
	lastRequest  string
}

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

// errorCodes returns the error codes in all parts of a response, without those that are 0.
func errorCodes(resp kmsg.Response) []int16 {
	return appendErrorCodes(nil, reflect.ValueOf(resp).Elem())
}

func appendErrorCodes(codes []int16, row reflect.Value) []int16 {
	if code := row.FieldByName("ErrorCode"); code.IsValid() && code.Int() != 0 {
		codes = append(codes, int16(code.Int()))
	}
	for i := range row.NumField() {
		rows := row.Field(i)
		if rows.Kind() != reflect.Slice || rows.Type().Elem().Kind() != reflect.Struct {
			continue
		}
		for j := range rows.Len() {
			codes = appendErrorCodes(codes, rows.Index(j))
		}
	}
	return codes
}

// firstErrorCode returns the first error code of a response, or 0.
func firstErrorCode(resp kmsg.Response) int16 { return append(errorCodes(resp), 0)[0] }

// isUnavailable reports whether an error code says that the coordinator could not handle a request.
func isUnavailable(code int16) bool {
	return mayHaveTakenEffect(code, nil) || code == kerr.CoordinatorLoadInProgress.Code
}

// lookUpCoordinator waits until a broker names the coordinator of a key, and returns its index.
func (c *modelClient) lookUpCoordinator(key string, keyType int8) int {
	for {
		req := kmsg.NewPtrFindCoordinatorRequest()
		req.Version = c.randomVersion(req, int16(keyType))
		req.CoordinatorType, req.CoordinatorKey, req.CoordinatorKeys = keyType, key, []string{key}
		resp, err := c.call(c.link.client, c.randomNode(), req)
		if err == nil && firstErrorCode(resp) == 0 {
			got := resp.(*kmsg.FindCoordinatorResponse)
			if req.Version >= 4 {
				return int(got.Coordinators[0].NodeID) - 1
			}
			return int(got.NodeID) - 1
		}
		c.sleep(2 * retryAfter)
	}
}

func (c *modelClient) isConnected() bool {
	return c.link.node >= 0 && c.nodes[c.link.node].Incarnation() == c.link.incarnation
}

// connect waits until a process has acknowledged a barrier, unless the present one has.
func (c *modelClient) connect() {
	for !c.isConnected() {
		c.link.lastRequest = "a commit for all its topics"
		node := c.lookUpCoordinator(c.link.barrierGroup, 0)
		c.link.incarnation = c.nodes[node].Incarnation()
		req, wantCodes := c.barrier()
		resp, err := c.call(c.link.client, node, req)
		c.link.node = -1
		c.link.barriers++
		if err == nil && slices.Equal(errorCodes(resp), wantCodes) {
			c.link.node = node
			continue
		}
		c.sleep(2 * retryAfter)
	}
}

// reconnect waits for another barrier.
func (c *modelClient) reconnect() {
	c.link.node = -1
	c.connect()
}

// barrier returns a commit for the last partition of each topic, and the errors for those that were deleted.
func (c *modelClient) barrier() (req *kmsg.OffsetCommitRequest, wantCodes []int16) {
	req = kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group = 10, c.link.barrierGroup
	for _, t := range slices.Concat(c.topics.existing, c.topics.deleted) {
		req.Topics = append(req.Topics, kmsg.OffsetCommitRequestTopic{
			TopicID: t.id, Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Partition: t.partitions - 1}},
		})
	}
	return req, slices.Repeat([]int16{kerr.UnknownTopicID.Code}, len(c.topics.deleted))
}

// exchange sends a request to the coordinator once. The response is nil if the outcome is unknown. mayBeLate says
// that the request may even take effect after a barrier.
func (c *modelClient) exchange(req kmsg.Request) (resp kmsg.Response, mayBeLate bool) {
	c.connect()
	c.link.lastRequest = kmsg.NameForKey(req.Key())
	resp, err := c.call(c.link.client, c.link.node, req)
	if err == nil && c.isConnected() && !slices.ContainsFunc(errorCodes(resp), isUnavailable) {
		return resp, false
	}
	c.checkServerError(req, resp, err)
	mayBeLate = err != nil && !errors.Is(err, errRefused) && !c.nodes[c.link.node].Down()
	c.link.node = -1
	return nil, mayBeLate
}

// checkServerError reports UNKNOWN_SERVER_ERROR, unless faults or the size of a batch may explain it.
func (c *modelClient) checkServerError(req kmsg.Request, resp kmsg.Response, err error) {
	isExplained := err != nil || c.model.SmallBatches || !c.isUndisturbed()
	if !isExplained && slices.Contains(errorCodes(resp), kerr.UnknownServerError.Code) {
		c.reportError("at %v, %s got UNKNOWN_SERVER_ERROR without a fault", c.w.Now(), kmsg.NameForKey(req.Key()))
	}
}

// read repeats a request that changes nothing until the coordinator has handled it.
func (c *modelClient) read(req kmsg.Request) kmsg.Response {
	for {
		resp, _ := c.exchange(req)
		if resp != nil {
			return resp
		}
		c.sleep(retryAfter)
	}
}

// write sends a request that changes a group. It returns nil if the outcome is unknown. Then the next read shows
// the outcome, or the group is abandoned.
func (c *modelClient) write(g *modelGroup, req kmsg.Request) kmsg.Response {
	resp, mayBeLate := c.exchange(req)
	if mayBeLate || (resp == nil && len(g.pending) > 0) {
		g.isAbandoned = true
	}
	c.noteExpiry(g)
	return resp
}

// expectRefusal sends a request that must have no effect, and checks its error code.
func (c *modelClient) expectRefusal(g *modelGroup, description string, req kmsg.Request, want ...*kerr.Error) {
	code := firstErrorCode(c.read(req))
	if !slices.Contains(want, kerr.TypedErrorForCode(code)) {
		c.fail(g, "%s %s got %s, not %s", kmsg.NameForKey(req.Key()), description, codeName(code), want[0].Message)
	}
}

// probeOtherBroker checks that a broker which is not the coordinator does not act as such.
func (c *modelClient) probeOtherBroker(g *modelGroup) {
	c.connect()
	node := c.randomNode()
	if node == c.link.node || !c.isUndisturbed() {
		return
	}
	barrier, _ := c.barrier()
	all := []kmsg.Request{
		barrier,
		&kmsg.OffsetFetchRequest{Version: 7, Group: g.name},
		&kmsg.DescribeGroupsRequest{Version: 5, Groups: []string{g.name}},
		&kmsg.HeartbeatRequest{Version: 4, Group: g.name, MemberID: "unknown"},
	}
	req := all[c.w.Rand.IntN(len(all))]
	resp, err := c.call(c.link.client, node, req)
	if err == nil && !slices.Contains(errorCodes(resp), kerr.NotCoordinator.Code) {
		c.fail(g, "node %d is not the coordinator, but has handled %s", node+1, kmsg.NameForKey(req.Key()))
	}
}
