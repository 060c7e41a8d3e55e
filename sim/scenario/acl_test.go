package scenario_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/wire"
	"odradek/sim/world"
)

func TestARevocationReachesAnIdleFetchSession(t *testing.T) { revokeIdleSession(t) }
func TestARevocationEndsAWaitingFetch(t *testing.T)         { revokeWaitingFetch(t) }
func TestAFetchSessionServesOnlyItsOwner(t *testing.T)      { useForeignSession(t) }
func TestCachedMetadataIsNotShared(t *testing.T)            { listTopicsInTurn(t) }

func revokeIdleSession(t testing.TB) {
	c := newACLCluster(t, 1, 0)
	req := c.idleSession()
	c.denyAlice("t")
	c.expect(alice, 0, req, kerr.TopicAuthorizationFailed)
}

func revokeWaitingFetch(t testing.TB) {
	c := newACLCluster(t, 2, 1)
	inSession, first := c.idleSession(), fetchOfT()
	inSession.MaxWaitMillis, first.MaxWaitMillis = 30000, 30000
	waiting := []func() kmsg.Response{c.send(alice, 0, inSession), c.send(alice, 0, first)}
	c.allowAlice("other") // does not end the wait
	start := c.w.Now()
	c.denyAlice("t")
	for _, receive := range waiting {
		resp := receive()
		if wire.ErrorCode(resp) != kerr.TopicAuthorizationFailed.Code || c.w.Now()-start > time.Second {
			t.Fatalf("%v after the revocation: %+v", c.w.Now()-start, resp)
		}
	}
}

func useForeignSession(t testing.TB) {
	c := newACLCluster(t, 1, 0)
	req := c.idleSession()
	asReplica, closing := *req, *req
	asReplica.ReplicaID, closing.SessionEpoch = 2, wire.FinalFetchEpoch
	c.expect(bob, 0, req, kerr.FetchSessionIDNotFound)
	c.expect(aliceElsewhere, 0, req, kerr.FetchSessionIDNotFound)
	c.expect(alice, 0, &asReplica, kerr.FetchSessionIDNotFound)
	c.expect(bob, 0, &closing, nil)
	c.expect(alice, 0, req, nil)
}

func listTopicsInTurn(t testing.TB) {
	c, names := newACLCluster(t, 1, 0), make([]string, 300)
	for i := range names {
		names[i] = fmt.Sprintf("t%0240d", i)
	}
	c.change(topicCreation(names...))
	c.allowAlice("t")
	for _, from := range []world.Origin{alice, bob, aliceElsewhere, alice} {
		n := len(c.expect(from, 0, &kmsg.MetadataRequest{Version: 9}, nil).(*kmsg.MetadataResponse).Topics)
		if (n > 0) != (from == alice) {
			t.Fatalf("%v sees %d topics", from, n)
		}
	}
}

func TestAConsumerCannotFetchAsARepairingReplica(t *testing.T) {
	c, req := newACLCluster(t, 1, 0), fetchOfT()
	c.allowAlice("t")
	req.ReplicaID = -4
	c.expect(alice, 0, req, kerr.TopicAuthorizationFailed)
}

func TestTheControllerDecidesByTheClientOfAForwardedRequest(t *testing.T) {
	c := newACLCluster(t, 3, 0)
	c.allowAlice("new")
	for node := range c.nodes {
		req := topicCreation(fmt.Sprint("new", node))
		c.expect(bob, node, req, kerr.TopicAuthorizationFailed)
		c.expect(aliceElsewhere, node, req, kerr.TopicAuthorizationFailed)
		c.expect(alice, node, req, nil)
	}
}

func TestAClientCannotActAsANode(t *testing.T) {
	c, from := newACLCluster(t, 2, 1), bob
	from.Listener = world.Controller
	for _, req := range []kmsg.Request{
		&wire.MetadataPullRequest{}, &wire.ReplicaLostRequest{}, &kmsg.BrokerHeartbeatRequest{BrokerID: 1},
	} {
		c.expect(from, 2, req, kerr.ClusterAuthorizationFailed)
	}
	for _, req := range []kmsg.Request{
		&wire.RaftRequest{}, wire.Forward(wire.Sender{Principal: wire.Anonymous}, 1, topicCreation("new")),
	} {
		if resp := c.send(from, 2, req)(); resp != nil {
			t.Errorf("%T: %+v", req, resp)
		}
	}
	c.change(topicCreation("new"))
}

func TestANodeThatIsOnlyAControllerDescribesConfigs(t *testing.T) {
	c, from := newACLCluster(t, 2, 1), superUser
	from.Listener = world.Controller
	c.expect(from, 2, &kmsg.DescribeConfigsRequest{
		Version: 4,
		Resources: []kmsg.DescribeConfigsRequestResource{
			{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "t"},
		},
	}, nil)
}

