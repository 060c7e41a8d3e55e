package scenario_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/wire"
	"odradek/sim/cluster"
	"odradek/sim/production"
	"odradek/sim/world"
)

// controller returns the index of the active controller, as a node reports it.
func (c *rackCluster) controller(node int) int {
	req := kmsg.NewPtrDescribeQuorumRequest()
	t := kmsg.NewDescribeQuorumRequestTopic()
	t.Topic = "__cluster_metadata"
	t.Partitions = []kmsg.DescribeQuorumRequestTopicPartition{kmsg.NewDescribeQuorumRequestTopicPartition()}
	req.Topics = append(req.Topics, t)
	return int(c.request(node, req).(*kmsg.DescribeQuorumResponse).Topics[0].Partitions[0].LeaderID) - 1
}

// activeBrokers returns the number of live brokers, as a node reports it.
func (c *rackCluster) activeBrokers(node int) int {
	req := kmsg.NewPtrMetadataRequest()
	req.Version, req.Topics = 12, []kmsg.MetadataRequestTopic{}
	return len(c.request(node, req).(*kmsg.MetadataResponse).Brokers)
}

// A killed controller is also a broker: its partitions need new leaders, which only a new
// controller can elect. A voter that restarted recently has no connections to the others yet,
// but must be able to vote at once.
func TestAKilledControllerIsReplacedWithinASecond(t *testing.T) {
	c := newRackCluster(t)
	c.runFor(5 * time.Second)
	nodes, lead := c.w.Nodes(), c.controller(0)
	witness, away := (lead+1)%3, (lead+2)%3
	nodes[away].Kill()
	nodes[away].Start()
	c.runFor(5 * time.Second)
	if c.controller(witness) != lead || c.activeBrokers(witness) != 3 {
		t.Fatal("the cluster is not as it was")
	}
	nodes[lead].Kill()
	killed := c.w.Now()
	for c.activeBrokers(witness) == 3 && c.w.Now() < killed+10*time.Second {
		c.runFor(10 * time.Millisecond)
	}
	if d := c.w.Now() - killed; d > time.Second {
		t.Errorf("it took %v to find that the controller's node is gone", d)
	}
}

// A broker must not wait for the answer to a heartbeat that it sent to a paused controller.
// Otherwise the next controller would fence the broker.
func TestWhenTheControllerFreezesTheOthersStayInService(t *testing.T) {
	c := newRackCluster(t)
	for round := range 5 {
		c.runFor(5*time.Second + time.Duration(round)*400*time.Millisecond)
		lead, now := c.controller(0), c.w.Now()
		witness := (lead + 1) % 3
		if n := c.activeBrokers(witness); n != 3 {
			t.Fatalf("round %d begins with %d brokers", round, n)
		}
		c.w.ScheduleFaults(faults.Plan{{Kind: faults.Pause, On: lead, At: now, Until: now + 5*time.Second}})
		for c.w.Now() < now+5*time.Second {
			c.runFor(20 * time.Millisecond)
			if n := c.activeBrokers(witness); n < 2 {
				t.Fatalf("%v after the controller froze %d brokers are in service", c.w.Now()-now, n)
			}
		}
	}
}

// Brokers that are not voters learn of a new controller when they fetch metadata. Connections
// to a controller that lost power do not break.
func TestWhenADedicatedControllerLosesPowerAllBrokersStayInService(t *testing.T) {
	for seed := range uint64(4) {
		c := &rackCluster{t: t, w: world.NewWorld(seed)}
		k := cluster.Params{
			Brokers:        3,
			Controllers:    3,
			Shards:         []int{1, 1, 1, 1, 1, 1},
			Replicas:       3,
			MinISR:         1,
			SessionTimeout: 9 * time.Second,
			MaxReplicaLag:  30 * time.Second,
			MaxFetchWait:   10 * time.Second,
			FetchBackoff:   50 * time.Millisecond,
		}
		for range 6 {
			c.w.AddNode(func(b world.Boot) []env.Machine {
				return production.With(k.Settings(b.Node), nil, b)
			}, "/data")
		}
		c.connect(3)
		c.runFor(10 * time.Second)
		now := c.w.Now()
		c.w.ScheduleFaults(faults.Plan{{Kind: faults.PowerCut, On: c.controller(0), At: now, Delay: time.Minute}})
		for c.w.Now() < now+15*time.Second {
			c.runFor(20 * time.Millisecond)
			for place := range 3 {
				if n := c.activeBrokers(place); n != 3 {
					t.Fatalf("seed %d: %v after the power cut broker %d knows %d brokers in service",
						seed, c.w.Now()-now, place+1, n)
				}
			}
		}
	}
}

