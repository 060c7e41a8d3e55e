package world

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"odradek/node/env"
	"odradek/node/record"
)

// Crash ends the process that uses the disk. The page cache survives; lazy writes survive in
// part.
func (d *Disk) Crash() {
	for _, id := range slices.Sorted(maps.Keys(d.files)) {
		d.files[id].node.dropLazyWrites(d.rng)
		d.files[id].node.writers = 0
	}
	d.files = map[env.FileID]*handle{}
}

// PowerCut keeps what is durable and a random part of the unsynced changes.
func (d *Disk) PowerCut() {
	d.Crash()
	for _, c := range keepSome(d.rng, d.tree.journal) {
		c.makeDurable()
	}
	d.tree.journal = nil
	seen := map[*inode]bool{}
	reset := func(_ string, n *inode) {
		if n.dir {
			n.entries, n.files = maps.Clone(n.durableEntries), fileList{}
		} else if !seen[n] {
			n.powerCut(d.rng)
		}
		seen[n] = true
	}
	reset("", d.tree.root)
	walk(d.tree.root, "", true, reset)
}

// tearWrite writes a random prefix of a pending write to the page cache, as a process does that
// dies during the system call.
func (d *Disk) tearWrite(op *env.Disk) {
	h := d.files[op.File]
	if h == nil || h.failed || h.readOnly || op.Kind != env.Write || d.full {
		return
	}
	if n := d.rng.IntN(len(op.Data) + 1); n > 0 {
		h.node.write(op.Off, op.Data[:n])
	}
}

// Empty removes the content of a directory. The change is durable.
func (d *Disk) Empty(dir string) {
	if n := d.tree.find(dir, false); n != nil {
		d.tree.clear(n)
		d.syncTree()
	}
}

// Flip inverts one stored bit of the files that of selects. bit numbers the bits of these files
// in the order of their paths, modulo their total size. Flip returns the path of the changed
// file, or "" if all are empty.
func (d *Disk) Flip(bit uint64, of func(path string) bool) string {
	where, n, at := d.locate(bit, of)
	if n != nil {
		n.flip(at)
	}
	return where
}

// isInBaseOffset reports whether Flip would change the base offset of a batch. of must select only segments.
func (d *Disk) isInBaseOffset(bit uint64, of func(path string) bool) bool {
	const offsetBytes = 8
	_, n, at := d.locate(bit, of)
	if n == nil {
		return false
	}
	position := int(at / 8)
	for b, err := range record.Batches(n.durable) {
		if err != nil || position < len(b) {
			break
		}
		position -= len(b)
	}
	return position < offsetBytes
}

// Garble inverts a bit of a text wherever the segments in a directory have it, and syncs them.
func (d *Disk) Garble(dir string, text []byte) {
	d.EachWritten(dir, func(name string, data []byte) {
		at := bytes.Index(data, text)
		if at >= 0 && strings.HasSuffix(name, ".log") {
			n := d.tree.find(dir+"/"+name, false)
			n.sync()
			n.flip(8 * uint64(at))
		}
	})
}

// locate returns the file that has a stored bit, its path, and the number of the bit in it.
func (d *Disk) locate(bit uint64, of func(path string) bool) (where string, found *inode, at uint64) {
	total := uint64(0)
	each := func(visit func(path string, n *inode, size uint64)) {
		walk(d.tree.root, "", true, func(path string, n *inode) {
			if of(path) {
				visit(path, n, 8*uint64(len(n.durable)))
			}
		})
	}
	each(func(_ string, _ *inode, size uint64) { total += size })
	if total == 0 {
		return "", nil, 0
	}
	bit %= total
	each(func(path string, n *inode, size uint64) {
		if found == nil && bit < size {
			where, found, at = path, n, bit
		}
		bit -= min(bit, size)
	})
	return where, found, at
}

// flip inverts a durable bit. The cached bit changes with it, unless an unsynced change covers
// it.
func (n *inode) flip(bit uint64) {
	n.diverge()
	i, mask := bit/8, byte(1)<<(bit%8)
	if i < uint64(len(n.cached)) && n.cached[i] == n.durable[i] {
		n.cached[i] ^= mask
	}
	n.durable[i] ^= mask
	n.rewrites++
}

// Durable returns the content of a file that certainly survives a power cut.
func (d *Disk) Durable(path string) ([]byte, bool) {
	n := d.tree.find(path, true)
	if n == nil || n.dir {
		return nil, false
	}
	return slices.Clone(n.durable), true
}

// Cached returns the content of a file as processes see it.
func (d *Disk) Cached(path string) ([]byte, bool) {
	n := d.tree.find(path, false)
	if n == nil || n.dir {
		return nil, false
	}
	return slices.Clone(n.cached), true
}

// MemoryBytes returns about how much memory of the simulator the contents of the files take.
func (d *Disk) MemoryBytes() (sum int64) {
	for _, path := range d.Paths() {
		n := d.tree.find(path, false)
		if n == nil {
			continue
		}
		sum += int64(cap(n.cached))
		if len(n.durable) > 0 && (len(n.cached) == 0 || &n.durable[0] != &n.cached[0]) {
			sum += int64(cap(n.durable))
		}
	}
	return sum
}

// Paths returns the paths of all files and directories as processes see them, sorted. A
// directory precedes its content.
func (d *Disk) Paths() []string {
	var all []string
	walk(d.tree.root, "", false, func(path string, _ *inode) { all = append(all, path) })
	return all
}

// Summary returns a text with the checksums of all files, in the cached and in the durable
// state.
func (d *Disk) Summary() string {
	var b strings.Builder
	known := map[*inode]string{}
	for _, durable := range []bool{false, true} {
		walk(d.tree.root, "", durable, func(path string, n *inode) {
			if known[n] == "" {
				known[n] = n.summary()
			}
			fmt.Fprintf(&b, "%v %s %s\n", durable, path, known[n])
		})
	}
	return b.String()
}

// summary returns the checksums of the cached and durable content and the number of unsynced
// changes.
func (n *inode) summary() string {
	cached := sha256.Sum256(n.cached)
	durable := cached
	if !bytes.Equal(n.cached, n.durable) {
		durable = sha256.Sum256(n.durable)
	}
	return fmt.Sprintf("%x %x %d", cached, durable, len(n.dirty))
}
