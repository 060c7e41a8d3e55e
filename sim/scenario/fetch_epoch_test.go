package scenario_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// continueSession returns the next request of the fetch session that a response belongs to.
func continueSession(
	first *kmsg.FetchRequest, resp *kmsg.FetchResponse, epoch int32, wait time.Duration,
) *kmsg.FetchRequest {
	req := *first
	req.SessionID = resp.SessionID
	req.SessionEpoch = epoch
	req.Topics = nil
	req.MaxWaitMillis = int32(wait.Milliseconds())
	return &req
}

// fetchLater sends a Fetch request on a connection of its own. The function that it returns
// reports the error code of the only partition in the response, or -1 if there is no response yet.
func (c *rackCluster) fetchLater(node int, req *kmsg.FetchRequest) (code func() int16) {
	result := int16(-1)
	conn := c.w.Dial(c.w.Nodes()[node], func(frame []byte) {
		resp, _, err := wire.ParseResponse(frame, req)
		if err != nil {
			c.t.Error(err)
			return
		}
		result = 0
		if got := resp.(*kmsg.FetchResponse); len(got.Topics) > 0 {
			result = got.Topics[0].Partitions[0].ErrorCode
		}
	}, func() {})
	conn.Send(wire.AppendRequest(nil, 1, "test", req))
	return func() int16 { return result }
}

// Kafka checks the leader epoch of a consumer on the leader and on followers, whenever it reads for
// a fetch: at first, in each later request of a session, and at the end of a long poll.
func TestOldLeaderEpochsAreFencedInEachKindOfFetch(t *testing.T) {
	c := newRackCluster(t)
	c.create([]int32{1, 2, 3})
	c.produce("first")
	c.runFor(time.Second)
	var sessions [3]*kmsg.FetchRequest
	var longPolls [3][2]func() int16
	for node := 1; node < 3; node++ { // node 1 will lead, node 2 continues as a follower
		for i := range 2 {
			first := c.fetchRequest(node, 13, 1, 0, 0)
			first.SessionEpoch = 0
			resp := c.request(node, first).(*kmsg.FetchResponse)
			if resp.ErrorCode != 0 || resp.SessionID == 0 || resp.Topics[0].Partitions[0].ErrorCode != 0 {
				t.Fatalf("%+v", resp)
			}
			if i == 0 {
				sessions[node] = continueSession(first, resp, 1, 0)
			} else {
				longPolls[node][0] = c.fetchLater(node, continueSession(first, resp, 1, time.Minute))
			}
		}
		longPolls[node][1] = c.fetchLater(node, c.fetchRequest(node, 13, 1, 0, time.Minute))
	}
	c.runFor(time.Second)
	for node := 1; node < 3; node++ {
		if a, b := longPolls[node][0](), longPolls[node][1](); a != -1 || b != -1 {
			t.Fatalf("node %d did not wait: %d, %d", node+1, a, b)
		}
	}
	c.w.Nodes()[0].Kill()
	c.runFor(15 * time.Second)
	fenced := kerr.FencedLeaderEpoch.Code
	for node := 1; node < 3; node++ {
		if a, b := longPolls[node][0](), longPolls[node][1](); a != fenced || b != fenced {
			t.Errorf("node %d: long polls got %d in a session, and %d without one", node+1, a, b)
		}
		got := c.request(node, sessions[node]).(*kmsg.FetchResponse)
		if len(got.Topics) != 1 || got.Topics[0].Partitions[0].ErrorCode != fenced {
			t.Errorf("node %d: the session got %+v", node+1, got)
		}
		if p := c.fetch(node, node, 13, 1, 0, 0); p.ErrorCode != fenced {
			t.Errorf("node %d: a full fetch got %d", node+1, p.ErrorCode)
		}
	}
}
