package world

import (
	"maps"
	"slices"
	"strings"
	"time"

	"odradek/faults"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/journal"
	"odradek/node/storage/manifest"
	"odradek/node/storage/segment"
	"odradek/sim/exemption"
)

// injectFileDamage damages files of a node: while its process runs, or between the end of one
// process and the start of the next.
func (n *Node) injectFileDamage(f faults.Fault) {
	healings := n.w.healings
	damage := func() {
		// Heal may have been called meanwhile; then nothing is damaged any more. Or the quorum
		// has come to need this voter's log while the process was stopping.
		if n.w.healings == healings && (!f.DamagesQuorum() || n.w.allowsLoss(f)) {
			hasSkipped := n.disk.damage(f, n.backups[f.File.CopiedAt])
			n.w.Exempts(exemption.EarlierTopicRestored, hasSkipped)
			n.recordDamage()
			if f.File.Target == faults.MetadataLog || f.File.Target == faults.MetadataDir {
				n.metadataLosses++
			}
		}
	}
	n.recordDamage()
	switch {
	case f.Kind == faults.StopDamage && n.process != nil:
		n.stopAndRestart(f.Delay, damage)
	case f.Kind == faults.CrashDamage:
		n.Kill()
		damage()
		n.startAfter(f.Delay)
	default:
		damage()
	}
}

// recordDamage notes that the running process, if any, has not seen the current state of its
// files.
func (n *Node) recordDamage() {
	n.wasDamaged, n.afterDamage = true, n.incarnation
	if n.process != nil {
		n.afterDamage++
	}
}

// WasDamaged reports whether a fault has ever damaged files of the node.
func (n *Node) WasDamaged() bool { return n.wasDamaged }

// HasLostFiles reports whether files of the node were ever damaged, or its log directories were emptied.
func (n *Node) HasLostFiles() bool { return n.wasDamaged || n.wasWiped }

// HadDiskFailure reports whether a fault may have taken a log directory of the node offline.
func (n *Node) HadDiskFailure() bool { return n.hadDiskFailure }

// CountMetadataLoss notes that an operator gives up the node's metadata log.
func (n *Node) CountMetadataLoss() { n.metadataLosses++ }

// MetadataLosses returns how often the node's metadata log was damaged, restored from a copy, or given up.
func (n *Node) MetadataLosses() int { return n.metadataLosses }

// RunsOnDamagedFiles reports whether files were damaged since the running process started.
func (n *Node) RunsOnDamagedFiles() bool { return n.incarnation < n.afterDamage }

// StartedAfterDamage reports whether a process serves that started after files were last damaged.
func (n *Node) StartedAfterDamage() bool { return n.Up() && n.incarnation >= n.afterDamage }

// backup returns a copy of all files as processes see them.
func (d *Disk) backup() *inode { return d.tree.root.backup() }

func (n *inode) backup() *inode {
	if !n.dir {
		return &inode{cached: slices.Clone(n.cached)}
	}
	c := newDir()
	for _, name := range slices.Sorted(maps.Keys(n.entries)) {
		c.entries[name] = n.entries[name].backup()
	}
	return c
}

// damage carries out the file damage of a fault. The result is durable at once, because a
// journaling file system makes directory changes durable in order, with the next sync of any
// file. copy is the backup from which faults.Restore restores. It reports whether it has left
// out a file of an earlier topic.
func (d *Disk) damage(f faults.Fault, copy *inode) (hasSkipped bool) {
	from := d.tree.root
	if f.File.Action == faults.Restore {
		from = copy
	}
	if from == nil {
		return false
	}
	paths, rest := selectFiles(from, f.File.Target, f.Bit)
	for _, path := range paths {
		if f.File.Action == faults.Restore && d.isOfEarlierTopic(path, copy) {
			hasSkipped = true
			continue
		}
		d.damagePath(f.File.Action, path, rest, copy)
	}
	d.syncTree()
	return hasSkipped
}

// damagePath damages one file or directory.
func (d *Disk) damagePath(action faults.Action, path string, rest uint64, copy *inode) {
	switch action {
	case faults.Delete:
		d.tree.remove(path)
	case faults.Truncate:
		d.truncatePart(path, rest)
	case faults.Empty:
		d.truncatePart(path, 0)
	case faults.Rename:
		d.tree.rename(path, path+".bak")
	case faults.Restore:
		d.tree.remove(path)
		d.restore(path, (&tree{root: copy}).find(path, false))
	}
}

// isOfEarlierTopic reports whether a copy has a segment of an earlier topic with the same name. A node
// cannot distinguish it from its own, see docs/operate/running.md.
func (d *Disk) isOfEarlierTopic(path string, copy *inode) bool {
	metadata := parentDir(path) + "partition.metadata"
	was, is := (&tree{root: copy}).find(metadata, false), d.tree.find(metadata, false)
	return strings.HasSuffix(path, ".log") && was != nil && is != nil && !slices.Equal(was.cached, is.cached)
}

