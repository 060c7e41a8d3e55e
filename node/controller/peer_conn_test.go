package controller

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/wire"
)

const withACLs = "authorizer.class.name=" + config.StandardAuthorizer + "\nsuper.users=User:node"

// describeGroups returns a request for the configs of many groups.
func describeGroups(count int) *kmsg.DescribeConfigsRequest {
	req := kmsg.NewPtrDescribeConfigsRequest()
	for i := range count {
		req.Resources = append(req.Resources, kmsg.DescribeConfigsRequestResource{
			ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: fmt.Sprint("group-", i),
		})
	}
	req.Version = 4
	return req
}

func TestAClientThatDoesNotReadGetsOneResponse(t *testing.T) {
	n := newTestNode(t, withACLs)
	n.Deliver(env.ConnOpened{Conn: 1})
	request := requestOn(1, describeGroups(5000))
	n.Deliver(request, request, request)
	sent, held := effectsOf[*env.Reply](n), effectsOf[env.Holding](n)
	if len(sent) != 1 || !n.server.conns[1].isPaused || held[len(held)-1].Bytes != 2*len(request.Frame) {
		t.Fatalf("%d responses, and %v wait", len(sent), held)
	}
	size, _ := sent[0].Size()
	n.Deliver(env.Sent{Conn: 1, Size: size})
	if sent := effectsOf[*env.Reply](n); len(sent) != 2 || len(effectsOf[env.Resume](n)) != 1 {
		t.Errorf("%d responses after the first was read", len(sent))
	}
}

func TestOnlyNodesGetTheBudgetOfNodesAndNeedNoTurn(t *testing.T) {
	n := newTestNode(t, withACLs)
	const node = 4
	heartbeat := kmsg.NewPtrBrokerHeartbeatRequest()
	n.Deliver(env.ConnOpened{Conn: 1}, env.ConnOpened{Conn: 2}, env.ConnOpened{Conn: 3},
		env.ConnOpened{Conn: node, Principal: "User:node"})
	n.Deliver(requestOn(1, heartbeat), requestOn(2, describeGroups(1)), requestOn(3, &wire.RaftRequest{}),
		requestOn(node, heartbeat))
	if sent := effectsOf[*env.Reply](n); len(sent) != 3 || sent[0].Conn != node {
		t.Errorf("%d responses, the first to connection %d", len(sent), sent[0].Conn)
	}
	if got := effectsOf[env.SetBudget](n); !slices.Equal(got, []env.SetBudget{{Conn: node, Budget: env.NodeBudget}}) {
		t.Error(got)
	}
}

func TestConfigsAreDescribedInTurns(t *testing.T) {
	n := newTestNode(t, "")
	req := describeGroups(5 * configsPerTurn)
	n.Deliver(env.ConnOpened{Conn: 1}, requestOn(1, req))
	resp, _, err := wire.ParseResponse(effectsOf[*env.Reply](n)[0].Parts[0].Bytes[4:], req)
	if err != nil {
		t.Fatal(err)
	}
	described := len(resp.(*kmsg.DescribeConfigsResponse).Resources)
	if turns := len(effectsOf[env.Send](n)); turns != 5 || described != len(req.Resources) {
		t.Errorf("%d turns, %d resources", turns, described)
	}
}

func TestAPanicOfADecisionNamesTheClientOfAForwardedRequest(t *testing.T) {
	n := newTestNode(t, "")
	n.activate()
	*n.decisions = meta.Controller{} // without an image
	defer func() {
		const want = `(while handling ListPartitionReassignments of principal "User:a", client id "b")`
		if got := fmt.Sprint(recover()); !strings.HasSuffix(got, want) {
			t.Error(got)
		}
	}()
	req := wire.Forward(wire.Sender{Principal: "User:a", ClientID: "b"}, 1, listWithTags(0))
	n.Deliver(env.ConnOpened{Conn: 1}, requestOn(1, req))
}
