package invariant

import (
	"slices"

	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/sim/world"
)

// operation is something rare that an operator or the controller does. Two operations overlap if both are in progress
// at the same moment; it is not enough that a run has both.
type operation int

// The operations, with the time during which each is in progress.
const (
	adoption        operation = iota // from the stop of Kafka until all nodes and partitions serve
	restore                          // from the loss of all nodes until all nodes and partitions serve
	uncleanElection                  // until the ISR has a second member
	dirMove                          // while a broker has its work directory
	reassignment                     // while the metadata have it
	upgrade                          // from the finalization until all running nodes have replayed it
	drain                            // while a broker is cordoned
	operations
)

var operationNames = [operations]string{
	"adoption", "restore", "unclean election", "move", "reassignment", "upgrade", "drain",
}

// overlaps notes which operations of a run have overlapped.
type overlaps struct {
	inProgress [operations]bool // at the last change of the metadata
	coverage   map[string]int   // gets a 1 for each pair
}

// note notes all pairs that are in progress.
func (o *overlaps) note() {
	for a := range operations {
		for b := a + 1; b < operations && o.inProgress[a]; b++ {
			if o.inProgress[b] {
				o.coverage["runs with an overlap: "+operationNames[a]+", "+operationNames[b]] = 1
			}
		}
	}
}

// interrupt begins an operation that has ended all processes, and notes what they were doing.
func (o *overlaps) interrupt(by operation) {
	for other := range operations {
		if o.inProgress[other] {
			o.coverage["runs with an interruption: "+operationNames[other]+" by "+operationNames[by]] = 1
		}
	}
	o.inProgress[by] = true
}

// noteOverlaps is called for each new version of the metadata, before Checker.isFinalized is set.
func (x *Checker) noteOverlaps(im *meta.Image) {
	was, now := x.overlaps.inProgress, [operations]bool{}
	isServing := x.w.AllUp()
	for t := range im.Topics() {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			isServing = isServing && p.Leader >= 0 && !t.RemoteLog(p.Index).IsDownloading
			now[reassignment] = now[reassignment] || len(p.Adding)+len(p.Removing) > 0
			now[uncleanElection] = now[uncleanElection] || x.isElectedUncleanly(partitionKey{t.ID, p.Index}, p)
		}
	}
	for b := range im.Brokers() {
		now[drain] = now[drain] || len(b.CordonedLogDirs) > 0
	}
	now[adoption], now[restore] = was[adoption] && !isServing, was[restore] && !isServing
	now[dirMove] = slices.ContainsFunc(x.w.Nodes(), hasMove)
	now[upgrade] = !x.isFinalized && im.Finalized(meta.TestLevel)
	now[upgrade] = now[upgrade] || (was[upgrade] && slices.ContainsFunc(x.w.Nodes(), lacksTestLevel))
	x.overlaps.inProgress = now
	x.overlaps.note()
}

// isElectedUncleanly reports whether a partition has had an unclean election since its ISR last had two members.
func (x *Checker) isElectedUncleanly(key partitionKey, s *meta.Partition) bool {
	p := x.partitions[key]
	if p == nil || p.current == nil || !p.followsUnclean {
		return false
	}
	p.isAloneAfterUnclean = (p.isAloneAfterUnclean || s.UncleanEpoch > p.current.UncleanEpoch) && len(s.ISR) < 2
	return p.isAloneAfterUnclean
}

func hasMove(n *world.Node) bool { return n.Disk().AnyLogDirHas(logdir.IsMoveDir) }

func lacksTestLevel(n *world.Node) bool {
	return n.Image() != nil && !n.Image().Finalized(meta.TestLevel)
}
