package sim

import (
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"time"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/record"
)

// A fault at a random time almost always hits the most frequent work: an append and its sync. A fault
// with a trigger waits for a rare event of its node instead. The triggers are:
//
//	rename:snapshot   a disk operation on a type of file, see triggerOperations
//	roll              a segment is created or written while another one of its log is being synced
//	revoke            the node, as coordinator, requests a group member to give up partitions
//	marker            a transaction marker is written to a segment
const (
	rollTrigger   = "roll"
	revokeTrigger = "revoke"
	markerTrigger = "marker"
)

// triggerOperations are the operations that nodes carry out on each type of file.
var triggerOperations = []struct{ file, operations string }{
	{"metadata-log", "open read write sync truncate remove"},
	{"log", "open read sync truncate remove"},
	{"index", "open write sync rename remove"},
	{"timeindex", "open write sync rename remove"},
	{"snapshot", "open read write sync rename remove"},
	{"leader-epoch-checkpoint", "open write sync rename"},
	{"recovery-point", "open read write sync"},
	{"odradek-manifest", "open read write sync rename"},
	{"odradek-journal", "open read write sync remove"},
	{"checkpoint", "open read write sync rename remove"},
	{"quorum-state", "open write sync rename"},
	{"directory", "syncdir mkdir list"},
}

// fileType returns the type of a file: its extension, or else its name without a number. A temporary
// file has the type of the file that it replaces.
func fileType(file string) string {
	if strings.HasSuffix(file, ".log") && strings.Contains(file, "/__cluster_metadata-") {
		return "metadata-log"
	}
	name := strings.TrimSuffix(path.Base(file), ".tmp")
	return strings.TrimRight(name[strings.LastIndexByte(name, '.')+1:], "-0123456789")
}

// drawTriggeredFaults draws faults with triggers, and limits of the disks.
func drawTriggeredFaults(rng *rand.Rand, k Params) (plan faults.Plan) {
	b := faults.Budget{Nodes: k.totalNodes(), Horizon: k.Length, MaxDowntime: 300 * time.Millisecond}
	add := func(trigger string, kinds ...faults.Kind) {
		f := b.DrawKind(rng, kinds[rng.IntN(len(kinds))])
		f.Trigger = trigger
		plan = append(plan, f)
	}
	for range 1 + rng.IntN(6) {
		x := triggerOperations[rng.IntN(len(triggerOperations))]
		operations := strings.Fields(x.operations)
		add(operations[rng.IntN(len(operations))]+":"+x.file, faults.EIO, faults.EIOLate, faults.NoSpace, faults.PowerCut)
	}
	if k.SegmentBytes <= 4<<10 {
		for range 1 + rng.IntN(3) { // a full disk truncates a log while one of its syncs hangs
			node, at := rng.IntN(k.Nodes), randomBelow(rng, k.Length*3/4)
			plan = append(plan, faults.Fault{Kind: faults.EIOLate, On: node, At: at, Trigger: "sync:log", Delay: 150 * time.Millisecond},
				faults.Fault{Kind: faults.NoSpace, On: node, At: at, Trigger: rollTrigger})
		}
	}
	if rng.IntN(3) == 0 {
		add("", faults.FileLimit, faults.SpaceLimit)
	}
	for node := range k.Nodes {
		plan = append(plan, faults.Fault{Kind: faults.Crash, On: node, Trigger: revokeTrigger, At: randomBelow(rng, k.Length/4), Delay: 20 * time.Millisecond})
	}
	return plan
}

// drawCleanerFaults draws faults that wait for the steps of a compaction.
func drawCleanerFaults(rng *rand.Rand, k Params) (plan faults.Plan) {
	b := faults.Budget{Nodes: k.Nodes, Horizon: k.Length, MaxDowntime: 300 * time.Millisecond}
	for range 2 * len(k.Compaction.Writers) {
		f := b.DrawKind(rng, oneOf(rng, faults.EIO, faults.NoSpace, faults.Crash, faults.PowerCut, faults.PowerCut))
		f.Trigger = oneOf(rng, "write:cleaned", "sync:cleaned", "rename:cleaned", "remove:log", "rename:swap", "write:cleaner-checkpoint", "rename:cleaner-checkpoint")
		plan = append(plan, f)
	}
	return plan
}

// drawMarkerFaults draws faults that wait for a transaction marker.
func drawMarkerFaults(rng *rand.Rand, k Params) (plan faults.Plan) {
	b := faults.Budget{Nodes: k.Nodes, Horizon: k.Length, MaxDowntime: 300 * time.Millisecond}
	for range len(k.Transactions.Producers) {
		f := b.DrawKind(rng, oneOf(rng, faults.NoSpace, faults.NoSpace, faults.PowerCut))
		f.Trigger = markerTrigger
		plan = append(plan, f)
	}
	return plan
}

// trigger injects the first fault that waits for an event, and reports whether there was one.
func (n *Node) trigger(event string) bool {
	i := slices.IndexFunc(n.armed, func(f faults.Fault) bool { return f.Trigger == event })
	if i < 0 {
		return false
	}
	f := n.armed[i]
	n.armed = slices.Delete(n.armed, i, i+1)
	n.w.injectWhenAllowed(f, func() { n.injectFault(f) })
	return true
}

// triggerAt injects a fault that waits for an operation, before the operation is carried out.
func (l *diskQueue) triggerAt(op *env.Disk) {
	n := l.process.node
	if len(n.armed) == 0 {
		return
	}
	file := fileType(n.disk.pathOf(op))
	if op.Kind == env.SyncDir || op.Kind == env.Mkdir || op.Kind == env.List {
		file = "directory"
	}
	isRoll := (op.Kind == env.Write || op.Flags&env.Create != 0) && file == "log" && l.isSyncingSegment(path.Dir(op.Path))
	isMarker := op.Kind == env.Write && file == "log" && len(op.Data) >= record.HeaderSize && record.Batch(op.Data).IsControl()
	if !(isRoll && n.trigger(rollTrigger)) && !(isMarker && n.trigger(markerTrigger)) {
		n.trigger(op.Kind.String() + ":" + file)
	}
}

// isSyncingSegment reports whether a segment in a directory is being synced.
func (l *diskQueue) isSyncingSegment(dir string) bool {
	return slices.ContainsFunc(l.running, func(d *diskOp) bool {
		file := l.process.node.disk.pathOf(d.op)
		return d.op.Kind == env.Sync && path.Dir(file) == dir && fileType(file) == "log"
	})
}
