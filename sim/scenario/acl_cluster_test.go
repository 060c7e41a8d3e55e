package scenario_test

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/conformance"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/wire"
	"odradek/sim/cluster"
	"odradek/sim/production"
	"odradek/sim/world"
)

// aclCluster has an authorizer. Its nodes are anonymous super users.
type aclCluster struct {
	t     testing.TB
	w     *world.World
	nodes []*world.Node
	log   strings.Builder
}

// newACLCluster starts brokers with one shard each, and nodes that are only controllers. The topic "t" has
// one replica, on the first node.
func newACLCluster(t testing.TB, brokers, controllers int, more ...config.Setting) *aclCluster {
	c := &aclCluster{t: t, w: world.NewWorld(1)}
	t.Cleanup(c.w.Close)
	c.w.LogTo(&c.log)
	k := cluster.Params{Brokers: brokers, Controllers: controllers}
	k.Shards = []int{1, 1, 1}
	more = append(more, config.Setting{Key: "authorizer.class.name", Value: config.StandardAuthorizer},
		config.Setting{Key: "super.users", Value: wire.Anonymous})
	for range brokers + controllers {
		c.nodes = append(c.nodes, c.w.AddNode(func(b world.Boot) []env.Machine {
			return production.With(k.IdentitySettings(b.Node), more, b)
		}, world.DataDir))
	}
	c.change(topicCreation("t"))
	return c
}

func topicCreation(names ...string) kmsg.Request {
	req := &kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: 5000}
	for _, name := range names {
		req.Topics = append(req.Topics,
			kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: -1, ReplicationFactor: -1,
				ReplicaAssignment: []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: []int32{1}}}})
	}
	return req
}

// aliceACL returns the request for an ACL of alice at her host, for the topics with a prefix.
func aliceACL(permission kmsg.ACLPermissionType, prefix string) kmsg.Request {
	return &kmsg.CreateACLsRequest{
		Version: 3,
		Creations: []kmsg.CreateACLsRequestCreation{{
			ResourceType:        kmsg.ACLResourceTypeTopic,
			ResourceName:        prefix,
			ResourcePatternType: kmsg.ACLResourcePatternTypePrefixed,
			Principal:           alice.Principal,
			Host:                alice.Host,
			Operation:           kmsg.ACLOperationAll,
			PermissionType:      permission,
		}},
	}
}

var (
	superUser      = world.Origin{Host: "10.0.0.9", Listener: world.Plaintext}
	alice          = world.Origin{Principal: "User:alice", Host: "10.0.0.1", Listener: world.Plaintext}
	aliceElsewhere = world.Origin{Principal: "User:alice", Host: "10.0.0.2", Listener: world.Plaintext}
	bob            = world.Origin{Principal: "User:bob", Host: "10.0.0.1", Listener: world.Plaintext}
)

func (c *aclCluster) allowAlice(prefix string) {
	c.change(aliceACL(kmsg.ACLPermissionTypeAllow, prefix))
}
func (c *aclCluster) denyAlice(prefix string) { c.change(aliceACL(kmsg.ACLPermissionTypeDeny, prefix)) }

// change changes metadata, and lets all nodes replay that.
func (c *aclCluster) change(req kmsg.Request) {
	c.expect(superUser, 0, req, nil)
	c.runFor(200 * time.Millisecond)
}

func (c *aclCluster) runFor(d time.Duration) { c.w.Run(c.w.Now()+d, 1e6, func() bool { return false }) }

// send sends a request over a new connection. The result waits for the response; nil: the node has closed
// the connection.
func (c *aclCluster) send(from world.Origin, node int, req kmsg.Request) func() kmsg.Response {
	conn, err := world.OracleTransport{World: c.w, Node: c.nodes[node]}.DialAs(from)
	c.must(err)
	_, _, err = conn.RoundTrip(wire.AppendRequest(nil, 1, "test", req)[4:], false)
	c.must(err)
	return func() kmsg.Response {
		defer conn.Close()
		frame, closed, err := conn.(conformance.Receiver).Receive()
		c.must(err)
		if closed {
			return nil
		}
		resp, _, err := wire.ParseResponse(frame, req)
		c.must(err)
		return resp
	}
}

// expect sends a request whose response must have an error, or none.
func (c *aclCluster) expect(from world.Origin, node int, req kmsg.Request, want error) kmsg.Response {
	c.t.Helper()
	resp := c.send(from, node, req)()
	if resp == nil || kerr.ErrorForCode(wire.ErrorCode(resp)) != want {
		c.t.Fatalf("%T of %v at node %d: want %v, got %+v", req, from, node, want, resp)
	}
	return resp
}

func (c *aclCluster) expectLog(times int, text string) {
	c.t.Helper()
	if n := strings.Count(c.log.String(), text); n != times {
		c.t.Errorf("the log has %q %d times, want %d:\n%.3000s", text, n, times, c.log.String())
	}
}

func (c *aclCluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// fetchOfT returns a request for the topic "t" that begins a session.
func fetchOfT() *kmsg.FetchRequest {
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.SessionEpoch, req.MinBytes = 12, 0, 1
	req.Topics = []kmsg.FetchRequestTopic{
		{Topic: "t", Partitions: []kmsg.FetchRequestTopicPartition{kmsg.NewFetchRequestTopicPartition()}},
	}
	return req
}

// idleSession returns the next request in a session of alice whose partition is idle.
func (c *aclCluster) idleSession() *kmsg.FetchRequest {
	c.allowAlice("t")
	req := fetchOfT()
	for range 3 {
		req.SessionID = c.expect(alice, 0, req, nil).(*kmsg.FetchResponse).SessionID
		req.SessionEpoch, req.Topics = req.SessionEpoch+1, nil
	}
	return req
}
