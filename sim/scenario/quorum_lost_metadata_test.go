package scenario_test

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/sim/world"
)

// A voter loses files of its metadata log. It must keep serving clients, and vote again after
// it was removed and added.
func TestANodeServesThoughItsMetadataLogIsDamaged(t *testing.T) {
	for _, lost := range []string{".log", ".checkpoint", ""} {
		c := newRackCluster(t)
		c.create()
		place := (c.leader + 1) % 3
		n := c.w.Nodes()[place]
		n.Kill()
		for _, path := range n.Disk().Paths() {
			if strings.Contains(path, "__cluster_metadata-0/") && strings.HasSuffix(path, lost) {
				n.Disk().Do(&env.Disk{Kind: env.Remove, Path: path})
			}
		}
		n.Start()
		if !c.w.Run(c.w.Now()+20*time.Second, 10_000_000, n.Up) {
			t.Fatalf("without %q it does not start", lost)
		}
		c.runFor(3 * time.Second)
		c.conns[place], _ = world.OracleTransport{World: c.w, Node: n}.Dial()
		v := c.voter(place)
		remove := kmsg.NewPtrRemoveRaftVoterRequest()
		remove.VoterID, remove.VoterDirectoryID = v.ReplicaID, v.ReplicaDirectoryID
		if code := c.request(place, remove).(*kmsg.RemoveRaftVoterResponse).ErrorCode; code != 0 {
			t.Fatalf("without %q it is not removed: %v", lost, kerr.ErrorForCode(code))
		}
		add := kmsg.NewPtrAddRaftVoterRequest()
		add.VoterID, add.VoterDirectoryID, add.TimeoutMillis = v.ReplicaID, v.ReplicaDirectoryID, 10_000
		l := kmsg.NewAddRaftVoterRequestListener()
		l.Name, l.Host, l.Port = world.Controller, "node", 1
		add.Listeners = append(add.Listeners, l)
		if code := c.request(place, add).(*kmsg.AddRaftVoterResponse).ErrorCode; code != 0 {
			t.Fatalf("without %q it is not added: %v", lost, kerr.ErrorForCode(code))
		}
		c.runFor(3 * time.Second)
		if v := c.voter(place); v.LastCaughtUpTimestamp <= 0 {
			t.Errorf("without %q it does not vote: %+v", lost, v)
		}
	}
}

// voter returns what DescribeQuorum reports about a voter.
func (c *rackCluster) voter(place int) (v kmsg.DescribeQuorumResponseTopicPartitionReplicaState) {
	c.t.Helper()
	req := kmsg.NewPtrDescribeQuorumRequest()
	req.Version = 2
	t := kmsg.NewDescribeQuorumRequestTopic()
	t.Topic, t.Partitions = "__cluster_metadata", append(t.Partitions, kmsg.NewDescribeQuorumRequestTopicPartition())
	req.Topics = append(req.Topics, t)
	for _, v := range c.request(place, req).(*kmsg.DescribeQuorumResponse).Topics[0].Partitions[0].CurrentVoters {
		if v.ReplicaID == int32(place+1) {
			return v
		}
	}
	c.t.Fatalf("node %d has no vote", place+1)
	return v
}

// While one voter of three is down the quorum needs both others. Without another one it could
// commit nothing, not even the addition of a voter.
func TestAVoterThatTheQuorumNeedsIsNotRemoved(t *testing.T) {
	c := newRackCluster(t)
	c.create()
	away := c.w.Nodes()[(c.leader+1)%3]
	needed := (c.leader + 2) % 3
	remove := func() int16 {
		v, req := c.voter(needed), kmsg.NewPtrRemoveRaftVoterRequest()
		req.VoterID, req.VoterDirectoryID = v.ReplicaID, v.ReplicaDirectoryID
		return c.request(c.leader, req).(*kmsg.RemoveRaftVoterResponse).ErrorCode
	}
	away.Kill()
	c.runFor(5 * time.Second)
	if code := remove(); code != kerr.InvalidRequest.Code {
		t.Errorf("while another is away: %v", kerr.ErrorForCode(code))
	}
	away.Start() // as after an election, the leader has not heard from it yet
	if code := remove(); code != 0 {
		t.Errorf("when all are there: %v", kerr.ErrorForCode(code))
	}
}

