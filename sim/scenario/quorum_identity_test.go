package scenario_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"odradek/node/metrics"
	"odradek/sim/world"
)

var (
	kill  = (*world.Node).Kill
	start = (*world.Node).Release // also after a tool has run
	wipe  = (*world.Node).Wipe
)

// inEachLayout runs a test with static and dynamic quorums, with and without snapshots.
func inEachLayout(t *testing.T, combined bool, test func(*twoLogs)) {
	layouts := []twoLogsLayout{{combined, false, false}, {combined, true, true}}
	if !testing.Short() {
		layouts = append(layouts, twoLogsLayout{combined, false, true}, twoLogsLayout{combined, true, false})
	}
	for _, layout := range layouts {
		t.Run(fmt.Sprintf("%+v", layout), func(t *testing.T) { test(newTwoLogs(t, layout)) })
	}
}

// All controllers lose their directories, and found a new log with the same cluster id. One broker runs on, one is
// restarted, and one is new.
func TestBrokersRefuseTheLogOfEmptiedControllers(t *testing.T) {
	inEachLayout(t, false, func(c *twoLogs) {
		c.create("first", "second")
		each(c.voters, wipe, start)
		each(c.brokers[1:2], kill, start)
		each(c.brokers[2:], wipe, start)
		if c.tryCreate(c.brokers[0], "third", 1) == 0 {
			c.t.Error("a broker creates a topic in the other log")
		}
		c.run(15 * time.Second)
		c.expectConflict(c.w.Nodes()[:2], "founded a new log")
		c.expectConflict(c.voters, "founded a new log")
		c.expectReport(c.brokers[2:], "no active controller")
		c.expectTopics(c.brokers[:2], "first", "second")
		for _, n := range c.voters {
			if im := c.image(n); im.Broker(1) != nil || im.Broker(2) != nil {
				c.t.Error("an old broker has registered in the new log")
			}
		}
	})
}

func TestBrokersReportControllersThatWereFormattedWithAnotherClusterID(t *testing.T) {
	c := newTwoLogs(t, twoLogsLayout{dynamic: true})
	c.create("first")
	c.clusterID = "other"
	each(c.voters, wipe, start)
	c.run(15 * time.Second)
	c.expectConflict(c.brokers, "is not of the cluster c,")
	c.expectTopics(c.brokers, "first")
	for _, n := range c.voters {
		log := c.logs[n]
		if !strings.Contains(log, "is not of the cluster other,") || !strings.Contains(log, recoverCommand) {
			t.Errorf("node %d does not report the brokers:\n%s", n.Index()+1, log)
		}
	}
}

func conflictActions(t metricTest) {
	c := newTwoLogs(t.T, twoLogsLayout{})
	t.expect(c.w, func() {
		each(c.voters, wipe, start)
		c.run(5 * time.Second)
	}, readings{metrics.QuorumConflicts: up})
}

// A cluster that was deliberately founded again does not depend on a node that was forgotten.
func TestAForgottenBrokerDoesNotStopANewCluster(t *testing.T) {
	c := newTwoLogs(t, twoLogsLayout{})
	c.create("first")
	forgotten, others := c.brokers[0], c.w.Nodes()[1:]
	forgotten.Kill()
	each(others, wipe, start)
	c.awaitReady(others...)
	c.tryCreate(c.brokers[1], "second", 2)
	forgotten.Start()
	c.run(15 * time.Second)
	c.expectConflict(c.brokers[:1], "founded a new log")
	c.awaitReady(others...)
	if code := c.tryCreate(c.brokers[1], "third", 2); code != 0 {
		t.Errorf("error %d", code)
	}
	forgotten.Kill()
	c.run(35 * time.Second)
	if n := sumMetrics(others...)[metrics.QuorumConflicts]; n != 0 {
		t.Errorf("%v conflicts are left", n)
	}
}

// The copy is some seconds old, or several elections.
func TestBrokersRefuseTheLogOfRestoredControllers(t *testing.T) {
	for _, elections := range []int{0, 3} {
		inEachLayout(t, false, func(c *twoLogs) {
			c.create("first")
			restore := c.backUp(c.voters, "")
			for range elections {
				each(c.voters, kill, start)
				c.run(5 * time.Second)
			}
			c.create("second", "third")
			restore()
			each(c.voters, start)
			each(c.brokers[1:2], kill, start)
			c.run(15 * time.Second)
			c.expectConflict(c.w.Nodes(), "restored from an older copy")
			c.expectTopics(c.brokers, "first", "second", "third")
		})
	}
}

