package scenario_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/wire"
	"odradek/sim/cluster"
	"odradek/sim/world"
)

const moveRate = "replica.alter.log.dirs.io.max.bytes.per.second"

// moveCluster has the only replica of t-0 on a node that is not the active controller at first. The replica moves
// between the second and the third log directory: the first one has the metadata log.
type moveCluster struct {
	*dirCluster
	node   int
	values []string // that were acknowledged
}

func newMoveCluster(t *testing.T) *moveCluster {
	c := &moveCluster{dirCluster: newDirCluster(t, 3,
		cluster.Number("odradek.journal.bytes", 1<<14), cluster.Number("log.segment.delete.delay.ms", 0))}
	c.runFor(3 * time.Second)
	c.node = (c.controller(0) + 1) % 3
	c.move("/data2", kerr.UnknownTopicOrPartition)
	c.create([]int32{int32(c.node) + 1})
	c.leader = c.node
	c.addRecord()
	c.expectOnlyIn("/data2")
	return c
}

func (c *moveCluster) addRecord() {
	c.t.Helper()
	c.values = append(c.values, fmt.Sprint("value ", len(c.values)))
	c.produce(c.values[len(c.values)-1])
}

// move requests a move, and checks the response.
func (c *moveCluster) move(dir string, want error) {
	c.t.Helper()
	req := &kmsg.AlterReplicaLogDirsRequest{Version: 2, Dirs: []kmsg.AlterReplicaLogDirsRequestDir{
		{Dir: dir, Topics: []kmsg.AlterReplicaLogDirsRequestDirTopic{{Topic: "t", Partitions: []int32{0}}}},
	}}
	resp := c.request(c.node, req).(*kmsg.AlterReplicaLogDirsResponse)
	if got := kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode); got != want {
		c.t.Fatalf("a move to %s: %v, want %v", dir, got, want)
	}
}

// copies returns the paths of all directories that are named after the partition.
func (c *moveCluster) copies() (paths []string) {
	for _, dir := range world.LogDirs {
		for _, e := range c.w.Nodes()[c.node].Disk().Do(&env.Disk{Kind: env.List, Path: dir}).Entries {
			if strings.HasPrefix(e.Name, "t-0") {
				paths = append(paths, dir+"/"+e.Name)
			}
		}
	}
	return paths
}

// assignedDir returns the log directory that the metadata name.
func (c *moveCluster) assignedDir() string {
	id, _ := c.partition(0).DirOf(int32(c.node) + 1)
	return c.w.Nodes()[c.node].Disk().AssignedLogDirOf("t-0", id)
}

// expectOnlyIn checks that the replica has all records in a directory, and has left nothing else.
func (c *moveCluster) expectOnlyIn(dir string) {
	c.t.Helper()
	c.runFor(time.Second)
	if got := c.copies(); !slices.Equal(got, []string{dir + "/t-0"}) || c.assignedDir() != dir {
		c.t.Fatalf("the replica has %v and is assigned to %s, want %s", got, c.assignedDir(), dir)
	}
	c.expectValues(c.values)
}

// expectFutureIn checks which directories DescribeLogDirs lists with a future replica.
func (c *moveCluster) expectFutureIn(want ...string) {
	c.t.Helper()
	c.runFor(time.Second)
	var got []string
	for _, d := range c.request(c.node, &kmsg.DescribeLogDirsRequest{Version: 4}).(*kmsg.DescribeLogDirsResponse).Dirs {
		if len(d.Topics) > 0 && d.Topics[0].Partitions[0].IsFuture {
			got = append(got, d.Dir)
		}
	}
	if !slices.Equal(got, want) {
		c.t.Fatalf("future replicas are in %v, want %v", got, want)
	}
}