// A voter without its log is removed just after its start. The leader's last message does not show that
// the log is outdated. The node must find out about its removal. Found by the campaign damage-files.
func TestAVoterWithoutALogNoticesItsRemoval(t *testing.T) {
	for _, running := range []time.Duration{20 * time.Millisecond, 50 * time.Millisecond, 80 * time.Millisecond} {
		c := newRackCluster(t)
		c.create()
		active := c.controller(0)
		n, v := c.w.Nodes()[(active+1)%3], c.voter((active+1)%3)
		n.Kill()
		n.Disk().Do(&env.Disk{Kind: env.Remove, Path: "/data/__cluster_metadata-0"})
		n.Start()
		c.runFor(running)
		c.request(active, &kmsg.RemoveRaftVoterRequest{VoterID: v.ReplicaID, VoterDirectoryID: v.ReplicaDirectoryID})
		if !c.w.Run(c.w.Now()+20*time.Second, 1_000_000, n.Up) {
			t.Errorf("removed after %v, it does not start", running)
		}
	}
}

// A voter is removed, or its disk is replaced. The disk becomes full at some step of the change of its role. Found by
// seeds 276 and 325 with --moves --scaling.
func TestAVoterBecomesAnObserverAlthoughItsDiskIsFull(t *testing.T) {
	for step := range 24 {
		c := newRackCluster(t)
		c.create()
		active := c.controller(0)
		n, v := c.w.Nodes()[(active+1)%3], c.voter((active+1)%3)
		n.OnStopped = func(err error) { t.Errorf("step %d: the node has stopped: %v", step, err) }
		if step == 0 {
			n.Wipe()
			n.Start()
			c.runFor(20 * time.Millisecond)
		} else {
			remove := &kmsg.RemoveRaftVoterRequest{VoterID: v.ReplicaID, VoterDirectoryID: v.ReplicaDirectoryID}
			c.request(active, remove)
			c.runFor(time.Duration(step-1) * 5 * time.Millisecond)
		}
		n.Disk().SetFull(true)
		c.runFor(2 * time.Second)
		n.Disk().SetFull(false)
		c.setDefaultQuota("producer_byte_rate", 1e9)
		if !c.w.RunUntil(20*time.Second, func() bool { return n.Up() && !n.Image().Quotas().IsEmpty() }) {
			t.Errorf("step %d: the node does not follow the metadata", step)
		}
	}
}

// A node starts with an empty disk, or with a damaged metadata log. The disk becomes full at some operation of the
// start. Found by seed 9002126.
func TestANodeGetsANewMetadataLogAlthoughItsDiskIsFull(t *testing.T) {
	for _, isEmpty := range []bool{true, false} {
		c := newRackCluster(t)
		c.create()
		n := c.w.Nodes()[(c.controller(0)+1)%3]
		n.Kill()
		for _, path := range n.Disk().Paths() {
			if strings.Contains(path, "__cluster_metadata-0/") && strings.HasSuffix(path, ".checkpoint") {
				n.Disk().Do(&env.Disk{Kind: env.Remove, Path: path})
			}
		}
		restore := n.BackUp("/data")
		for delay := time.Duration(0); delay < 250*time.Millisecond; delay += 100*time.Microsecond + delay/8 {
			n.OnStopped = func(err error) { t.Errorf("empty %t, after %v: the node stops: %v", isEmpty, delay, err) }
			if isEmpty {
				n.Wipe()
			} else {
				restore()
			}
			n.Start()
			c.runFor(delay)
			n.Disk().SetFull(true)
			c.runFor(300 * time.Millisecond)
			n.Disk().SetFull(false)
			if !c.w.RunUntil(5*time.Second, func() bool { return n.Down() || n.Image().Topic("t") != nil }) {
				t.Errorf("empty %t, after %v: the node gets no metadata", isEmpty, delay)
			}
			n.Kill()
		}
	}
}
