package invariant

import (
	"slices"

	"odradek/node/storage/journal"
	"odradek/sim/world"
)

// journalFile is the content of a durable journal file, kept until the file changes.
type journalFile struct {
	file world.DurableFile
	tail *journal.Tail
}

// journalEnd returns the end of a partition's log after the journals are replayed on segments
// that end at end.
func (x *Checker) journalEnd(n *world.Node, p *partitionState, end int64) int64 {
	for _, j := range x.journalsOf(n, p.logDirOn(n)) {
		for _, l := range j.tail.Logs() {
			if l.TopicID != p.topic || l.Name != p.name {
				continue
			}
			for _, b := range l.Batches {
				if b.BaseOffset() <= end {
					end = max(end, b.NextOffset())
				}
			}
		}
	}
	return end
}

// nodeDir identifies a log directory of a node.
type nodeDir struct {
	node int // index
	path string
}

// journalsOf returns the journals in a log directory of a node. It reads only what has changed.
func (x *Checker) journalsOf(n *world.Node, dir string) []journalFile {
	was, now := x.journals[nodeDir{n.Index(), dir}], []journalFile(nil)
	n.Disk().EachDurable(dir, func(f world.DurableFile) {
		if !journal.IsFile(f.Name) {
			return
		}
		at := slices.IndexFunc(was, func(j journalFile) bool { return j.file.Name == f.Name })
		if at >= 0 && was[at].advance(f) {
			now = append(now, journalFile{f, was[at].tail})
			return
		}
		now = append(now, journalFile{f, journal.NewTail(f.Data, n.Disk().DirectoryID(dir, true))})
	})
	x.journals[nodeDir{n.Index(), dir}] = now
	return now
}

// advance reads the new frames of a later state of the file. It reports false if anything else has changed. A journal
// is filled with zeros in advance, so each frame is one overwrite.
func (j journalFile) advance(f world.DurableFile) bool {
	overwrites, isSameFile := f.OverwritesSince(j.file)
	return isSameFile && len(f.Data) == len(j.file.Data) && j.tail.Advance(f.Data, overwrites)
}