// The controllers were started without their volume.
func TestBrokersGoOnWhenTheRightDirectoriesAreBack(t *testing.T) {
	c := newTwoLogs(t, twoLogsLayout{})
	c.create("first")
	restore := c.backUp(c.voters, "")
	each(c.voters, wipe, start)
	c.run(15 * time.Second)
	if !c.tryProduce(c.brokers, "first") {
		t.Error("the brokers do not serve in the meantime")
	}
	restore()
	each(c.voters, start)
	c.awaitReady(c.w.Nodes()...)
	c.create("second")
}

func TestRestoredControllersFenceNoBroker(t *testing.T) {
	if wrong := fenceNewerBrokers(t); wrong != "" {
		t.Error(wrong)
	}
}

// fenceNewerBrokers returns what restored controllers do to the brokers that refuse them. If they fenced these,
// they would elect any broker that follows them, whatever it lacks.
func fenceNewerBrokers(t *testing.T) string {
	c := newTwoLogs(t, twoLogsLayout{})
	restore := c.backUp(c.voters, "")
	c.create("first")
	restore()
	each(c.voters, start)
	c.run(time.Minute)
	for b := range c.image(c.voters[0]).Brokers() {
		if b.Fenced {
			return fmt.Sprintf("broker %d is fenced", b.ID)
		}
	}
	return ""
}

func TestABrokerRefusesARestoredLogThatHasOutgrownItsOwn(t *testing.T) {
	for _, snapshots := range []bool{false, true} {
		c := newOutgrownBroker(t, twoLogsLayout{snapshots: snapshots, dynamic: snapshots})
		c.expectConflict(c.brokers[:1], "restored from an older copy")
		c.expectTopics(c.brokers[:1], "first", "lost")
		c.awaitReady(c.w.Nodes()[1:]...)
	}
}

// newOutgrownBroker returns a cluster that was restored from a copy, except for the first broker. That one comes back
// when the restored log has its last epoch again, with the same start, and is longer.
func newOutgrownBroker(t *testing.T, layout twoLogsLayout) *twoLogs {
	c := newTwoLogs(t, layout)
	c.create("first")
	absent, others := c.brokers[0], c.w.Nodes()[1:]
	restore := c.backUp(others, "")
	each(c.voters, kill, start)
	c.run(5 * time.Second)
	c.create("lost")
	epoch, version := sumMetrics(absent)[metrics.QuorumEpoch], c.image(absent).Version()
	absent.Kill()
	restore()
	each(others, start)
	c.awaitReady(others...)
	c.run(10 * time.Second)
	for i := 0; c.image(c.brokers[1]).Version() < version+20; i++ {
		c.tryCreate(c.brokers[1], fmt.Sprint("other", i), 1)
	}
	if again := sumMetrics(c.brokers[1])[metrics.QuorumEpoch]; again != epoch {
		t.Fatalf("the restored log has epoch %v, the broker %v", again, epoch)
	}
	absent.Start()
	c.run(15 * time.Second)
	return c
}

// Two of three nodes lose everything. The third has the last copy, whether it was running or not.
func TestTwoEmptyNodesLeaveTheSurvivorAlone(t *testing.T) {
	for survivor := range 3 {
		inEachLayout(t, true, func(c *twoLogs) {
			c.create("first", "second")
			n := c.voters[survivor]
			lost := []*world.Node{c.voters[(survivor+1)%3], c.voters[(survivor+2)%3]}
			each(lost, wipe, start)
			if survivor == 1 {
				n.Kill()
				c.w.After(5*time.Second, n.Start)
			}
			c.run(20 * time.Second)
			c.expectNoMixing()
			c.expectTopics([]*world.Node{n}, "first", "second")
			switch {
			case !c.layout.dynamic:
				c.expectReport(c.voters, "have lost their metadata log")
			case n.Readiness() != nil: // the two have their old directory ids, and may have elected one of themselves
				c.expectReport(c.voters, "")
			default: // or the survivor
				c.awaitReady(c.voters...)
				c.expectTopics(c.voters, "first", "second")
			}
		})
	}
}

