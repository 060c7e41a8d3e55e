package scenario_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access/limit"
	"odradek/node/config"
	"odradek/node/record"
	"odradek/node/wire"
	"odradek/sim/world"
)

// newTenantCluster returns one broker with small limits. Alice may use all names that begin with "a", and bob those
// with "b". Each has a topic with that name.
func newTenantCluster(t testing.TB, more ...config.Setting) *aclCluster {
	c := newACLCluster(t, 1, 0, append(more,
		config.Setting{Key: limit.Metadata.String(), Value: "1000000"},
		config.Setting{Key: limit.Groups.String(), Value: "100000"},
		config.Setting{Key: limit.TransactionalIDs.String(), Value: "20000"},
		config.Setting{Key: limit.Producers.String(), Value: "10000"},
		config.Setting{Key: limit.FetchSessions.String(), Value: "16"},
		config.Setting{Key: limit.ShareSessions.String(), Value: "16"},
		config.Setting{Key: "group.share.max.size", Value: "16"},
		config.Setting{Key: "offsets.topic.num.partitions", Value: "2"},
		config.Setting{Key: "transaction.state.log.num.partitions", Value: "2"},
		config.Setting{Key: "transaction.state.log.min.isr", Value: "1"})...)
	acls := &kmsg.CreateACLsRequest{Version: 3}
	for _, tenant := range []world.Origin{alice, bob} {
		for _, of := range []kmsg.ACLResourceType{
			kmsg.ACLResourceTypeTopic, kmsg.ACLResourceTypeGroup, kmsg.ACLResourceTypeTransactionalId,
		} {
			acls.Creations = append(acls.Creations, kmsg.CreateACLsRequestCreation{
				ResourceType: of, ResourceName: prefixOf(tenant), Principal: tenant.Principal, Host: "*",
				ResourcePatternType: kmsg.ACLResourcePatternTypePrefixed,
				Operation:           kmsg.ACLOperationAll, PermissionType: kmsg.ACLPermissionTypeAllow,
			})
		}
	}
	c.change(acls)
	c.change(topicCreation("a", "b", "s"))
	for keyType := range int8(2) {
		c.send(superUser, 0, &kmsg.FindCoordinatorRequest{Version: 3, CoordinatorType: keyType, CoordinatorKey: "s"})()
	}
	c.runFor(2 * time.Second)
	return c
}

// prefixOf returns how the names of a client begin.
func prefixOf(client world.Origin) string {
	return map[world.Origin]string{alice: "a", bob: "b", superUser: "s"}[client]
}

// usedOf returns what `odradek cluster top` shows for an owner.
func (c *aclCluster) usedOf(name, owner string) int64 {
	resp := c.expect(superUser, 0, wire.NewTrafficRequest(), nil).(*kmsg.DescribeLogDirsResponse)
	for _, u := range wire.LimitUsageOf(resp) {
		if u.Limit == name && u.Owner == owner {
			return u.Used
		}
	}
	return 0
}

// fill sends requests of a client until one is refused, and returns the number of that one.
func (c *aclCluster) fill(client world.Origin, request func(prefix string, i int) kmsg.Request) int {
	c.t.Helper()
	for i := range 200 {
		switch err := kerr.ErrorForCode(wire.ErrorCode(c.send(client, 0, request(prefixOf(client), i))())); err {
		case nil, kerr.MemberIDRequired:
		case kerr.PolicyViolation:
			return i
		default:
			c.t.Fatalf("request %d: %v", i, err)
		}
	}
	c.t.Fatal("nothing is refused")
	return 0
}

func (c *aclCluster) restart() {
	c.nodes[0].Kill()
	c.nodes[0].Start()
	c.runFor(5 * time.Second)
}

func groupConfig(group string, value *string) kmsg.Request {
	op := kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: "consumer.session.timeout.ms", Value: value}
	if value == nil {
		op.Op = kmsg.IncrementalAlterConfigOpDelete
	}
	return &kmsg.IncrementalAlterConfigsRequest{Version: 1, Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: group,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{op},
	}}}
}

func longGroupConfig(prefix string, i int) kmsg.Request {
	return groupConfig(fmt.Sprint(prefix, i, strings.Repeat("x", 10_000)), new("50000"))
}

func commitOf(group, topic string) kmsg.Request {
	return &kmsg.OffsetCommitRequest{Version: 8, Group: group, Generation: -1, Topics: []kmsg.OffsetCommitRequestTopic{
		{Topic: topic, Partitions: []kmsg.OffsetCommitRequestTopicPartition{{}}},
	}}
}

func newGroupCommit(prefix string, i int) kmsg.Request {
	return commitOf(fmt.Sprint(prefix, i), prefix)
}