// Requests to a paused controller must end when another one is elected. An idempotent producer
// begins with such a request.
func TestRequestsToAFrozenControllerEndWithTheNextElection(t *testing.T) {
	c := newRackCluster(t)
	c.runFor(5 * time.Second)
	lead, now := c.controller(0), c.w.Now()
	c.w.ScheduleFaults(faults.Plan{{Kind: faults.Pause, On: lead, At: now, Until: now + 20*time.Second}})
	for code := kerr.CoordinatorLoadInProgress.Code; code == kerr.CoordinatorLoadInProgress.Code; {
		code = c.request((lead+1)%3, kmsg.NewPtrInitProducerIDRequest()).(*kmsg.InitProducerIDResponse).ErrorCode
	}
	if d := c.w.Now() - now; d > 5*time.Second {
		t.Errorf("a producer id took %v", d)
	}
}

// A client whose connection to the killed leader broke may ask before the other nodes have
// noticed the failure.
func TestLeaderLookupReturnsTheNextLeader(t *testing.T) {
	c := newRackCluster(t)
	c.create()
	c.w.Nodes()[c.leader].Kill()
	got := c.request((c.leader+1)%3, leaders()).(*kmsg.MetadataResponse).Topics[0].Partitions[0]
	if got.ErrorCode != 0 || int(got.Leader) == c.leader+1 {
		t.Errorf("it gets leader %d, error %d, and node %d was killed", got.Leader, got.ErrorCode, c.leader+1)
	}
}

// leaders returns a Metadata request for the topic.
func leaders() *kmsg.MetadataRequest {
	topic := "t"
	req := kmsg.NewPtrMetadataRequest()
	req.Version, req.Topics = 12, []kmsg.MetadataRequestTopic{{Topic: &topic}}
	return req
}

// Many clients use one connection for Metadata and Produce requests.
func TestRequestsBehindALeaderLookupDoNotWait(t *testing.T) {
	c := newRackCluster(t)
	c.create()
	c.w.Nodes()[c.leader].Kill()
	killed := c.w.Now()
	conn := c.conns[(c.leader+1)%3]
	_, _, err := conn.RoundTrip(wire.AppendRequest(nil, 1, "test", leaders())[4:], false)
	if err == nil {
		_, _, err = conn.RoundTrip(wire.AppendRequest(nil, 2, "test", kmsg.NewPtrApiVersionsRequest())[4:], true)
	}
	if err != nil {
		t.Fatal(err)
	}
	if d := c.w.Now() - killed; d > 50*time.Millisecond {
		t.Errorf("it took %v", d)
	}
}

// A follower's pending fetch for one partition must not delay its first fetch of another
// partition at the same node.
func TestTheFollowersOfANewLeaderAreThereAtOnce(t *testing.T) {
	c := newRackCluster(t)
	c.create([]int32{3, 2, 1}, []int32{2, 3, 1})
	c.w.Nodes()[2].Kill()
	if got := c.request(1, leaders()).(*kmsg.MetadataResponse).Topics[0].Partitions[0]; got.Leader != 2 {
		t.Fatalf("%d leads", got.Leader)
	}
	c.leader = 1
	began := c.w.Now()
	c.produce("first")
	if d := c.w.Now() - began; d > 50*time.Millisecond {
		t.Errorf("the first produce took %v", d)
	}
}

