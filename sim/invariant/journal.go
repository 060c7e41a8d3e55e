package invariant

import (
	"slices"

	"odradek/node/storage/journal"
	"odradek/sim/world"
)

// journalFile is the content of a durable journal file, kept until the file changes.
type journalFile struct {
	file world.DurableFile
	logs []*journal.Records
}

// journalEnd returns the end of a partition's log after the journals are replayed on segments
// that end at end.
func (x *Checker) journalEnd(n *world.Node, p *partitionState, end int64) int64 {
	for _, j := range x.journalsOf(n, p.logDirOn(n)) {
		for _, l := range j.logs {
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

// journalsOf returns the journals in a log directory of a node. It reads only those that have changed.
func (x *Checker) journalsOf(n *world.Node, dir string) []journalFile {
	was, now := x.journals[nodeDir{n.Index(), dir}], []journalFile(nil)
	n.Disk().EachDurable(dir, func(f world.DurableFile) {
		if !journal.IsFile(f.Name) {
			return
		}
		if at := slices.IndexFunc(was, func(j journalFile) bool { return f.Unchanged(j.file) }); at >= 0 {
			now = append(now, was[at])
			return
		}
		logs, _ := journal.Read(f.Data, n.Disk().DirectoryID(dir, true))
		now = append(now, journalFile{f, logs})
	})
	x.journals[nodeDir{n.Index(), dir}] = now
	return now
}
