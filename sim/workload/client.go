package workload

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// client is one program that uses the cluster. It has a connection to each node. Over one
// more connection it asks for the leaders of the partitions:
//
//	          leader?  known: send request -> NOT_LEADER ..., disconnected: stale
//	partition ---+                                               |
//	             `---- unknown: wait <-- Metadata from any node <'
//
// If two responses differ, the one with the larger leader epoch counts. In a world with one
// node, that node is the leader and the client never asks.
type client struct {
	*environment
	name           string
	nodeClients    []*nodeClient // by node index
	metadataClient *nodeClient   // for Metadata requests; nil: none is pending
	leaders        map[topicPartition]knownLeader
	refreshedAt    time.Duration // when the last Metadata request was sent
}

// knownLeader is the leader of a partition as far as a client knows.
type knownLeader struct {
	node  int // index; -1: the partition has no leader
	epoch int32
	stale bool
}

// When a client refreshes the leaders that it knows.
const (
	metadataMinInterval = 10 * time.Millisecond // between two Metadata requests
	metadataMaxAge      = time.Second           // older knowledge is refreshed
	metadataTimeout     = 500 * time.Millisecond
)

// newClient returns a client with the client id name.
func (e *environment) newClient(name string) *client {
	c := &client{environment: e, name: name, leaders: map[topicPartition]knownLeader{}, refreshedAt: -metadataMaxAge}
	for _, n := range e.nodes {
		c.nodeClients = append(c.nodeClients, newNodeClient(e.w, n, name))
	}
	return c
}

// setTimeout sets how long the client waits for a response.
func (c *client) setTimeout(timeout time.Duration) {
	for _, x := range c.nodeClients {
		x.timeout = timeout
	}
}

// randomNode returns the index of a random broker.
func (e *environment) randomNode() int {
	if len(e.nodes) == 1 {
		return 0
	}
	return e.w.Rand.IntN(len(e.nodes))
}

// send sends a request to a node and calls done exactly once, with the response or an error.
// noReply is for acks=0.
func (c *client) send(node int, req kmsg.Request, noReply bool, done func(kmsg.Response, error)) {
	c.nodeClients[node].send(req, noReply, done)
}

// leader returns the index of the node that leads a partition and the leader epoch, as far as
// the client knows. ok is false while the leader is unknown; then a Metadata request is
// pending.
func (c *client) leader(t topicPartition) (node int, epoch int32, ok bool) {
	if len(c.nodes) == 1 {
		return 0, -1, true
	}
	x, known := c.leaders[t]
	if !known || x.stale || x.node < 0 || c.w.Now()-c.refreshedAt > metadataMaxAge {
		c.refresh()
	}
	return x.node, x.epoch, known && x.node >= 0 && !x.stale
}

// setLeaderStale notes that the known leader of a partition did not answer, or answered that it is
// not the leader.
func (c *client) setLeaderStale(t topicPartition) {
	if x, known := c.leaders[t]; known {
		x.stale = true
		c.leaders[t] = x
	}
}

// refresh asks a random node for the leaders of all partitions of the run.
func (c *client) refresh() {
	if c.metadataClient != nil || c.w.Now() < c.refreshedAt+metadataMinInterval {
		return
	}
	c.refreshedAt = c.w.Now()
	c.metadataClient = newNodeClient(c.w, c.nodes[c.randomNode()], c.name)
	c.metadataClient.timeout = metadataTimeout
	req := kmsg.NewPtrMetadataRequest()
	req.Version, req.AllowAutoTopicCreation = c.randomVersion(req, 10), false
	for _, t := range c.allTopics() {
		x := kmsg.NewMetadataRequestTopic()
		x.Topic = &t
		req.Topics = append(req.Topics, x)
	}
	c.metadataClient.send(req, false, func(resp kmsg.Response, err error) {
		c.metadataClient.close()
		c.metadataClient = nil
		if got, ok := resp.(*kmsg.MetadataResponse); ok && err == nil {
			c.updateLeaders(got)
		}
	})
}

// updateLeaders takes the leaders from a Metadata response, unless older ones have a higher
// epoch.
func (c *client) updateLeaders(resp *kmsg.MetadataResponse) {
	for i := range resp.Topics {
		t := &resp.Topics[i]
		if t.ErrorCode != 0 || t.Topic == nil {
			continue
		}
		for _, p := range t.Partitions {
			key := topicPartition{*t.Topic, t.TopicID, p.Partition}
			if old, known := c.leaders[key]; !known || p.LeaderEpoch >= old.epoch {
				c.leaders[key] = knownLeader{node: nodeIndex(p.Leader, p.ErrorCode), epoch: p.LeaderEpoch}
			}
		}
	}
}

// nodeIndex returns the index of the node with a node id; -1 if there is an error code or no
// node.
func nodeIndex(id int32, code int16) int {
	if code != 0 || id < 1 {
		return -1
	}
	return int(id) - 1
}

// listOffset looks up one offset with ListOffsets (spec: a timestamp or checker.Latest and so
// on). ok is false if there is no answer.
func (c *client) listOffset(process int32, t topicPartition, spec int64, done func(offset int64, ok bool)) {
	node, epoch, known := c.leader(t)
	if !known {
		c.w.After(retryAfter, func() { done(-1, false) })
		return
	}
	req := listOffsetsRequest(t, epoch, spec)
	req.Version = c.randomVersion(req, 7)
	id := c.history.InvokeListOffsets(process, c.now(), t.forChecker(), spec)
	c.send(node, req, false, func(resp kmsg.Response, err error) {
		code, offset, at := int16(0), int64(-1), int64(-1)
		if err == nil {
			a := firstOffsetResult(resp)
			code, offset, at = a.ErrorCode, a.Offset, a.Timestamp
		}
		if err != nil || code != 0 {
			c.setLeaderStale(t)
			c.history.Fail(id, c.now(), errorText(code, err))
			done(-1, false)
			return
		}
		c.history.OKListOffsets(id, c.now(), offset, at)
		done(offset, true)
	})
}

// errorText returns the text of an error or, if it is nil, of a Kafka error code.
func errorText(code int16, err error) string {
	if err != nil {
		return err.Error()
	}
	return kerr.ErrorForCode(code).Error()
}

// call is like nodeClient.call, for the node with an index.
func (c *client) call(node int, req kmsg.Request) kmsg.Response { return c.nodeClients[node].call(req) }
