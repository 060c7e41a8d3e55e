package invariant

import (
	"slices"
	"strconv"
	"strings"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/segment"
	"odradek/sim/exemption"
	"odradek/sim/world"
)

// batch identifies a batch. All replicas must have the same batch at an offset.
type batch struct {
	crc   uint32
	epoch int32
	next  int64
}

// logDirOn returns the log directory in which a node has the partition.
func (p *partitionState) logDirOn(n *world.Node) string {
	var assigned env.UUID
	if p.current != nil {
		assigned, _ = p.current.DirOf(id(n))
	}
	return n.Disk().AssignedLogDirOf(p.name, assigned)
}

// dirOn returns the directory of the partition on a node.
func (p *partitionState) dirOn(n *world.Node) string { return p.logDirOn(n) + "/" + p.name }

// segments calls each for every durable segment of a partition, ordered by base offset. A swap
// file of the cleaner takes the place of the segments that it replaces.
func segments(n *world.Node, p *partitionState, each func(segmentID, world.DurableFile)) {
	dir := p.dirOn(n)
	if p.nameReused && !belongsTo(n, dir, p.topic) {
		return
	}
	replacedTo := int64(0)
	n.Disk().EachDurable(dir, func(f world.DurableFile) {
		if swap, is := segment.ParseSwapName(f.Name); is { // its name sorts before theirs
			replacedTo = swap.To
			each(segmentID{n.Index(), swap.From}, f)
		}
		if base, is := baseOf(f.Name); is && base >= replacedTo {
			each(segmentID{n.Index(), base}, f)
		}
	})
}

// belongsTo reports whether a partition's directory belongs to the topic with this id. It may
// still belong to a deleted topic of the same name.
func belongsTo(n *world.Node, dir string, topic env.UUID) bool {
	text, _ := n.Disk().Durable(dir + "/partition.metadata")
	return len(text) == 0 || strings.Contains(string(text), topic.String()) // a fault may have emptied the file
}

const logFile = ".log"

// baseOf returns the base offset in the name of a segment; is is false for other files.
func baseOf(name string) (base int64, is bool) {
	digits, is := strings.CutSuffix(name, logFile)
	if !is {
		return 0, false
	}
	base, err := strconv.ParseInt(digits, 10, 64)
	return base, err == nil
}

// readPosition is the position up to which the batches of a file were read.
type readPosition struct {
	file world.DurableFile
	read int   // bytes
	end  int64 // offset
}

// segmentID identifies a segment of a node's log.
type segmentID struct {
	node int
	base int64
}

// durableEnd returns the offset at which a node's log would end after a power cut now. It
// follows the segments up to the first gap, unless records were deleted there, and then the
// journals.
func (x *Checker) durableEnd(n *world.Node, p *partitionState) int64 {
	end, found := int64(0), false
	segments(n, p, func(at segmentID, f world.DurableFile) {
		if x.w.NothingDeleted && !p.isPruned() && !p.remote.wasTiered && at.base > end {
			return // there is a gap although no records were deleted
		}
		if !found || at.base == end || at.base <= p.start {
			end, found = p.segmentEnd(at, f), true
		}
	})
	if !found {
		return 0 // without a segment the journals are not replayed
	}
	if end >= p.highestWatermark {
		return end // enough: the journals can only add records
	}
	return x.journalEnd(n, p, end)
}

// segmentEnd returns the end of the batches in a segment. If the file has only grown it reads
// only the new part, because it is called each time that records are committed.
func (p *partitionState) segmentEnd(at segmentID, f world.DurableFile) int64 {
	t := p.readTo[at]
	if !f.Extends(t.file) {
		t = readPosition{end: at.base}
	}
	t.file = f
	t.readBatches()
	if t.end < p.start && t.skipDeleted(p.start) {
		t.readBatches()
	}
	p.readTo[at] = t
	return t.end
}

// readBatches moves the position behind the intact batches that follow it without a gap.
func (t *readPosition) readBatches() {
	for b, err := range record.Batches(t.file.Data[t.read:]) {
		if err != nil || b.BaseOffset() != t.end {
			return
		}
		t.read, t.end = t.read+len(b), b.NextOffset()
	}
}

// skipDeleted moves the position to the intact batch that contains the start of the log or follows
// a deleted one, if there is one. Deleted records may be damaged: they are not read and not repaired.
func (t *readPosition) skipDeleted(start int64) bool {
	for at := t.read + 1; at+record.HeaderSize <= len(t.file.Data); at++ {
		b := record.Batch(t.file.Data[at:])
		if b.Magic() != record.Magic || b.BaseOffset() <= t.end || b.BaseOffset() > start {
			continue
		}
		if size, err := record.PeekSize(b); err == nil && size <= len(b) && record.Check(b[:size]) == nil {
			t.read, t.end = at, b.BaseOffset()
			return true
		}
	}
	return false
}

// members returns the nodes that can become leader: those in ISR and ELR.
func (x *Checker) members(p *partitionState) (all []*world.Node) {
	if p.current == nil {
		return nil
	}
	for _, n := range x.w.Nodes() {
		if slices.Contains(p.current.ISR, id(n)) || slices.Contains(p.current.ELR, id(n)) {
			all = append(all, n)
		}
	}
	return all
}

