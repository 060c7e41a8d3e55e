package invariant

import (
	"strings"
	"testing"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/sim/world"
)

// noMachines returns no machines.
func noMachines(world.Boot) []env.Machine { return nil }

// newTestChecker returns a Checker for a world of two nodes with empty disks.
func newTestChecker(lossy bool) (*Checker, []*world.Node) {
	w := world.NewWorld(1)
	w.AddNode(noMachines, world.DataDir)
	w.AddNode(noMachines, world.DataDir)
	x := New(lossy)(w).(*Checker)
	return x, w.Nodes()
}

// partitionLedBy1 returns a partition with node 1 as leader and both nodes in the ISR.
func partitionLedBy1(leaderEpoch, partitionEpoch int32) *meta.Partition {
	return &meta.Partition{
		Replicas:       []int32{1, 2},
		ISR:            []int32{1, 2},
		Leader:         1,
		LeaderEpoch:    leaderEpoch,
		PartitionEpoch: partitionEpoch,
	}
}

// replayStates lets a node replay states of one partition and returns the first violation.
func replayStates(x *Checker, n *world.Node, states ...*meta.Partition) error {
	im := meta.NewImage()
	for _, s := range states {
		if err := x.checkState(n, im, x.partition(partitionKey{}, "a"), s); err != nil {
			return err
		}
	}
	return nil
}

func wantViolation(t *testing.T, err error, name string) {
	t.Helper()
	if err == nil || !strings.HasPrefix(err.Error(), name+":") {
		t.Errorf("%v, and it is %s", err, name)
	}
}

func TestMetadataThatGrowsIsRight(t *testing.T) {
	x, nodes := newTestChecker(false)
	later := partitionLedBy1(1, 1)
	later.ISR, later.ELR = []int32{1}, []int32{2}
	for _, n := range nodes {
		if err := replayStates(x, n, partitionLedBy1(0, 0), later); err != nil {
			t.Error(err)
		}
	}
}

func TestWrongMetadataIsFound(t *testing.T) {
	other, both, outside := partitionLedBy1(0, 1), partitionLedBy1(0, 1), partitionLedBy1(1, 1)
	other.Leader = 2
	both.ELR = []int32{2}
	outside.ISR = []int32{2}
	for name, s := range map[string]*meta.Partition{
		"leader-epoch-fell":    partitionLedBy1(0, 1),
		"leader-without-epoch": other,
		"in-isr-and-elr":       both,
		"leader-outside-isr":   outside,
	} {
		x, nodes := newTestChecker(false)
		first := partitionLedBy1(s.LeaderEpoch, 0)
		if name == "leader-epoch-fell" {
			first.LeaderEpoch = 5
		}
		wantViolation(t, replayStates(x, nodes[0], first, s), name)
	}
	x, nodes := newTestChecker(false)
	differs := partitionLedBy1(0, 0)
	differs.ISR = []int32{1}
	if err := replayStates(x, nodes[0], partitionLedBy1(0, 0)); err != nil {
		t.Error(err)
	}
	wantViolation(t, replayStates(x, nodes[1], differs), "metadata-differs")
}

func TestAFencedBrokerMustNotJoin(t *testing.T) {
	x, nodes := newTestChecker(false)
	alone := partitionLedBy1(0, 0)
	alone.ISR = []int32{1}
	// the broker is not registered
	wantViolation(t, replayStates(x, nodes[0], alone, partitionLedBy1(0, 1)), "fenced-joined-isr")
}

// fakeController is machine 0 of a node.
type fakeController struct{ image *meta.Image }

func (*fakeController) Step(env.Time, env.Event, *env.Outbox) {}
func (*fakeController) Discard()                              {}
func (c *fakeController) Image() *meta.Image                  { return c.image }

func TestTheMetadataVersionMustNotDecreaseWithinAProcess(t *testing.T) {
	x, nodes := newTestChecker(false)
	old, newer := meta.NewImage(), meta.NewImage()
	old.MustReplay(0, &meta.ProducerIdsRecord{NextProducerID: 1})
	newer.MustReplay(0, &meta.ProducerIdsRecord{NextProducerID: 1}, &meta.ProducerIdsRecord{NextProducerID: 2})
	c := &fakeController{newer}
	if err := x.Stepped(nodes[0], c); err != nil {
		t.Fatal(err)
	}
	c.image = old
	wantViolation(t, x.Stepped(nodes[0], c), "metadata-version-fell")
	x.ProcessEnded(nodes[0])
	if err := x.Stepped(nodes[0], c); err != nil {
		t.Errorf("another process may begin with older metadata: %v", err)
	}
}

// testReplica returns the state of a replica with a high watermark and an end offset.
func testReplica(leads bool, epoch int32, high, end int64) replicaView {
	return replicaView{
		name: "a", replayedEpoch: -1, loaded: true, isLeader: leads, leaderEpoch: epoch, highWatermark: high, end: end,
	}
}

func TestWrongReplicasAreFound(t *testing.T) {
	x, nodes := newTestChecker(false)
	judge := func(n *world.Node, r replicaView) error { return x.checkReplica(n, x.processView(n), r) }
	if err := judge(nodes[0], testReplica(true, 3, 0, 4)); err != nil {
		t.Error(err)
	}
	wantViolation(t, judge(nodes[1], testReplica(true, 3, 0, 4)), "two-leaders")
	wantViolation(t, judge(nodes[1], testReplica(false, 3, 5, 4)), "high-watermark-outside-log")
	closed := testReplica(false, 3, 4, 4)
	closed.closed = true
	wantViolation(t, judge(nodes[1], closed), "changed-at-rest")
	broken := testReplica(false, 3, 4, 4)
	broken.cutsBelowWatermark = 1
	wantViolation(t, judge(nodes[1], broken), "cut-below-high-watermark")
	if err := judge(nodes[0], testReplica(true, 3, 2, 4)); err != nil { // no node is in the ISR yet
		t.Error(err)
	}
	wantViolation(t, judge(nodes[0], testReplica(true, 3, 1, 4)), "high-watermark-fell")
	nodes[0].Kill()
	wantViolation(t, judge(nodes[0], testReplica(true, 3, 2, 4)), "two-leaders") // its next process needs a new epoch
	wantViolation(t, replayStates(x, nodes[0], partitionLedBy1(3, 0)), "committed-not-durable")
}