func TestControllersWithoutAQuorumAreNotReady(t *testing.T) {
	c := newTwoLogs(t, twoLogsLayout{})
	c.create("first")
	restore := c.backUp(c.voters[1:], "")
	each(c.voters[1:], wipe, start)
	c.run(15 * time.Second)
	c.expectReport(c.w.Nodes(), "no active controller")
	c.expectReport(c.voters[:1], "The voters [5 6] run, but have lost their metadata log")
	restore()
	each(c.voters[1:], start)
	c.awaitReady(c.w.Nodes()...)
	c.create("second")
}

// Two restored voters are a majority. They must not make the third one truncate committed records, although it does
// not know from its log which ones are committed.
func TestTwoRestoredVotersDoNotTruncateTheThird(t *testing.T) {
	inEachLayout(t, true, func(c *twoLogs) {
		c.create("first")
		restore := c.backUp(c.voters[1:], "")
		c.create("second")
		restore()
		c.voters[0].Kill()
		each(c.voters[1:], start)
		c.run(5 * time.Second)
		c.voters[0].Start()
		c.run(15 * time.Second)
		c.expectConflict(c.voters, "restored from an older copy")
		c.expectTopics(c.voters[:1], "first", "second")
	})
}

// Only the metadata log is lost or restored, on all nodes. Their history files show it, so no leader is elected.
func TestNodesNoticeThatAllMetadataLogsAreShorterThanTheirHistory(t *testing.T) {
	for _, isRestored := range []bool{false, true} {
		c := newTwoLogs(t, twoLogsLayout{combined: true})
		restore := c.backUp(c.voters, "__cluster_metadata-0")
		c.create("first")
		restore()
		if !isRestored {
			each(c.voters, func(n *world.Node) { n.Disk().RemoveAll(world.DataDir + "/__cluster_metadata-0") })
		}
		clear(c.logs)
		each(c.voters, start)
		c.run(15 * time.Second)
		c.expectReport(c.voters, "was lost or replaced by an older copy")
		for _, n := range c.voters {
			if strings.Contains(c.logs[n], "is the active controller") || len(c.files(n, "/first-0/")) == 0 {
				t.Errorf("node %d leads, or has lost its partition:\n%s", n.Index()+1, c.logs[n])
			}
		}
	}
}

func TestAFollowerCopiesNothingFromALeaderOfAnotherLog(t *testing.T) {
	if wrong := followRestoredLeader(t); wrong != "" {
		t.Error(wrong)
	}
}

// followRestoredLeader restores the controllers and a leader, which then gets the same leader epoch a second time.
// It returns what happens to the records of a follower that has kept running.
func followRestoredLeader(t *testing.T) string {
	c := newTwoLogs(t, twoLogsLayout{})
	c.create("first")
	leader, follower := c.brokers[0], c.brokers[1]
	each(c.brokers[1:], kill)
	c.run(5 * time.Second)
	restore := c.backUp(append([]*world.Node{leader}, c.voters...), "")
	restartAndProduce := func(records int) (epoch int32) {
		each(c.voters, start)
		leader.Start()
		c.run(10 * time.Second)
		for range records {
			if !c.tryProduce(c.brokers[:1], "first") {
				t.Fatal("a record is refused")
			}
		}
		return c.image(leader).Topic("first").Partition(0).LeaderEpoch
	}
	leader.Kill()
	epoch := restartAndProduce(2)
	follower.Start()
	c.awaitReady(follower)
	before := c.files(follower, "first-0/00000000000000000000.log")
	follower.Stall(1) // until the leader has more records than before
	restore()
	if again := restartAndProduce(5); again != epoch || len(before) == 0 {
		t.Fatalf("the leader epochs are %d and %d, and the follower has %d segments", epoch, again, len(before))
	}
	follower.EndStall(1)
	c.run(5 * time.Second)
	if !reflect.DeepEqual(c.files(follower, "first-0/00000000000000000000.log"), before) {
		return "the log of the follower has changed"
	}
	return ""
}