// A host that loses power does not close its connections. A follower must not go on waiting for responses of the old
// process when the leader is back. Whether the follower is notified is random, so there are several worlds.
func TestFollowersFetchFromALeaderThatReturnsFromAPowerCut(t *testing.T) {
	for seed := range uint64(6) {
		c := newSeededRackCluster(t, seed)
		c.runFor(5 * time.Second)
		witness := c.controller(0)
		leader := (witness + 1) % 3
		replicas := []int32{int32(leader + 1), int32(witness + 1), int32((witness+2)%3 + 1)}
		c.create(replicas)

		// For new partitions the followers send a request behind their fetch. The leader responds to neither.
		now := c.w.Now()
		c.w.ScheduleFaults(faults.Plan{{Kind: faults.Pause, On: leader, At: now, Until: now + time.Second}})
		create := kmsg.NewPtrCreateTopicsRequest()
		create.Version, create.TimeoutMillis = 7, 100
		create.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: "u", NumPartitions: 18, ReplicationFactor: 3}}
		c.request(witness, create)
		c.runFor(200 * time.Millisecond)
		c.w.Nodes()[leader].PowerCut()
		c.w.Nodes()[leader].Start()
		c.runFor(12 * time.Second)

		c.conns = nil
		c.connect(3)
		elect := kmsg.NewPtrElectLeadersRequest()
		elect.Topics = []kmsg.ElectLeadersRequestTopic{{Topic: "t", Partitions: []int32{0}}}
		c.request(witness, elect)
		c.runFor(100 * time.Millisecond)
		began := c.w.Now()
		err := kerr.ErrorForCode(c.tryProduce("first"))
		if d := c.w.Now() - began; err != nil || d > 50*time.Millisecond {
			t.Errorf("seed %d: the first produce took %v, with error %v", seed, d, err)
		}
	}
}

// A log directory that was removed under a running node cannot be opened again. Campaign damage-files,
// seed 1899: the node retried every second and did nothing else.
func TestARemovedLogDirectoryGoesOffline(t *testing.T) {
	c := newRackCluster(t, config.Setting{Key: "log.max.idle.ms", Value: "1000"})
	c.create([]int32{1, 2, 3})
	c.produce("a record")
	c.runFor(2 * time.Minute) // the logs are closed by now
	for place := 1; place < 3; place++ {
		c.w.ScheduleFaults(faults.Plan{
			{
				Kind: faults.FileDamage,
				On:   place,
				At:   c.w.Now(),
				File: faults.Damage{Action: faults.Rename, Target: faults.LogDir},
			},
		})
	}
	c.tryProduce("another one")
	c.runFor(10 * time.Second)
	for place, n := range c.w.Nodes() {
		if n.Up() != (place == 0) {
			t.Errorf("node %d is up: %v", place, n.Up())
		}
	}
}

// The active controller must fence its own node and elect other leaders, although one of its shards
// replays no metadata.
func TestANodeWithAStalledShardLeadsNothing(t *testing.T) {
	c := newRackCluster(t)
	c.runFor(5 * time.Second)
	stalled := c.controller(0)
	witness := (stalled + 1) % 3
	c.w.Nodes()[stalled].Stall(1)
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Version, req.TimeoutMillis = 7, 10_000
	topic := kmsg.NewCreateTopicsRequestTopic()
	topic.Topic, topic.NumPartitions, topic.ReplicationFactor = "t", 30, 3
	req.Topics = append(req.Topics, topic)
	if code := c.request(witness, req).(*kmsg.CreateTopicsResponse).Topics[0].ErrorCode; code != 0 {
		t.Fatal(kerr.ErrorForCode(code))
	}
	c.runFor(12 * time.Second)
	if n := c.activeBrokers(witness); n != 2 {
		t.Errorf("%d brokers are in service", n)
	}
	for _, p := range c.request(witness, leaders()).(*kmsg.MetadataResponse).Topics[0].Partitions {
		if int(p.Leader) == stalled+1 || p.ErrorCode != 0 {
			t.Errorf("partition %d has leader %d, error %d", p.Partition, p.Leader, p.ErrorCode)
		}
	}
}

// A snapshot ends with the batch that begins an epoch. Brokers wait for versions of other nodes, for example in a
// controlled shutdown. Found by seeds 9000013 and 500128.
func TestTheMetadataHaveTheSameVersionWithAndWithoutASnapshot(t *testing.T) {
	c := newRackCluster(t, config.Setting{Key: "metadata.log.max.record.bytes.between.snapshots", Value: "1"})
	c.create()
	active := c.controller(0)
	restarted := c.w.Nodes()[(active+1)%3]
	now := c.w.Now()
	c.w.ScheduleFaults(faults.Plan{{Kind: faults.Pause, On: active, At: now, Until: now + 2500*time.Millisecond}})
	c.runFor(3500 * time.Millisecond)
	before := restarted.Image().Version()
	restarted.Kill()
	restarted.Start()
	c.w.RunUntil(time.Second, func() bool { return restarted.Image().Version() >= 0 })
	if got := restarted.Image().Version(); got != before {
		t.Errorf("the version was %d, and is %d with the snapshot", before, got)
	}
}
