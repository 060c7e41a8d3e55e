package scenario_test

import (
	"fmt"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/cluster"
	"odradek/sim/production"
	"odradek/sim/world"
)

// growingCluster is a static quorum. Each start of a node lists the nodes that exist then.
type growingCluster struct {
	accidentCluster
	log      logCounter
	settings map[int][]config.Setting // further ones, by node index
}

func newGrowingCluster(t *testing.T, nodes int) *growingCluster {
	c := &growingCluster{settings: map[int][]config.Setting{}}
	c.rackCluster = &rackCluster{t: t, w: world.NewWorld(uint64(nodes))}
	t.Cleanup(c.w.Close)
	c.w.LogTo(&c.log)
	for i := range nodes {
		c.add(nodes - i)
	}
	c.runFor(5 * time.Second)
	return c
}

// add adds a node that is the first of so many new ones.
func (c *growingCluster) add(remaining int) *world.Node {
	planned := len(c.w.Nodes()) + remaining
	return c.w.AddNode(func(b world.Boot) []env.Machine {
		k := cluster.Params{Brokers: max(planned, len(c.w.Nodes())), Shards: []int{1, 1, 1, 1}}
		return production.With(k.IdentitySettings(b.Node), c.settings[b.Node], b)
	}, world.DataDir)
}

// voters returns the voters and observers.
func (c *growingCluster) quorum() (p kmsg.DescribeQuorumResponseTopicPartition) {
	topic := kmsg.DescribeQuorumRequestTopic{
		Topic: "__cluster_metadata", Partitions: make([]kmsg.DescribeQuorumRequestTopicPartition, 1),
	}
	resp, _ := c.send(0, &kmsg.DescribeQuorumRequest{Version: 2,
		Topics: []kmsg.DescribeQuorumRequestTopic{topic}}).(*kmsg.DescribeQuorumResponse)
	if resp == nil || len(resp.Topics) == 0 {
		return p
	}
	return resp.Topics[0].Partitions[0]
}

// followAddVoter runs the command that a new controller has logged.
func (c *growingCluster) followAddVoter(id int) {
	c.t.Helper()
	advice := regexp.MustCompile(fmt.Sprintf(`add-voter %d --listener (\w+)://(\S+):(\d+)`, id)).
		FindStringSubmatch(c.log.text.String())
	observers := c.quorum().Observers
	if advice == nil || len(observers) != 1 || c.log.count("has not answered") > 0 {
		c.t.Fatalf("observers %v\n%s", observers, &c.log.text)
	}
	port, _ := strconv.Atoi(advice[3])
	req := &kmsg.AddRaftVoterRequest{
		VoterID: int32(id), VoterDirectoryID: observers[0].ReplicaDirectoryID, TimeoutMillis: 10_000,
	}
	req.Listeners = []kmsg.AddRaftVoterRequestListener{{Name: advice[1], Host: advice[2], Port: uint16(port)}}
	if code := c.send(0, req).(*kmsg.AddRaftVoterResponse).ErrorCode; code != 0 {
		c.t.Fatalf("error %d", code)
	}
}

func TestAControllerIsAddedToAStaticQuorum(t *testing.T) {
	for _, before := range []int{1, 3} {
		for _, othersRun := range []bool{true, false} {
			c := newGrowingCluster(t, before)
			if !othersRun {
				c.end("killed")
			}
			added := c.add(1)
			c.runFor(3 * time.Second)
			c.startAll()
			c.runFor(15 * time.Second)
			if c.log.count("is not of the cluster") > 0 {
				t.Fatalf("the new node is reported as one of another cluster:\n%s", &c.log.text)
			}
			c.followAddVoter(before + 1)
			c.runFor(time.Second)
			c.end("killed")
			for _, n := range c.w.Nodes() { // a majority needs the new voter
				if n.Index() != 1 || n == added {
					n.Start()
				}
			}
			c.runFor(20 * time.Second)
			if q := c.quorum(); len(q.CurrentVoters) != before+1 || !added.Up() {
				t.Errorf("%d voters before, running: %v: %+v", before, othersRun, q)
			}
		}
	}
}

func TestANewControllerWithAnotherClusterIDSaysSo(t *testing.T) {
	c := newGrowingCluster(t, 3)
	c.settings[3] = []config.Setting{{Key: "cluster.id", Value: "another"}}
	added := c.add(1)
	c.runFor(15 * time.Second)
	if added.Up() || c.log.count("and this node to another") != 3 {
		t.Fatal(&c.log.text)
	}
	added.Wipe()
	c.settings[3] = nil
	added.Start()
	c.runFor(15 * time.Second)
	c.followAddVoter(4)
}

// Found by seed 65401004 with restores and moves. The next pull arrived while the snapshot was being stored, and the
// node avoided the leader for two seconds. By then it needed the next snapshot, and so it never became a voter.
func TestANewControllerCatchesUpSoonAfterItsSnapshot(t *testing.T) {
	c := newGrowingCluster(t, 1)
	c.add(1).SetSyncTime(10 * time.Millisecond)
	const step = 20 * time.Millisecond
	eventually(t, c.w, time.Minute, step, "the node pulls", func() bool { return len(c.quorum().Observers) == 1 })
	eventually(t, c.w, time.Second, step, "the node catches up", func() bool {
		return c.quorum().Observers[0].LastCaughtUpTimestamp > 0
	})
}