// mayLoseRecords reports whether replicas in this world may lose records.
func (x *Checker) mayLoseRecords() bool {
	return x.storageMayBeLost || x.w.IsDamaged != nil || x.w.LosesQuorum || x.w.HasFlippedRecords
}

// mayLackRecords reports whether a node may lack records because its files were damaged. After
// all faults have ended this is allowed only for a process that has not restarted since the
// damage. A flipped bit may stay unnoticed until its record is read.
func (x *Checker) mayLackRecords(n *world.Node) bool {
	if x.w.IsDamaged == nil {
		return x.w.HasFlippedRecords && n.WasDamaged()
	}
	return n.RunsOnDamagedFiles() || (!x.healed && x.w.IsDamaged(n))
}

// checkCommitted checks that the nodes that can become leader have all committed records. If
// nodes may lose storage, one such node is enough; but a node whose files were never damaged
// must have all records.
func (x *Checker) checkCommitted(p *partitionState) error {
	// Followers may delete a topic before its leader does.
	if p.start >= p.highestWatermark || p.mayLoseCommitted || !x.topicExists(p) {
		return nil
	}
	holding, lacking, end, healthy := 0, int32(0), int64(0), false
	for _, n := range x.members(p) {
		if x.w.Exempts(exemption.DamagedReplica, x.w.HasFlippedRecords && x.mayLackRecords(n)) {
			continue // it may be the only member
		}
		if at := x.durableEnd(n, p); at < p.highestWatermark {
			lacking, end = id(n), at
			healthy = healthy || x.w.HasFlippedRecords || (x.w.IsDamaged != nil && !x.mayLackRecords(n))
		} else {
			holding++
		}
	}
	if lacking == 0 || x.w.Exempts(exemption.DamagedReplica, x.mayLoseRecords() && holding > 0 && !healthy) {
		return nil
	}
	return p.violation("committed-not-durable",
		"the partition is committed up to %d, but node %d has only the records up to %d: %s",
		p.highestWatermark, lacking, end, formatState(p.current))
}

// compareLogs checks that the logs of the nodes that can become leader are the same below the
// high watermark.
func (x *Checker) compareLogs() error {
	for _, p := range x.inOrder {
		if !x.topicExists(p) {
			continue // a directory without a topic id may be that of a new topic with the same name
		}
		for _, n := range x.members(p) {
			if p.mayLoseCommitted || x.w.Exempts(exemption.DamagedReplica, x.mayLackRecords(n)) {
				continue
			}
			if err := x.compareLog(n, p); err != nil {
				return err
			}
		}
	}
	return nil
}

// compareLog compares the part of a node's log that is new or has changed since the last call
// with the batches of other replicas.
func (x *Checker) compareLog(n *world.Node, p *partitionState) error {
	if p.wasCleaned {
		return x.compareCompacted(n, p)
	}
	var err error
	segments(n, p, func(at segmentID, f world.DurableFile) {
		t := p.comparedTo[at]
		if !f.Extends(t.file) {
			t = readPosition{}
		}
		t.file = f
		for b, bad := range record.Batches(f.Data[t.read:]) {
			// A torn write can lose only the base offset, which no checksum covers. If the node keeps such a batch,
			// checkCommitted finds that its log ends there.
			isTorn := bad != nil || b.BaseOffset() < t.end
			if isTorn || err != nil || b.NextOffset() > p.highestWatermark {
				break
			}
			if b.NextOffset() > p.start && !x.checkBatch(p, b, n, &err) {
				break
			}
			t.read, t.end = t.read+len(b), b.NextOffset()
		}
		p.comparedTo[at] = t
	})
	if err == nil && p.wasCleaned {
		return x.compareCompacted(n, p)
	}
	return err
}

// checkBatch compares a batch with the one that other replicas have at its offset. It returns
// false if the batch is torn (then a journal has it) or compacted or, with err set, if it is another one.
func (x *Checker) checkBatch(p *partitionState, b record.Batch, n *world.Node, err *error) bool {
	is := batch{b.CRC(), b.PartitionLeaderEpoch(), b.NextOffset()}
	was, known := p.batches[b.BaseOffset()]
	switch {
	case was == is:
		return true
	case record.Check(b) != nil:
		return false
	case x.w.Exempts(exemption.FlippedHeader, x.w.HasFlippedRecords && was.crc == is.crc && was.next == is.next):
		return true // a follower has copied a flipped leader epoch, which no checksum covers
	case p.original != nil && (b.IsSparse() || b.HasDeleteHorizon()):
		p.wasCleaned = true
		return false
	case known:
		*err = p.violation("logs-differ", "node %d has another batch at offset %d than other replicas: %+v, not %+v",
			id(n), b.BaseOffset(), is, was)
		return false
	}
	p.batches[b.BaseOffset()] = is
	return true
}

// checkFailedSyncs checks that a log that has grown has no segment whose sync has failed. No later
// sync stores what that one has lost.
func (p *partitionState) checkFailedSyncs(n *world.Node, r replicaView) error {
	for _, file := range n.FailedSyncs() {
		name, inLog := strings.CutPrefix(file, p.dirOn(n)+"/")
		if base, isSegment := baseOf(name); inLog && isSegment && base >= r.start {
			return p.violation("failed-sync-ignored", "node %d appends records although a sync of %s has failed",
				id(n), name)
		}
	}
	return nil
}