// selectFiles returns the paths that the number of a fault selects among those that match its
// target, and the quotient of the number, from which further choices are made.
func selectFiles(root *inode, t faults.Target, number uint64) (paths []string, quotient uint64) {
	var all [][]string
	walk(root, "", false, func(path string, n *inode) {
		if !matchesTarget(t, path, n) {
			return
		}
		last := len(all) - 1
		if t == faults.Votes && last >= 0 {
			all[last] = append(all[last], path)
			return
		}
		if t == faults.Segments && last >= 0 && parentDir(all[last][0]) == parentDir(path) {
			all = append(all, append(slices.Clone(all[last]), path)) // the oldest segments, one more than before
			return
		}
		all = append(all, []string{path})
	})
	if len(all) == 0 {
		return nil, 0
	}
	n := uint64(len(all))
	return all[number%n], number / n
}

func parentDir(path string) string { return path[:strings.LastIndex(path, "/")+1] }

// matchesTarget reports whether a fault with target t can damage a file or directory.
func matchesTarget(t faults.Target, path string, n *inode) bool {
	top, _ := cutName(path)
	depth, name := 1+strings.Count(path, "/"), path[len(parentDir(path)):]
	metadata := strings.Contains(path, "/__cluster_metadata")
	switch {
	case depth == 1:
		return t == faults.LogDir && isLogDir(name)
	case n.dir:
		return (t == faults.PartitionDir && !metadata) || (t == faults.MetadataDir && metadata)
	case depth == 2 && isLogDir(top):
		return (t == faults.Journal && journal.IsFile(name)) || (t == faults.Manifest && name == manifest.FileName) ||
			(t == faults.Properties && name == "meta.properties")
	case metadata && t == faults.Votes:
		return strings.HasSuffix(name, "quorum-state")
	case metadata:
		return (t == faults.QuorumState && name == "quorum-state") ||
			(t == faults.MetadataLog && name != "quorum-state")
	}
	return depth > 2 && matchesPartitionFile(t, name)
}

// matchesPartitionFile reports whether a fault with target t can damage a partition's file with
// this name.
func matchesPartitionFile(t faults.Target, name string) bool {
	switch t {
	case faults.Segment, faults.Segments:
		return strings.HasSuffix(name, ".log")
	case faults.Index:
		return strings.HasSuffix(name, "index")
	case faults.Snapshot:
		return strings.HasSuffix(name, ".snapshot")
	case faults.RecoveryPoint:
		return name == checkpoint.PointFile
	case faults.Checkpoint:
		return name == "leader-epoch-checkpoint" || name == "partition.metadata" || name == segment.SummaryFile
	}
	return false
}

// truncatePart keeps the first part of a file's bytes or of a directory's entries. part, modulo
// the size plus one, is how much is kept; 0 keeps nothing.
func (d *Disk) truncatePart(path string, part uint64) {
	n := d.tree.find(path, false)
	if !n.dir {
		n.truncate(int64(part % uint64(len(n.cached)+1)))
		return
	}
	names := slices.Sorted(maps.Keys(n.entries))
	for _, name := range names[part%uint64(len(names)+1):] {
		d.tree.remove(path + "/" + name)
	}
}

// restore writes a copy of a file or directory to a path.
func (d *Disk) restore(path string, copy *inode) {
	if copy.dir {
		d.tree.mkdir(path)
		for _, name := range slices.Sorted(maps.Keys(copy.entries)) {
			d.restore(path+"/"+name, copy.entries[name])
		}
		return
	}
	if dir, name := d.tree.parent(path); dir != nil || d.tree.mkdir(parentDir(path)) {
		if dir == nil {
			dir, name = d.tree.parent(path)
		}
		n := &inode{}
		n.write(0, copy.cached)
		n.sync()
		d.tree.link(dir, name, n)
	}
}

// BackupOf returns the content of a file in the copy that was made at a time, for a fault that restores files.
// ok is false if no copy was made then. content is nil if the copy lacks the file.
func (n *Node) BackupOf(path string, at time.Duration) (content []byte, ok bool) {
	copied := n.backups[at]
	if copied == nil {
		return nil, false
	}
	if file := (&tree{root: copied}).find(path, false); file != nil {
		content = file.cached
	}
	return content, true
}

// WriteFile creates or replaces a file and its directories, as an operator does. The change is durable at once.
func (d *Disk) WriteFile(path string, content []byte) {
	d.restore(path, &inode{cached: content})
	d.syncTree()
}

// Edit changes the content of an existing file in place, so that a process that has it open sees the change.
func (d *Disk) Edit(path string, edit func(content []byte) []byte) {
	n := d.tree.find(path, false)
	content := edit(slices.Clone(n.cached))
	n.truncate(0)
	n.write(0, content)
	n.sync()
}

// RemoveAll deletes a file or directory, as an operator does. The change is durable at once.
func (d *Disk) RemoveAll(path string) {
	d.tree.remove(path)
	d.syncTree()
}
