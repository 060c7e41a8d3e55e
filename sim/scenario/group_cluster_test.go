package scenario_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/conformance"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/wire"
	"odradek/sim/cluster"
	"odradek/sim/production"
	"odradek/sim/world"
)

// groupCluster is a cluster with a topic "t" of eight partitions, and a client that retries its
// requests.
type groupCluster struct {
	t      *testing.T
	w      *world.World
	conns  map[int]conformance.Conn
	lastID int32
}

func newGroupCluster(t *testing.T, nodes int, settings ...config.Setting) *groupCluster {
	return newGroupClusterWith(t, nodes, 0, settings...)
}

// newGroupClusterWith returns a cluster whose controllers are nodes of their own, unless there are 0.
func newGroupClusterWith(t *testing.T, nodes, controllers int, settings ...config.Setting) *groupCluster {
	g := &groupCluster{t: t, w: world.NewWorld(5), conns: map[int]conformance.Conn{}}
	k := cluster.Params{
		Brokers: nodes, Controllers: controllers, Shards: []int{2, 1, 3, 1, 1}, Replicas: int16(nodes), MinISR: 1,
		SessionTimeout: 2 * time.Second, MaxReplicaLag: 30 * time.Second,
		MaxFetchWait: 50 * time.Millisecond, FetchBackoff: 50 * time.Millisecond,
	}
	for range k.Nodes() {
		g.w.AddNode(func(b world.Boot) []env.Machine {
			given := append(k.Settings(b.Node), config.Setting{Key: "group.initial.rebalance.delay.ms", Value: "0"},
				config.Setting{Key: "offsets.topic.num.partitions", Value: "5"})
			return production.With(given, settings, b)
		}, "/data", "/more")
	}
	t.Cleanup(g.w.Close)
	g.createTopic(int16(nodes))
	return g
}

// request sends a request to a node. It returns nil if the node is down or fails before it
// answers.
func (g *groupCluster) request(node int, req kmsg.Request) kmsg.Response {
	g.t.Helper()
	if g.w.Crash() != nil {
		g.t.Fatal(g.w.Crash())
	}
	if g.conns[node] == nil {
		if !g.w.Nodes()[node].Up() {
			return nil
		}
		c, err := world.OracleTransport{World: g.w, Node: g.w.Nodes()[node]}.Dial()
		if err != nil {
			g.t.Fatal(err)
		}
		g.conns[node] = c
	}
	g.lastID++
	frame, closed, err := g.conns[node].RoundTrip(wire.AppendRequest(nil, g.lastID, "test", req)[4:], true)
	if err != nil {
		g.t.Fatalf("%T: %v", req, err)
	}
	if closed || frame == nil {
		delete(g.conns, node)
		return nil
	}
	resp, _, err := wire.ParseResponse(frame, req)
	if err != nil {
		g.t.Fatal(err)
	}
	return resp
}

func (g *groupCluster) runFor(d time.Duration) {
	g.w.Run(g.w.Now()+d, 1_000_000, func() bool { return false })
}

// eventually runs the world until condition is true. It fails the test after a minute of virtual
// time.
func (g *groupCluster) eventually(description string, condition func() bool) {
	g.t.Helper()
	eventually(g.t, g.w, time.Minute, 100*time.Millisecond, description, condition)
}

func (g *groupCluster) createTopic(replicas int16) {
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Version, req.TimeoutMillis = 7, 10_000
	t := kmsg.NewCreateTopicsRequestTopic()
	t.Topic, t.NumPartitions, t.ReplicationFactor = "t", 8, replicas
	req.Topics = append(req.Topics, t)
	g.eventually("topic t", func() bool {
		resp, ok := g.request(0, req).(*kmsg.CreateTopicsResponse)
		return ok && resp.Topics[0].ErrorCode == 0
	})
}

// coordinator returns the index of a group's coordinator, according to the first node that
// answers.
func (g *groupCluster) coordinator(group string) (node int) {
	g.t.Helper()
	req := kmsg.NewPtrFindCoordinatorRequest()
	req.Version, req.CoordinatorKeys = 4, []string{group}
	g.eventually("coordinator of "+group, func() bool {
		for i := range g.w.Nodes() {
			resp, ok := g.request(i, req).(*kmsg.FindCoordinatorResponse)
			if ok && resp.Coordinators[0].ErrorCode == 0 {
				node = int(resp.Coordinators[0].NodeID) - 1
				return true
			}
		}
		return false
	})
	return node
}

func commitRequest(group string, offset int64, metadata string) *kmsg.OffsetCommitRequest {
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group, req.Generation = 8, group, -1
	t := kmsg.NewOffsetCommitRequestTopic()
	t.Topic = "t"
	p := kmsg.NewOffsetCommitRequestTopicPartition()
	p.Offset, p.Metadata = offset, &metadata
	t.Partitions = append(t.Partitions, p)
	req.Topics = append(req.Topics, t)
	return req
}

// commit commits an offset for t-0 without being a member.
func (g *groupCluster) commit(group string, offset int64, metadata string) {
	g.t.Helper()
	req := commitRequest(group, offset, metadata)
	g.eventually("commit", func() bool {
		resp, ok := g.request(g.coordinator(group), req).(*kmsg.OffsetCommitResponse)
		return ok && resp.Topics[0].Partitions[0].ErrorCode == 0
	})
}

func fetchOffsetsRequest(groups ...string) *kmsg.OffsetFetchRequest {
	req := kmsg.NewPtrOffsetFetchRequest()
	req.Version = 8
	for _, id := range groups {
		x := kmsg.NewOffsetFetchRequestGroup()
		x.Group = id
		req.Groups = append(req.Groups, x)
	}
	return req
}

// committed returns the committed offset of t-0; -1: none.
func (g *groupCluster) committed(group string) (offset int64) {
	g.t.Helper()
	g.eventually("committed offsets", func() bool {
		resp, ok := g.request(g.coordinator(group), fetchOffsetsRequest(group)).(*kmsg.OffsetFetchResponse)
		if !ok || resp.Groups[0].ErrorCode != 0 {
			return false
		}
		offset = -1
		if len(resp.Groups[0].Topics) > 0 {
			offset = resp.Groups[0].Topics[0].Partitions[0].Offset
		}
		return true
	})
	return offset
}