// awaitSecondCopy returns when the complete copy has its name in /data3.
func (c *moveCluster) awaitSecondCopy() {
	c.t.Helper()
	if !c.w.RunUntil(time.Minute, func() bool { return slices.Contains(c.copies(), "/data3/t-0") }) {
		c.t.Fatalf("the replica has only %v", c.copies())
	}
}

func (c *moveCluster) setBrokerConfig(key, value string) {
	c.clientOf(c.w.Nodes()[c.node]).setConfig(kmsg.ConfigResourceTypeBroker, fmt.Sprint(c.node+1), key, value)
	c.runFor(time.Second)
}

func TestAThrottledMoveCanBeCancelledAndRedirectedAndSurvivesARestart(t *testing.T) {
	c := newMoveCluster(t)
	c.setBrokerConfig(moveRate, "1")
	c.setBrokerConfig("cordoned.log.dirs", "/data2")
	c.move("/data2", kerr.InvalidReplicaAssignment)
	c.move("/data3", nil)
	c.expectFutureIn("/data3")
	c.addRecord()
	c.move("/data2", nil)
	c.expectFutureIn()
	c.expectOnlyIn("/data2")
	c.move("/data3", nil)
	c.move("/data", nil)
	c.expectFutureIn("/data")
	c.restart(c.node, func() {})
	c.expectFutureIn("/data")
	c.addRecord()
	epoch := c.partition(0).LeaderEpoch
	c.setBrokerConfig(moveRate, "1000000")
	c.expectOnlyIn("/data")
	if c.partition(0).LeaderEpoch != epoch {
		t.Error("the move has caused an election")
	}
	if !strings.Contains(c.logs.text.String(), `moved to /data3. Cause: AlterReplicaLogDirs of "User:ANONYMOUS"`) {
		t.Error("the log does not say who has requested the move")
	}
}

func TestAMoveThatDoesNotFitEndsBeforeTheDiskIsFull(t *testing.T) {
	for _, fitsAtFirst := range []bool{false, true} {
		c := newMoveCluster(t)
		for range 3 {
			c.values = append(c.values, strings.Repeat("x", 900_000))
			c.produce(c.values[len(c.values)-1])
		}
		c.setBrokerConfig(moveRate, "1")
		if fitsAtFirst {
			c.move("/data3", nil)
			c.expectFutureIn("/data3")
		}
		const ample, free = 1 << 30, 500_000
		disk := c.w.Nodes()[c.node].Disk()
		disk.SetLimits(world.Limits{Space: ample})
		used := ample - disk.Do(&env.Disk{Kind: env.FreeSpace, Path: "/data3"}).Size
		disk.SetLimits(world.Limits{Space: used + free})
		c.move("/data3", nil)
		c.setBrokerConfig(moveRate, "100000000")
		c.expectFutureIn()
		if c.logs.count("too little space") != 1 || c.logs.count("no space left") > 0 || len(c.copies()) != 1 {
			t.Errorf("fits at first: %v; the move has not ended in time, and has left %v", fitsAtFirst, c.copies())
		}
		c.addRecord()
	}
}

func TestAReplicaThatArrivesLaterBeginsInTheRequestedDirectory(t *testing.T) {
	c := newMoveCluster(t)
	for _, dir := range world.LogDirs {
		c.node = (c.node + 1) % 3
		c.move(dir, kerr.ReplicaNotAvailable)
		c.assign(int32(c.node) + 1)
		c.runFor(3 * time.Second)
		c.leader = c.node
		c.expectOnlyIn(dir)
	}
}

