package invariant

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"path"
	"slices"
	"strings"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/record"
	"odradek/node/replicas"
	"odradek/node/storage"
	"odradek/sim/exemption"
	"odradek/sim/rehearsal"
	"odradek/sim/world"
)

// rehearser decides before which changes of a disk a start is rehearsed (package rehearsal), and what that must find.
//
// Rehearsals get a fixed share of the work of a run. Most changes are appends and their syncs, so a change is chosen by
// how rarely it has followed the previous one in its directory. The more work is left over, the more frequent ones are
// chosen, too.
type rehearser struct {
	checker  *Checker
	rng      *rand.Rand
	spent    int64 // see rehearsal.Result.Work
	kinds    map[stepKind]*stepCounts
	previous map[nodeDir]*stepCounts
	older    map[nodeDir]olderCopy
}

// stepKind is an operation on a type of file.
type stepKind struct {
	kind     env.DiskKind
	fileType string
}

// stepCounts says how often a kind of step has followed each other kind in a directory.
type stepCounts struct {
	index int
	after []int // by the index of the other kind
}

// olderCopy is the directory of a log at an earlier rehearsal.
type olderCopy struct {
	topic       env.UUID
	disk        *world.Disk
	isTruncated bool // the log was being truncated, so that the copy may have records that it has lost
}

// The budget of rehearsals, in units of rehearsal.Result.Work.
const (
	stepsPerWork = 6    // steps of machines that earn one unit
	usualWork    = 100  // of one rehearsal
	maxOverdraft = 1000 // for changes that are new in the run
)

func newRehearser(x *Checker) *rehearser {
	return &rehearser{
		checker: x, rng: x.w.RandStream("rehearsals"),
		kinds: map[stepKind]*stepCounts{}, previous: map[nodeDir]*stepCounts{}, older: map[nodeDir]olderCopy{},
	}
}

// beforeStep rehearses the start of the log that a step changes, if that is due. For a file of a log directory it takes
// any of its logs.
func (h *rehearser) beforeStep(n *world.Node, step world.DiskStep) error {
	x, dir := h.checker, step.Path
	if step.FileType != "directory" {
		dir = dir[:strings.LastIndexByte(dir, '/')]
	}
	if !h.isDue(nodeDir{n.Index(), dir}, stepKind{step.Kind, step.FileType}) || n.HasOtherLog ||
		x.w.Exempts(exemption.FlippedHeader, x.w.HasFlippedRecords) {
		return nil
	}
	if n.IsHeld() { // a node refuses the directories of an adoption that is not finished
		return nil
	}
	if path.Base(dir) == logdir.MetadataLog {
		return h.rehearseMetadata(n, dir)
	}
	var candidates []*partitionState
	for _, p := range x.inOrder {
		isInDir := strings.Count(dir, "/") == 1 || strings.HasSuffix(dir, p.name)
		if isInDir && p.current != nil && slices.Contains(p.current.Replicas, id(n)) && x.topicExists(p) &&
			(p.dirOn(n) == dir || p.logDirOn(n) == dir) {
			candidates = append(candidates, p)
		}
	}
	if len(candidates) == 0 {
		return nil
	}
	return h.rehearse(n, world.OneOf(h.rng, candidates...))
}

// rehearseMetadata rehearses the start of a node's metadata log, if that is open.
func (h *rehearser) rehearseMetadata(n *world.Node, dir string) error {
	x := h.checker
	live, isOpen := x.quorum.viewOf(n)
	if !isOpen || live.Dir() != dir ||
		x.w.Exempts(exemption.LostMetadata, x.w.LosesMetadata || n.MetadataLosses() > 0) {
		return nil
	}
	result := rehearsal.RunMetadata(h.rng, n.Disk(), live, x.w.Knobs)
	h.spent += result.Work
	x.count(MetadataRehearsals, true)
	if result.Err != nil {
		return fmt.Errorf("rehearsal-failed: on a copy of the metadata log of node %d: %w", id(n), result.Err)
	}
	return nil
}

// isDue counts a step in a directory, and reports whether it is chosen.
func (h *rehearser) isDue(dir nodeDir, step stepKind) bool {
	counts := h.kinds[step]
	if counts == nil {
		counts = &stepCounts{index: len(h.kinds)}
		h.kinds[step] = counts
	}
	previous := cmp.Or(h.previous[dir], counts).index
	h.previous[dir] = counts
	for len(counts.after) <= previous {
		counts.after = append(counts.after, 0)
	}
	counts.after[previous]++
	count, left := counts.after[previous], int64(h.checker.w.Steps()/stepsPerWork)-h.spent
	if left < 0 {
		return count == 1 && left > -maxOverdraft && h.rng.IntN(4) == 0
	}
	return h.rng.Int64N(int64(count)*usualWork*4) < left
}