func TestACLsSurviveSnapshotsAndPowerCuts(t *testing.T) {
	c := newACLCluster(t, 1, 0, config.Setting{Key: "metadata.log.max.record.bytes.between.snapshots", Value: "1"})
	c.allowAlice("a")
	c.denyAlice("ab")
	c.nodes[0].PowerCut()
	c.nodes[0].Start()
	c.expect(alice, 0, topicCreation("aa"), nil)
	c.expect(alice, 0, topicCreation("ab"), kerr.TopicAuthorizationFailed)
}

func TestALargeDescribeConfigsHasItsDeniedResources(t *testing.T) {
	c, req := newACLCluster(t, 1, 0), &kmsg.DescribeConfigsRequest{Version: 4}
	c.allowAlice("t")
	for i := range 2000 {
		req.Resources = append(req.Resources, kmsg.DescribeConfigsRequestResource{
			ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: fmt.Sprintf("%c%d", 't'+i%2, i),
		})
	}
	got := c.send(alice, 0, req)().(*kmsg.DescribeConfigsResponse).Resources
	if len(got) != 2000 || got[1999].ErrorCode != kerr.TopicAuthorizationFailed.Code {
		t.Errorf("%d resources", len(got))
	}
}

func TestReportOnlyModeLogsAndAllowsAllButChangesOfACLs(t *testing.T) {
	c := newACLCluster(t, 1, 0, config.Setting{Key: "odradek.acl.report.only", Value: "true"})
	c.expect(alice, 0, fetchOfT(), nil)
	c.expect(alice, 0, topicCreation("new"), nil)
	c.expect(alice, 0, aliceACL(kmsg.ACLPermissionTypeAllow, "t"), kerr.ClusterAuthorizationFailed)
	c.expectLog(1, "ACLs are not enforced")
	c.expectLog(1, `would be denied: principal "User:alice", host "10.0.0.1", READ on TOPIC "t", `+
		`request Fetch: the resource has no ACLs`)
	c.expectLog(1, `would be denied: principal "User:alice", host "10.0.0.1", CREATE on TOPIC "new"`)
}

func TestTheAuditLogIsBoundedForEachPrincipal(t *testing.T) {
	c := newACLCluster(t, 1, 0, config.Setting{Key: "odradek.acl.log.allowed", Value: "true"})
	c.denyAlice("t")
	flood := &kmsg.DeleteGroupsRequest{Groups: []string{"line\nbreak" + strings.Repeat("x", 1000)}}
	for i := range 1499 {
		flood.Groups = append(flood.Groups, fmt.Sprint(i))
	}
	c.expect(bob, 0, flood, kerr.GroupAuthorizationFailed)
	for range 3 {
		c.expect(alice, 0, fetchOfT(), kerr.TopicAuthorizationFailed)
	}
	c.expectLog(1, `request Fetch: DENY "User:alice" from "10.0.0.1" to ALL on PREFIXED TOPIC "t"`)
	c.runFor(time.Minute)
	c.expectLog(1, `audit: allowed: principal "User:ANONYMOUS", host "10.0.0.9", ALTER on CLUSTER`)
	c.expectLog(1, `host "10.0.0.9" creates the ACL DENY "User:alice"`)
	c.expectLog(1, `TOPIC "t" (2 more in the last minute)`)
	c.expectLog(1000, `denied: principal "User:bob"`)
	c.expectLog(1, `500 decisions for principal "User:bob" were not logged`)
	c.expectLog(0, "\nbreak")
	c.expectLog(0, strings.Repeat("x", 300))
}

func TestChangesOfUsersAndQuotasAreAlwaysInTheAuditLog(t *testing.T) {
	c := newACLCluster(t, 1, 0)
	c.change(kmsg.NewPtrAlterUserSCRAMCredentialsRequest())
	c.change(kmsg.NewPtrAlterClientQuotasRequest())
	c.expectLog(2, "audit: allowed")
}

func TestDeniedPartitionsCannotFillAFetchSession(t *testing.T) {
	c, req := newACLCluster(t, 1, 0), fetchOfT()
	for i := range int32(20) {
		req.Topics[0].Partitions = append(req.Topics[0].Partitions, kmsg.FetchRequestTopicPartition{Partition: i})
	}
	first := req.Topics[0]
	req.SessionID = c.expect(bob, 0, req, kerr.TopicAuthorizationFailed).(*kmsg.FetchResponse).SessionID
	req.SessionEpoch = 1
	c.expect(bob, 0, req, kerr.TopicAuthorizationFailed)
	req.SessionEpoch, req.Topics[0].Topic = 2, "other"
	c.expect(bob, 0, req, kerr.FetchSessionIDNotFound)
	req.SessionEpoch, req.Topics = 0, append(req.Topics, first)
	if id := c.expect(bob, 0, req, kerr.TopicAuthorizationFailed).(*kmsg.FetchResponse).SessionID; id != 0 {
		t.Errorf("a full request got session %d", id)
	}
}
