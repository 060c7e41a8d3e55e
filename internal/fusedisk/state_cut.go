package fusedisk

import (
	"maps"
	"math/rand/v2"
	"slices"
)

// Loss says what a power cut does to unsynced data, or to unsynced names.
type Loss int

// The kinds of loss.
const (
	LoseAll  Loss = iota
	LoseNone      // as if only the process had been killed
	LoseSome      // the seed decides; writes are torn and reordered
)

func (l Loss) String() string { return [...]string{"lost", "kept", "mixed"}[l] }

// Cut is a power cut. The zero value loses all that is not synced.
type Cut struct {
	Data, Names Loss
	Seed        uint64
}

// Mixture returns a Cut that keeps a part of the data and of the names.
func Mixture(seed uint64) Cut { return Cut{Data: LoseSome, Names: LoseSome, Seed: seed} }

// After returns the file system after a power cut. All in it is durable. The receiver does not change.
func (s *State) After(cut Cut) *State {
	entriesOf := s.survivingNames(cut)
	after := &State{inodes: map[Inode]*inode{}, lastInode: s.lastInode}
	var add func(id Inode, name Entry)
	add = func(id Inode, name Entry) {
		old := s.inodes[id]
		n := newInode(old.mode, old.modified)
		n.lastName, n.data = name, old.survivingData(cut.Data, rand.New(rand.NewPCG(cut.Seed, uint64(id))))
		n.durableData = n.data.clone()
		after.inodes[id] = n
		entries := entriesOf(id)
		for _, name := range slices.Sorted(maps.Keys(entries)) {
			child := entries[name]
			if after.inodes[child] == nil {
				add(child, Entry{id, name})
			}
			after.inodes[child].links++
			n.entries[name], n.durableEntries[name] = child, child
		}
	}
	add(Root, Entry{})
	return after
}

// survivingNames returns a function that returns the entries of a directory after the cut.
func (s *State) survivingNames(cut Cut) func(dir Inode) map[string]Inode {
	dirs := map[Inode]map[string]Inode{}
	entriesOf := func(dir Inode) map[string]Inode {
		if dirs[dir] == nil {
			dirs[dir] = maps.Clone(s.inodes[dir].durableEntries)
		}
		return dirs[dir]
	}
	random := rand.New(rand.NewPCG(cut.Seed, 0))
	oneIn := 2 + random.IntN(3)
	lost := map[Entry]bool{}
	for _, op := range s.pendingNames {
		isLost := cut.Names == LoseAll || (cut.Names == LoseSome && random.IntN(oneIn) == 0)
		if isLost || slices.ContainsFunc(op.entries(), func(e Entry) bool { return lost[e] }) {
			lost[op.From], lost[op.To] = true, true
		} else {
			op.changeEntries(entriesOf)
		}
	}
	return entriesOf
}

func (n *inode) survivingData(loss Loss, random *rand.Rand) content {
	data := n.durableData.clone()
	if loss == LoseAll || len(n.pending) == 0 {
		return data
	}
	const none, all, torn = 0, 1, 2
	choice := all
	if loss == LoseSome {
		choice = random.IntN(5)
	}
	switch choice {
	case none:
	case all:
		for _, op := range n.pending {
			data.apply(op)
		}
	case torn:
		data.applyPrefix(n.pending, random)
	default:
		data.applySectors(n.pending, random)
	}
	return data
}

// applyPrefix applies the first operations, and the beginning of the next write.
func (c *content) applyPrefix(ops []Op, random *rand.Rand) {
	whole := random.IntN(len(ops))
	for _, op := range ops[:whole] {
		c.apply(op)
	}
	if op := ops[whole]; len(op.Data) > 0 {
		end := op.Offset + random.Int64N(int64(len(op.Data)))
		if end < c.size { // a sector is overwritten as a whole
			end = max(op.Offset, end-end%sectorBytes)
		}
		c.write(op.Data[:end-op.Offset], op.Offset)
	}
}

// applySectors gives each sector, and the size, the value that it had after some of the operations.
func (c *content) applySectors(ops []Op, random *rand.Rand) {
	draw := func() int { return min(random.IntN(2*len(ops)+1), len(ops)) } // half of them are up to date
	counts := map[int64]int{}                                              // of applied operations, by sector
	sizeCount, size := draw(), c.size
	current := c.clone()
	for i, op := range ops {
		start, end := op.Offset, op.Offset+int64(len(op.Data))
		if op.Kind == Truncate {
			end = current.size
		}
		current.apply(op)
		if i < sizeCount {
			size = current.size
		}
		for sector := start / sectorBytes; sector*sectorBytes < end; sector++ {
			offset := sector * sectorBytes
			if c.pages[offset/pageBytes] == nil && current.pages[offset/pageBytes] == nil {
				continue
			}
			if _, drawn := counts[sector]; !drawn {
				counts[sector] = draw()
			}
			if i < counts[sector] {
				var buffer [sectorBytes]byte
				current.read(buffer[:], offset)
				c.write(buffer[:], offset)
			}
		}
	}
	c.truncate(size)
}