// rehearse rehearses the start of a partition's log on a node.
func (h *rehearser) rehearse(n *world.Node, p *partitionState) error {
	x, r := h.checker, h.checker.replicaOn(n, p)
	l, ok := x.describeLog(n, p, r)
	if !ok {
		return nil
	}
	at := nodeDir{n.Index(), l.Dir}
	older := h.older[at]
	if older.topic == p.topic {
		l.Older = older.disk
	}
	result := rehearsal.Run(h.rng, l)
	h.spent += result.Work
	x.count(Rehearsals, result.Work > 0)
	if result.Work > 0 && (l.Older == nil || (!older.isTruncated && (r.Truncating || h.rng.IntN(2) == 0))) {
		h.older[at] = olderCopy{p.topic, n.Disk().CopyDir(h.rng, l.Dir), r.Truncating}
	}
	if result.Err != nil {
		return p.violation("rehearsal-failed", "on a copy of the files of node %d: %v", id(n), result.Err)
	}
	return nil
}

// replicaOn returns the state of a partition's replica on a node. It is zero if the process has none in the directory
// that the metadata name.
func (x *Checker) replicaOn(n *world.Node, p *partitionState) (found replicas.State) {
	var r replicas.State
	for _, l := range x.processView(n).shards {
		if l.views[p.partitionKey] == nil {
			continue
		}
		l.shard.Inspect(&r, func() {
			if r.Topic == p.topic && r.Index == p.index && r.Dir == p.logDirOn(n) {
				found = r
			}
		})
	}
	return found
}

// describeLog returns a node's log of a partition for a rehearsal. It reports false if too little is known about it.
func (x *Checker) describeLog(n *world.Node, p *partitionState, r replicas.State) (l rehearsal.Log, ok bool) {
	isSteady := r.Loaded && !r.Truncating && !r.LostStorage && !r.IsIncomplete && r.Failed == nil
	acksBeforeSync := isSteady && r.Log != nil && r.Log.AcksBeforeSync()
	hasOwnFiles := !p.nameReused || (isSteady && r.Log != nil && r.Log.Durable() > r.Start)
	hasOriginal := p.original == nil || p.original.End() >= p.highestWatermark
	if !hasOwnFiles || !hasOriginal || (p.mayLoseCommitted && !acksBeforeSync) {
		return l, false
	}
	logDir := p.logDirOn(n)
	l = rehearsal.Log{
		Disk: n.Disk(), Dir: p.dirOn(n), TopicID: p.topic, Manifest: durableManifest(n, logDir),
		HasReplicas: len(p.current.Replicas) > 1, IsCompacted: p.original != nil,
		Knobs: x.w.Knobs, Wall: x.w.WallClock(), Exempts: x.w.Exempts, Bounds: rehearsal.Bounds{MaxEnd: math.MaxInt64},
	}
	for _, j := range x.journalsOf(n, logDir) {
		for _, records := range j.tail.Logs() {
			if records.TopicID == p.topic && records.Name == p.name {
				l.Journaled = append(l.Journaled, *records)
			}
		}
	}
	l.IsEligible = slices.Contains(x.members(p), n) && !p.hadUncleanElection() && !p.mayLoseCommitted && !r.LostStorage
	switch {
	case isSteady && r.Log != nil:
		l.Live, l.Start, l.Durable, l.Acknowledged, l.MaxEnd = r.Log, r.Start, r.Log.Durable(), r.AckLimit, r.End
	case isSteady:
		l.Start, l.Durable, l.Acknowledged, l.MaxEnd = r.Start, r.End, r.End, r.End
	case l.IsEligible && p.start < p.highestWatermark:
		l.Durable = min(p.highestWatermark, x.durableEnd(n, p))
	}
	if p.original != nil {
		l.Committed = r.HighWatermark // later records may be others than the committed ones
		l.Compressor = x.compressor
	}
	l.CheckBatches = func(log *storage.Log, batches []record.Batch, committed int64) error {
		return p.checkOpened(n, log, batches, committed)
	}
	return l, true
}

// checkOpened checks a log that a rehearsal has opened. The batches reach from its start to its end.
func (p *partitionState) checkOpened(n *world.Node, l *storage.Log, batches []record.Batch, committed int64) error {
	if p.original != nil {
		c := p.original.NewCopy(max(p.start, l.Start()))
		for _, b := range batches {
			if b.NextOffset() > min(max(committed, l.HighWatermark()), p.original.End()) {
				break
			}
			if err := c.Check(b); err != nil {
				return err
			}
		}
	}
	if len(batches) > 0 && batches[0].BaseOffset() < l.Start() {
		batches = batches[1:]
	}
	return p.checkDerivedFrom(n, l, batches)
}
