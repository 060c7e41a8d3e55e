package world

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/journal"
)

// HasAllBelow reports whether the disk has all records of a partition from its recorded start up to end,
// both as processes see it and after a power cut.
func (d *Disk) HasAllBelow(topic env.UUID, dir string, end int64) bool {
	return d.logEnd(topic, dir, end, false) >= end && d.logEnd(topic, dir, end, true) >= end
}

// DurableEnd returns the offset up to which the disk would have all records of a partition after a power cut.
func (d *Disk) DurableEnd(topic env.UUID, dir string) int64 {
	return d.logEnd(topic, dir, math.MaxInt64, true)
}

// logEnd returns the offset up to which the disk has all records of a partition without a gap,
// in its segments and in the journals. It stops early once it has found enough.
func (d *Disk) logEnd(topic env.UUID, dir string, enough int64, durable bool) (end int64) {
	bytes := func(n *inode) []byte {
		if durable {
			return n.durable
		}
		return n.cached
	}
	found, logDir := false, d.LogDirOf(dir)
	start := int64(0)
	if point := d.tree.find(logDir+"/"+dir+"/"+checkpoint.PointFile, durable); point != nil {
		start, _ = checkpoint.SyncedOffsets(bytes(point))
	}
	d.eachFile(logDir+"/"+dir, durable, func(name string, n *inode) {
		digits, log := strings.CutSuffix(name, ".log")
		base, err := strconv.ParseInt(digits, 10, 64)
		if !log || err != nil || (base != end && base > start) {
			return
		}
		found, end = true, base
		for b, err := range record.Batches(bytes(n)) {
			if err != nil || b.BaseOffset() != end {
				return
			}
			end = b.NextOffset()
		}
	})
	if !found || end >= enough {
		return end
	}
	d.eachFile(logDir, durable, func(name string, n *inode) {
		if journal.IsFile(name) {
			end = journalEnd(bytes(n), d.DirectoryID(logDir, durable), topic, dir, end)
		}
	})
	return end
}

// journalEnd returns the end of a log after the journal is replayed on a log that ends at end.
func journalEnd(file []byte, of, topic env.UUID, dir string, end int64) int64 {
	logs, _ := journal.Read(file, of)
	for _, l := range logs {
		if l.TopicID != topic || l.Name != dir {
			continue
		}
		for _, b := range l.Batches {
			if b.BaseOffset() <= end {
				end = max(end, b.NextOffset())
			}
		}
	}
	return end
}

// eachFile calls visit for each file of a directory, ordered by name.
func (d *Disk) eachFile(dir string, durable bool, visit func(name string, n *inode)) {
	at := d.tree.find(dir, durable)
	if at == nil || !at.dir {
		return
	}
	entries := at.entries
	if durable {
		entries = at.durableEntries
	}
	for _, name := range slices.Sorted(maps.Keys(entries)) {
		if n := entries[name]; !n.dir {
			visit(name, n)
		}
	}
}

// DirectoryID returns the id of a log directory from its meta.properties or the copy; zero if it has none.
func (d *Disk) DirectoryID(dir string, durable bool) env.UUID {
	for _, name := range []string{logdir.MetaPropertiesFile, logdir.MetaPropertiesCopyFile} {
		n := d.tree.find(dir+"/"+name, durable)
		if n == nil || n.dir {
			continue
		}
		text := n.cached
		if durable {
			text = n.durable
		}
		if p, err := logdir.ParseMetaProperties(text); err == nil {
			return p.DirectoryID
		}
	}
	return env.UUID{}
}
