package controller

import (
	"math/rand/v2"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/wire"
)

// An image without ACLs would allow everything with this configuration.
func TestOnlySuperUsersAreServedUntilTheACLsAreLoaded(t *testing.T) {
	settings, _, err := config.Load(config.SettingsFrom(map[string]string{
		"authorizer.class.name": config.StandardAuthorizer, "super.users": "User:node", "allow.everyone.if.no.acl.found": "true"}), nil)
	if err != nil {
		t.Fatal(err)
	}
	c := New(settings, 1, rand.New(rand.NewPCG(1, 1)))
	for _, c.shardsStarted = range []bool{false, true} {
		for _, req := range []kmsg.Request{&wire.RaftRequest{}, &wire.MetadataPullRequest{}} {
			node, other := c.checkPeer(wire.Sender{Principal: "User:node"}, req), c.checkPeer(wire.Sender{Principal: "User:a"}, req)
			if node != nil || (other == nil) != c.shardsStarted {
				t.Errorf("%T, loaded %v: super user %v, other %v", req, c.shardsStarted, node, other)
			}
		}
	}
}