func newTransactionalID(prefix string, i int) kmsg.Request {
	return &kmsg.InitProducerIDRequest{
		Version: 4, TransactionalID: new(fmt.Sprint(prefix, i)), TransactionTimeoutMillis: 1000,
		ProducerID: -1, ProducerEpoch: -1,
	}
}

// produceOf returns a request with one record. A negative producer id means none.
func produceOf(topic string, producer int64, sequence int32, value []byte) *kmsg.ProduceRequest {
	b := record.NewBuilder(nil)
	if producer >= 0 {
		b.ProducerID, b.ProducerEpoch, b.BaseSequence = producer, 0, sequence
	}
	b.Append(record.Record{Key: []byte("key"), Value: value})
	batch, _ := b.Build()
	return &kmsg.ProduceRequest{Version: 12, Acks: -1, TimeoutMillis: 5000, Topics: []kmsg.ProduceRequestTopic{
		{Topic: topic, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: batch}}},
	}}
}

func TestATenantCannotUseUpASharedLimit(t *testing.T) {
	for _, k := range []struct {
		name     string
		kind     limit.Kind
		request  func(prefix string, i int) kmsg.Request
		isStored bool // the state outlives a restart, and a repeated request adds nothing
	}{
		{"configs of groups", limit.Metadata, longGroupConfig, true},
		{"group ids", limit.Groups, newGroupCommit, true},
		{"transactional ids", limit.TransactionalIDs, newTransactionalID, true},
		{"producer ids", limit.Producers, func(prefix string, i int) kmsg.Request {
			return produceOf(prefix, int64(i), 0, []byte("value"))
		}, true},
		{"members", limit.Groups, func(prefix string, i int) kmsg.Request {
			return &kmsg.ConsumerGroupHeartbeatRequest{
				Version: 1, Group: prefix, MemberID: fmt.Sprint(i), RebalanceTimeoutMillis: 1000,
				SubscribedTopicNames: []string{prefix}, Topics: []kmsg.ConsumerGroupHeartbeatRequestTopic{},
			}
		}, true},
		{"ids of classic members", limit.Groups, func(prefix string, _ int) kmsg.Request {
			return &kmsg.JoinGroupRequest{
				Version: 5, Group: prefix, SessionTimeoutMillis: 60_000, RebalanceTimeoutMillis: 60_000,
				ProtocolType: "x", Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "x"}},
			}
		}, false},
	} {
		t.Run(k.name, func(t *testing.T) {
			c := newTenantCluster(t)
			refused := c.fill(alice, k.request)
			c.expect(alice, 0, k.request("a", refused), kerr.PolicyViolation)
			c.expectLog(1, "User:alice has used its part of the limit "+k.kind.String())
			if used := c.usedOf(k.kind.String(), alice.Principal); k.isStored {
				c.restart()
				c.expect(alice, 0, k.request("a", 0), nil)
				if after := c.usedOf(k.kind.String(), alice.Principal); after < used || used == 0 {
					t.Errorf("alice has %d, and %d after a restart", used, after)
				}
				c.expect(alice, 0, k.request("a", refused), kerr.PolicyViolation)
			}
			ofBob, ofSuperUser := c.fill(bob, k.request), c.fill(superUser, k.request)
			if ofBob < refused/6 || ofSuperUser < refused/6 {
				t.Errorf("after %d requests of alice there is room for %d of bob, and %d of the super user",
					refused, ofBob, ofSuperUser)
			}
		})
	}
}

func TestAnAdministratorCanActWhenTenantsHaveFilledTheMetadata(t *testing.T) {
	c := newTenantCluster(t, config.Setting{Key: "odradek.limit.principal.percent", Value: "100"})
	c.fill(alice, longGroupConfig)
	resp := c.expect(alice, 0, longGroupConfig("a", 1000), kerr.PolicyViolation)
	if text := resp.(*kmsg.IncrementalAlterConfigsResponse).Resources[0].ErrorMessage; text == nil ||
		!strings.Contains(*text, limit.Metadata.String()) {
		t.Errorf("the response does not name the limit: %v", text)
	}
	for i := range 5 { // more than a refused request can have left
		c.change(longGroupConfig("s", i))
	}
	c.change(topicCreation("new"))
	c.denyAlice("a")
}

