package invariant

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"odradek/node/controller"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/sim/world"
)

// Lineage checks that no node's image mixes two metadata logs. Unlike the rest of Checker it also holds while
// several logs exist, after a majority of the voters was emptied or restored. It reads the metadata logs on the
// disks, and does not use the nodes' own histories:
//
//   - A replayed batch follows the same batch on all nodes. So the batches form trees.
//   - The image of a process only moves away from the root, also when it loads a snapshot.
//
// The zero value is ready for use. It implements world.Inspector.
type Lineage struct {
	parents  map[batchID]batchID
	replayed map[int]batchID // the last batch in the image of each process, by node index
}

// batchID identifies a batch of a metadata log. A checkpoint has the id of its last batch.
type batchID struct {
	end       int64 // offset after its last record
	timestamp int64
}

// metadataReplica is machine 0 of a node.
type metadataReplica interface {
	Image() *meta.Image
	MetadataLogPath() string
}

var _ metadataReplica = (*controller.Controller)(nil)

// Stepped checks the image of a machine, if it has one.
func (l *Lineage) Stepped(n *world.Node, m env.Machine) error {
	replica, ok := m.(metadataReplica)
	if !ok {
		return nil
	}
	if l.parents == nil {
		l.parents, l.replayed = map[batchID]batchID{}, map[int]batchID{}
	}
	before, end := l.replayed[n.Index()], replica.Image().Version()+1
	if end <= before.end {
		return nil
	}
	last, err := l.readLog(n, replica.MetadataLogPath(), before.end, end)
	if err != nil || last.end == 0 { // its files were damaged under the running node
		return err
	}
	l.replayed[n.Index()] = last
	ancestor := last
	for ancestor.end > before.end {
		ancestor = l.parents[ancestor]
	}
	if ancestor.end > 0 && ancestor != before {
		return fmt.Errorf("metadata-mixed: node %d has replayed one log up to offset %d, and another one up to %d",
			id(n), before.end, end)
	}
	return nil
}

// readLog notes the parents of the batches that end after the offset from, up to the offset to. It returns the batch
// that ends there, or zero if it is missing. It reads one directory: a log in an offline one may end with batches that
// were never committed.
func (l *Lineage) readLog(n *world.Node, dir string, from, to int64) (last batchID, err error) {
	byEnd := map[int64]batchID{}
	var added []record.Batch
	visit := func(name string, data []byte) {
		for b, err := range record.Batches(data) {
			if err != nil {
				return
			}
			if strings.HasSuffix(name, ".checkpoint") {
				end, _ := strconv.ParseInt(name[:20], 10, 64)
				if _, isInLog := byEnd[end]; !isInLog && end > 0 && record.Check(b) == nil {
					byEnd[end] = batchID{end, b.MaxTimestamp()}
				}
				return
			}
			isWanted := b.NextOffset() >= from && b.NextOffset() <= to
			if isWanted && strings.HasSuffix(name, ".log") && record.Check(b) == nil {
				byEnd[b.NextOffset()] = batchID{b.NextOffset(), b.MaxTimestamp()}
				added = append(added, b)
			}
		}
	}
	n.Disk().EachWritten(dir, visit)
	for _, b := range added {
		parent, hasParent := byEnd[b.BaseOffset()]
		if !hasParent {
			continue
		}
		child := byEnd[b.NextOffset()]
		if known, ok := l.parents[child]; ok && known != parent {
			return batchID{}, fmt.Errorf("metadata-mixed: on node %d the batch at offset %d follows "+
				"another batch than on other nodes", id(n), b.BaseOffset())
		}
		l.parents[child] = parent
	}
	return byEnd[to], nil
}

// ProcessEnded forgets the image of a node's process.
func (l *Lineage) ProcessEnded(n *world.Node) { delete(l.replayed, n.Index()) }

// CheckHealed returns nil.
func (*Lineage) CheckHealed() error { return nil }

// MetadataVersion returns the highest metadata version of any running node.
func (l *Lineage) MetadataVersion() int64 {
	newest := int64(-1)
	for _, node := range slices.Sorted(maps.Keys(l.replayed)) {
		newest = max(newest, l.replayed[node].end-1)
	}
	return newest
}

// Coverage returns nil.
func (*Lineage) Coverage() map[string]int { return nil }
