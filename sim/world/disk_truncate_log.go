package world

import (
	"maps"
	"slices"
	"strings"

	"odradek/node/record"
	"odradek/node/storage/checkpoint"
)

// truncateLog removes the end of one partition's log, from a random byte below the log's
// recovery point:
//
//	|--------------- log -----------------------|
//	    | start | cut             | recovery point
//
// Records behind the recovery point were synced, too, but nothing on the disk says so. If
// only they were missing, the node could not tell this from a torn write.
func (d *Disk) truncateLog(bit uint64) {
	var logs []syncedRange
	total := uint64(0)
	walk(d.tree.root, "", true, func(path string, n *inode) {
		if n.dir && !strings.Contains(path, "/__cluster_metadata") {
			for _, m := range syncedRanges(n) {
				logs = append(logs, m)
				total += m.size
			}
		}
	})
	if total == 0 {
		return
	}
	bit %= total
	for _, m := range logs {
		if bit < m.size {
			d.truncateSegments(m, int64(m.from+bit))
			return
		}
		bit -= m.size
	}
}

// syncedRange is the part of a segment that lies between the log start and the recovery point.
type syncedRange struct {
	dir  *inode
	name string
	from uint64 // bytes before the log start, which are deleted already
	size uint64 // bytes of the part
}

// syncedRanges returns the parts of a partition's segments that lie between the log start and
// the recovery point.
func syncedRanges(dir *inode) (all []syncedRange) {
	point := dir.durableEntries[checkpoint.PointFile]
	if point == nil {
		return nil
	}
	start, syncedEnd := checkpoint.SyncedOffsets(point.durable)
	for _, name := range slices.Sorted(maps.Keys(dir.durableEntries)) {
		m := syncedRange{dir: dir, name: name}
		// or it is being replaced
		if !strings.HasSuffix(name, ".log") || dir.entries[name] != dir.durableEntries[name] {
			continue
		}
		for b, err := range record.Batches(dir.durableEntries[name].durable) {
			if err != nil || b.NextOffset() > syncedEnd {
				break
			}
			if b.NextOffset() <= start {
				m.from += uint64(len(b))
			} else {
				m.size += uint64(len(b))
			}
		}
		all = append(all, m)
	}
	return all
}

// truncateSegments truncates a segment and removes the segments that follow it.
func (d *Disk) truncateSegments(m syncedRange, at int64) {
	n := m.dir.entries[m.name]
	n.truncate(at)
	n.sync()
	for _, later := range slices.Sorted(maps.Keys(m.dir.entries)) {
		if later > m.name && strings.HasSuffix(later, ".log") {
			d.tree.link(m.dir, later, nil)
		}
	}
	d.syncTree()
}