func TestASoleReplicaKeepsItsRecordsAtAFaultInEachStepOfItsMove(t *testing.T) {
	const power = "a power cut"
	for _, fault := range []string{power, "the old disk fails", "the new disk fails", "the new disk is full"} {
		t.Run(fault, func(t *testing.T) {
			c := newMoveCluster(t)
			n, stride := c.w.Nodes()[c.node], uint64(5)
			if testing.Short() {
				stride = 23
			}
			for events, isOver := uint64(0), false; !isOver; events += stride {
				from := c.assignedDir()
				to := map[string]string{"/data2": "/data3", "/data3": "/data2"}[from]
				c.addRecord()
				c.move(to, nil)
				end := c.w.Events() + events
				c.w.RunUntil(time.Second, func() bool { return c.w.Events() >= end })
				isOver = !strings.Contains(fmt.Sprint(c.copies()), "-moving")
				switch fault {
				case "the old disk fails":
					c.begin(faults.DirFail, c.node, from)
				case "the new disk fails":
					c.begin(faults.DirFail, c.node, to)
				case "the new disk is full":
					c.begin(faults.DirFull, c.node, to)
				}
				if fault != power {
					c.runFor(3 * time.Second)
					if (c.assignedDir() == to) == (fault == "the old disk fails") { // it is on the healthy disk
						c.addRecord()
					}
				}
				n.PowerCut()
				c.restart(c.node, c.w.Heal)
				if fault != power {
					to = c.assignedDir()
					c.removeStrayCopies()
				}
				c.expectOnlyIn(to)
			}
		})
	}
}

// removeStrayCopies does what the log tells an operator after a failed disk has returned.
func (c *moveCluster) removeStrayCopies() {
	for _, dir := range c.copies() {
		if strings.HasSuffix(dir, "-stray") {
			c.w.Nodes()[c.node].Disk().RemoveAll(dir)
		}
	}
}

func TestRequestsAreRefusedWhileASwitchWaitsForTheController(t *testing.T) {
	c := newMoveCluster(t)
	others := []*world.Node{c.w.Nodes()[(c.node+1)%3], c.w.Nodes()[(c.node+2)%3]}
	c.move("/data3", nil)
	c.awaitSecondCopy()
	for _, n := range others {
		n.Kill()
	}
	c.runFor(500 * time.Millisecond)
	for range 2 {
		if code := c.tryProduce("refused"); code != kerr.NotLeaderForPartition.Code {
			t.Fatal(kerr.ErrorForCode(code))
		}
	}
	c.w.Heal()
	c.runFor(10 * time.Second)
	c.expectOnlyIn("/data3")
	for _, n := range others {
		n.Kill()
	}
	c.runFor(5 * time.Second)
	c.move("/data2", nil)
	c.expectFutureIn("/data2")
	c.addRecord() // no switch begins without a controller
}

func TestATopicThatIsDeletedDuringAMoveLeavesNoFiles(t *testing.T) {
	for _, isSwitching := range []bool{false, true} {
		c := newMoveCluster(t)
		if !isSwitching {
			c.setBrokerConfig(moveRate, "1")
		}
		c.move("/data3", nil)
		if isSwitching {
			c.awaitSecondCopy()
		}
		c.deleteTopic()
		c.runFor(2 * time.Second)
		if got := c.copies(); got != nil {
			t.Errorf("%v are left", got)
		}
	}
}

// delayAssignment returns a function that sends the controller what the broker would send now to assign the replica to
// a directory. That function returns the error in the response.
func (c *moveCluster) delayAssignment(path string) (send func() error) {
	var p kmsg.AssignReplicasToDirsRequestDirectoryTopicPartition
	meta.SetAssignmentEpoch(&p, c.partition(0).PartitionEpoch)
	im, id := c.w.NewestImage(), int32(c.node)+1
	topic := kmsg.AssignReplicasToDirsRequestDirectoryTopic{TopicID: im.Topic("t").ID}
	topic.Partitions = append(topic.Partitions, p)
	dir := kmsg.AssignReplicasToDirsRequestDirectory{ID: c.w.Nodes()[c.node].Disk().DirectoryID(path, false)}
	dir.Topics = append(dir.Topics, topic)
	req := &kmsg.AssignReplicasToDirsRequest{BrokerID: id, BrokerEpoch: im.Broker(id).Epoch}
	req.Directories = append(req.Directories, dir)
	active := c.w.Nodes()[c.controller(0)]
	return func() error {
		var frame []byte
		conn := c.w.DialAs(world.Origin{Listener: world.Controller}, active, func(b []byte) { frame = b }, func() {})
		conn.Send(wire.AppendRequest(nil, 1, "test", req))
		c.w.RunUntil(time.Second, func() bool { return frame != nil })
		resp, _, err := wire.ParseResponse(frame, req)
		if err != nil {
			c.t.Fatal(err)
		}
		if code := wire.ErrorCode(resp); code != 0 {
			return kerr.ErrorForCode(code)
		}
		result := resp.(*kmsg.AssignReplicasToDirsResponse).Directories[0].Topics[0].Partitions[0]
		return kerr.ErrorForCode(result.ErrorCode)
	}
}