func TestDeletedStateIsNotChargedAnyMore(t *testing.T) {
	c := newTenantCluster(t,
		config.Setting{Key: "transactional.id.expiration.ms", Value: "5000"},
		config.Setting{Key: "transaction.remove.expired.transaction.cleanup.interval.ms", Value: "1000"})
	for _, req := range []kmsg.Request{
		topicCreation("a1"), groupConfig("a", new("50000")), commitOf("a", "a"), newTransactionalID("a", 0),
		produceOf("a1", 1, 0, nil),
	} {
		c.expect(alice, 0, req, nil)
		c.runFor(200 * time.Millisecond)
	}
	expectCharged := func(want bool) {
		t.Helper()
		for _, k := range []limit.Kind{limit.Metadata, limit.Groups, limit.TransactionalIDs, limit.Producers} {
			if used := c.usedOf(k.String(), alice.Principal); (used != 0) != want {
				t.Errorf("alice has %d of %v", used, k)
			}
		}
	}
	expectCharged(true)
	c.expect(alice, 0, &kmsg.DeleteTopicsRequest{Version: 5, TopicNames: []string{"a1"}, TimeoutMillis: 5000}, nil)
	c.expect(alice, 0, groupConfig("a", nil), nil)
	c.expect(alice, 0, &kmsg.DeleteGroupsRequest{Groups: []string{"a"}}, nil)
	c.runFor(10 * time.Second)
	expectCharged(false)
	c.restart()
	c.expect(superUser, 0, commitOf("a", "a"), nil)
	expectCharged(false)
}

// open sends a request over a connection that stays open, and returns the response, or nil if it is closed.
func (c *aclCluster) open(from world.Origin, req kmsg.Request) kmsg.Response {
	conn, err := world.OracleTransport{World: c.w, Node: c.nodes[0]}.DialAs(from)
	c.must(err)
	frame, closed, err := conn.RoundTrip(wire.AppendRequest(nil, 1, "test", req)[4:], true)
	c.must(err)
	if closed {
		return nil
	}
	resp, _, err := wire.ParseResponse(frame, req)
	c.must(err)
	return resp
}

func TestATenantCannotTakeAllSessionsOrConnections(t *testing.T) {
	members := 0
	for kind, isAccepted := range map[limit.Kind]func(*aclCluster, world.Origin) bool{
		limit.FetchSessions: func(c *aclCluster, from world.Origin) bool {
			req := fetchOfT()
			req.Topics[0].Topic = prefixOf(from)
			return c.expect(from, 0, req, nil).(*kmsg.FetchResponse).SessionID != wire.NoFetchSession
		},
		limit.ShareSessions: func(c *aclCluster, from world.Origin) bool {
			members++
			req := &kmsg.ShareFetchRequest{Version: 1, GroupID: new(prefixOf(from)), MemberID: new(fmt.Sprint(members))}
			return wire.ErrorCode(c.open(from, req)) == 0
		},
		limit.Connections: func(c *aclCluster, from world.Origin) bool {
			return c.open(from, &kmsg.ApiVersionsRequest{}) != nil
		},
	} {
		var more []config.Setting
		if kind == limit.Connections {
			more = append(more, config.Setting{Key: kind.String(), Value: "16"})
		}
		c, count := newTenantCluster(t, more...), 0
		for count < 20 && isAccepted(c, alice) {
			count++
		}
		if count != 11 || !isAccepted(c, bob) || !isAccepted(c, superUser) {
			t.Errorf("%v: alice gets %d of 16, or the others get none", kind, count)
		}
		c.expectLog(1, "User:alice has used its part of the limit "+kind.String())
	}
}

func TestProducersThatOnlyMarkersAddAreChargedToTheirTransactionalID(t *testing.T) {
	const partitions = 20
	c := newTenantCluster(t)
	c.change(&kmsg.CreatePartitionsRequest{
		TimeoutMillis: 5000, Topics: []kmsg.CreatePartitionsRequestTopic{{Topic: "a", Count: 4 * partitions}},
	})
	p := c.expect(alice, 0, newTransactionalID("a", 0), nil).(*kmsg.InitProducerIDResponse)
	addition := func(round int32) kmsg.Request {
		topic := kmsg.AddPartitionsToTxnRequestTopic{Topic: "a"}
		for i := range int32(partitions) {
			topic.Partitions = append(topic.Partitions, round*partitions+i)
		}
		return &kmsg.AddPartitionsToTxnRequest{
			Version: 3, TransactionalID: "a0", ProducerID: p.ProducerID, ProducerEpoch: p.ProducerEpoch,
			Topics: []kmsg.AddPartitionsToTxnRequestTopic{topic},
		}
	}
	for round := range int32(2) {
		c.expect(alice, 0, addition(round), nil)
		c.expect(alice, 0, &kmsg.EndTxnRequest{
			Version: 3, TransactionalID: "a0", ProducerID: p.ProducerID, ProducerEpoch: p.ProducerEpoch,
		}, nil)
		c.runFor(500 * time.Millisecond)
	}
	c.expect(alice, 0, addition(2), kerr.PolicyViolation)
	c.expect(bob, 0, newTransactionalID("b", 0), nil)
}
