package controller

import (
	"math/rand/v2"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/wire"
)

// An image without ACLs would allow everything with this configuration.
func TestOnlySuperUsersAreServedUntilTheACLsAreLoaded(t *testing.T) {
	settings, _, err := config.Load(config.SettingsFrom(map[string]string{
		"authorizer.class.name":          config.StandardAuthorizer,
		"super.users":                    "User:node",
		"allow.everyone.if.no.acl.found": "true"}), nil)
	if err != nil {
		t.Fatal(err)
	}
	c := New(settings, 1, rand.New(rand.NewPCG(1, 1)))
	for _, hasStarted := range []bool{false, true} {
		if hasStarted {
			c.node.SetStarted()
		}
		for _, req := range []kmsg.Request{&wire.RaftRequest{}, &wire.MetadataPullRequest{}} {
			node := c.access.checkPeer(wire.Sender{Principal: "User:node"}, req)
			other := c.access.checkPeer(wire.Sender{Principal: "User:a"}, req)
			if node != nil || (other == nil) != hasStarted {
				t.Errorf("%T, loaded %v: super user %v, other %v", req, hasStarted, node, other)
			}
		}
	}
}

func TestAControllerThatIsNotActiveDescribesNoPartitionsWithoutPermission(t *testing.T) {
	n := newTestNode(t, withACLs)
	req := &kmsg.DescribeQuorumRequest{Version: 2, Topics: []kmsg.DescribeQuorumRequestTopic{
		{Partitions: make([]kmsg.DescribeQuorumRequestTopicPartition, 1000)},
	}}
	n.Deliver(env.ConnOpened{Conn: 1}, requestOn(1, req))
	if size, _ := effectsOf[*env.Reply](n)[0].Size(); size > 1000 {
		t.Errorf("a response of %d bytes", size)
	}
}