func TestAnAssignmentOfThePreviousProcessMayArriveAfterTheStart(t *testing.T) {
	c := newMoveCluster(t)
	n, send := c.w.Nodes()[c.node], c.delayAssignment("/data3")
	c.move("/data3", nil)
	c.awaitSecondCopy()
	n.Kill()
	n.Start()
	if !c.w.RunUntil(time.Minute, func() bool { return c.logs.count("DUPLICATE_BROKER_REGISTRATION") > 0 }) {
		t.Fatal("the new process has registered at once")
	}
	c.runFor(200 * time.Millisecond) // the shards look at the copies
	if err := send(); err != nil || !slices.Contains(c.copies(), "/data3/t-0") {
		t.Fatalf("the response is %v, and the node has %v", err, c.copies())
	}
	c.conns[c.node] = c.clientOf(n).conns[0]
	c.expectOnlyIn("/data3")
	c.addRecord()
}

func TestADelayedAssignmentCannotNameTheDirectoryThatAReplicaHasLeft(t *testing.T) {
	c := newMoveCluster(t)
	send := c.delayAssignment("/data2")
	c.move("/data3", nil)
	c.expectOnlyIn("/data3")
	if err := send(); err != kerr.InvalidUpdateVersion {
		t.Errorf("the response is %v", err)
	}
}

func TestACordonIsCheckedAgainstTheDirectoriesOfItsBroker(t *testing.T) {
	c := newMoveCluster(t)
	c.restart(c.node, func() { c.logDirs[c.node] = "/data,/data2,/other" })
	c.setBrokerConfig("cordoned.log.dirs", "/other")
	req := &kmsg.AlterConfigsRequest{Resources: []kmsg.AlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: fmt.Sprint(c.node + 1),
		Configs: []kmsg.AlterConfigsRequestResourceConfig{{Name: "cordoned.log.dirs", Value: new("/data3")}},
	}}}
	if code := wire.ErrorCode(c.request(c.node, req)); code != kerr.InvalidRequest.Code {
		t.Errorf("a directory of the controller is cordoned with %v", kerr.ErrorForCode(code))
	}
}

func TestAnAssignmentOfThePreviousProcessMayArriveWhileTheDirectoriesAreRead(t *testing.T) {
	for delay := time.Duration(0); delay < 1500*time.Millisecond; delay += 150 * time.Millisecond {
		c := newMoveCluster(t)
		c.assign(int32(c.node+1)%3+1, int32(c.node)+1) // no election follows the registration
		c.runFor(3 * time.Second)
		n := c.w.Nodes()[c.node]
		c.restart(c.node, func() {})
		send := c.delayAssignment("/data3")
		c.move("/data3", nil)
		c.awaitSecondCopy()
		n.Kill()
		n.SetSyncTime(50 * time.Millisecond)
		n.Start()
		c.runFor(delay)
		err := send()
		c.runFor(10 * time.Second)
		c.expectISR(c.node, true, 0)
		if err == kerr.StaleBrokerEpoch { // the new process is registered
			return
		}
	}
}
