package core

import (
	"maps"

	"github.com/cespare/xxhash/v2"
)

// maxBucketScan is the number of keys on the disk above which a bucket gets no filter.
const maxBucketScan = 200_000

// buckets has filters for one space. A bucket is the timed keys with the same time.
//
// Invariant: a filter contains all keys of its bucket.
type buckets struct {
	filters map[int64]*keyFilter // by time; nil for a bucket that was too large
	newest  int64                // the latest time in filters
	expired int64                // earlier buckets are not used again
	kept    int                  // filters after the last removal of expired ones
}

// GetInBucket is Get for a timed key whose time many keys share. It rarely reads the disk for an
// absent key, which is the usual case in joins. It must precede the first Insert with that time.
func (s *State) GetInBucket(key []byte) []byte {
	b, time := &s.queue(key[0]).buckets, TimeOfKey(key)
	filter, ok := b.filters[time]
	if !ok {
		filter = s.scanBucket(key[0], time, b.blocksFor(time))
		b.add(time, filter)
	}
	if filter != nil && !filter.mayContain(key) {
		return nil
	}
	if e := s.cache[string(key)]; e != nil {
		return e.value // not touched: its partners arrive soon after the write, or never
	}
	return s.Get(key)
}

func (s *State) scanBucket(space byte, time int64, firstBlocks int) *keyFilter {
	filter, n := &keyFilter{firstBlocks: firstBlocks}, 0
	s.check(s.disk.Scan(AppendTimedKey(nil, space, time, nil), AppendTimedKey(nil, space, time+1, nil),
		func(key, _ []byte) bool {
			filter.add(key)
			n++
			return n <= maxBucketScan
		}))
	if n > maxBucketScan {
		return nil
	}
	return filter
}

// blocksFor returns the size at which the filter of a bucket starts. A new bucket is expected to
// get a few more keys than the one before it, because each further layer of a filter adds errors.
func (b *buckets) blocksFor(time int64) int {
	keys := 0
	if before := b.filters[b.newest]; before != nil && time > b.newest {
		keys = before.keys
	}
	return 4 + (keys+keys/8)/keysPerBlock
}

func (b *buckets) add(time int64, filter *keyFilter) {
	if b.filters == nil {
		b.filters = map[int64]*keyFilter{}
	} else if len(b.filters) > b.kept+b.kept/4 {
		maps.DeleteFunc(b.filters, func(time int64, _ *keyFilter) bool { return time < b.expired })
		b.kept = len(b.filters)
	}
	b.filters[time], b.newest = filter, max(b.newest, time)
}

// keyFilter is a Bloom filter that grows by layers. A key sets eight bits of one block, and a block
// takes keysPerBlock keys on average. A full layer errs for about 1 in 800 absent keys.
type keyFilter struct {
	layers [][]filterBlock
	room   int // for keys in the last layer

	keys        int // that were added
	firstBlocks int // length of the first layer
}

type filterBlock [4]uint64

const keysPerBlock = 16

// filterBits returns the bits of a key, and the number that selects its block.
func filterBits(key []byte) (mask filterBlock, selector uint64) {
	h := xxhash.Sum64(key)
	for i := range mask {
		mask[i] = 1<<(h>>(10*i)&31) | 1<<(32+h>>(10*i+5)&31)
	}
	return mask, h >> 40
}

func blockOf(layer []filterBlock, selector uint64) *filterBlock {
	return &layer[selector*uint64(len(layer))>>24]
}

func (f *keyFilter) add(key []byte) {
	if f.room == 0 {
		blocks := f.firstBlocks << (2 * len(f.layers))
		f.layers, f.room = append(f.layers, make([]filterBlock, blocks)), keysPerBlock*blocks
	}
	mask, selector := filterBits(key)
	block := blockOf(f.layers[len(f.layers)-1], selector)
	for i := range mask {
		block[i] |= mask[i]
	}
	f.room--
	f.keys++
}

func (f *keyFilter) mayContain(key []byte) bool {
	mask, selector := filterBits(key)
	for _, layer := range f.layers {
		if b := blockOf(layer, selector); mask[0]&^b[0]|mask[1]&^b[1]|mask[2]&^b[2]|mask[3]&^b[3] == 0 {
			return true
		}
	}
	return false
}
