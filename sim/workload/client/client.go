package client

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/workload/kafka"
)

// Client is one program that uses the cluster. It has a connection to each node. Over one
// more connection it asks for the leaders of the partitions:
//
//	          leader?  known: send request -> NOT_LEADER ..., disconnected: stale
//	partition ---+                                               |
//	             `---- unknown: wait <-- Metadata from any node <'
//
// If two responses differ, the one with the larger leader epoch counts. In a world with one
// node, that node is the leader and the client never asks.
type Client struct {
	*Env
	Name           string
	NodeClients    []*Conn // by node index
	metadataClient *Conn   // for Metadata requests; nil: none is pending
	leaders        map[kafka.Partition]knownLeader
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

// NewClient returns a client with the client id name.
func (e *Env) NewClient(name string) *Client {
	c := &Client{Env: e, Name: name, leaders: map[kafka.Partition]knownLeader{}, refreshedAt: -metadataMaxAge}
	for _, n := range e.Nodes {
		conn := NewConn(e.World, n, name)
		conn.env = e
		c.NodeClients = append(c.NodeClients, conn)
	}
	return c
}

// SetTimeout sets how long the client waits for a response.
func (c *Client) SetTimeout(timeout time.Duration) {
	for _, x := range c.NodeClients {
		x.Timeout = timeout
	}
}

// RandomNode returns the index of a random broker.
func (e *Env) RandomNode() int {
	if len(e.Nodes) == 1 {
		return 0
	}
	return e.World.Rand.IntN(len(e.Nodes))
}

// Send sends a request to a node and calls done exactly once, with the response or an error.
// noReply is for acks=0.
func (c *Client) Send(node int, req kmsg.Request, noReply bool, done func(kmsg.Response, error)) {
	c.NodeClients[node].Send(req, noReply, done)
}

// Leader returns the index of the node that leads a partition and the leader epoch, as far as
// the client knows. ok is false while the leader is unknown; then a Metadata request is
// pending.
func (c *Client) Leader(t kafka.Partition) (node int, epoch int32, ok bool) {
	if len(c.Nodes) == 1 {
		return 0, -1, true
	}
	x, known := c.leaders[t]
	if !known || x.stale || x.node < 0 || c.World.Now()-c.refreshedAt > metadataMaxAge {
		c.refresh()
	}
	return x.node, x.epoch, known && x.node >= 0 && !x.stale
}

// SetLeaderStale notes that the known leader of a partition did not answer, or answered that it is
// not the leader.
func (c *Client) SetLeaderStale(t kafka.Partition) {
	if x, known := c.leaders[t]; known {
		x.stale = true
		c.leaders[t] = x
	}
}

// refresh asks a random node for the leaders of all partitions of the run.
func (c *Client) refresh() {
	if c.metadataClient != nil || c.HasEnded || c.World.Now() < c.refreshedAt+metadataMinInterval {
		return
	}
	c.refreshedAt = c.World.Now()
	c.metadataClient = NewConn(c.World, c.Nodes[c.RandomNode()], c.Name)
	c.metadataClient.Timeout = metadataTimeout
	req := kmsg.NewPtrMetadataRequest()
	req.Version, req.AllowAutoTopicCreation = c.RandomVersion(req, 10), false
	for _, t := range c.AllTopics() {
		x := kmsg.NewMetadataRequestTopic()
		x.Topic = &t
		req.Topics = append(req.Topics, x)
	}
	c.metadataClient.Send(req, false, func(resp kmsg.Response, err error) {
		c.metadataClient.Close()
		c.metadataClient = nil
		if got, ok := resp.(*kmsg.MetadataResponse); ok && err == nil {
			c.updateLeaders(got)
		}
	})
}

// updateLeaders takes the leaders from a Metadata response, unless older ones have a higher
// epoch.
func (c *Client) updateLeaders(resp *kmsg.MetadataResponse) {
	for i := range resp.Topics {
		t := &resp.Topics[i]
		if t.ErrorCode != 0 || t.Topic == nil {
			continue
		}
		for _, p := range t.Partitions {
			key := kafka.Partition{Topic: *t.Topic, TopicID: t.TopicID, Index: p.Partition}
			if old, known := c.leaders[key]; !known || p.LeaderEpoch >= old.epoch {
				c.leaders[key] = knownLeader{node: kafka.NodeIndex(p.Leader, p.ErrorCode), epoch: p.LeaderEpoch}
			}
		}
	}
}

// ListOffset looks up one offset with ListOffsets (spec: a timestamp or checker.Latest and so
// on). ok is false if there is no answer.
func (c *Client) ListOffset(s *Script, process int32, t kafka.Partition, spec int64) (offset int64, ok bool) {
	node, epoch, known := c.Leader(t)
	if !known {
		s.SleepFor(RetryAfter)
		return -1, false
	}
	req := kafka.ListOffsetsRequest(t, epoch, spec)
	req.Version = c.RandomVersion(req, 7)
	id := c.History.InvokeListOffsets(process, c.Now(), t.ForChecker(), spec)
	resp, err := s.Call(c, node, req)
	code, offset, at := int16(0), int64(-1), int64(-1)
	if err == nil {
		a := kafka.FirstOffsetResult(resp)
		code, offset, at = a.ErrorCode, a.Offset, a.Timestamp
	}
	if err != nil || code != 0 {
		c.SetLeaderStale(t)
		c.History.Fail(id, c.Now(), kafka.ErrorText(code, err))
		return -1, false
	}
	c.History.OKListOffsets(id, c.Now(), offset, at)
	return offset, true
}

// Call is like Conn.call, for the node with an index.
func (c *Client) Call(node int, req kmsg.Request) kmsg.Response { return c.NodeClients[node].Call(req) }
