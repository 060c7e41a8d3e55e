package core

import (
	"maps"
	"math/bits"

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
		filter = s.scanBucket(key[0], time, b.wordsFor(time))
		b.add(time, filter)
	}
	if filter != nil && !filter.mayContain(key) {
		return nil
	}
	return s.Get(key)
}

func (s *State) scanBucket(space byte, time int64, firstWords int) *keyFilter {
	filter, n := &keyFilter{firstWords: firstWords}, 0
	s.check(s.disk.Scan(AppendTimedKey(nil, space, time, nil), AppendTimedKey(nil, space, time+1, nil), func(key, _ []byte) bool {
		filter.add(key)
		n++
		return n <= maxBucketScan
	}))
	if n > maxBucketScan {
		return nil
	}
	return filter
}

// wordsFor returns the size at which the filter of a bucket starts. A new bucket is expected to
// get as many keys as the one before it, because each further layer of a filter adds errors.
func (b *buckets) wordsFor(time int64) int {
	keys := 0
	if before := b.filters[b.newest]; before != nil && time > b.newest {
		keys = before.keys
	}
	return max(16, 1<<bits.Len(uint(keys/4)))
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

// keyFilter is a Bloom filter that grows by layers. A key sets four bits of one word, and a word
// takes four keys on average. A full layer errs for about 1 in 200 absent keys.
type keyFilter struct {
	layers [][]uint64 // their lengths are powers of two
	room   int        // for keys in the last layer

	keys       int // that were added
	firstWords int // length of the first layer
}

func filterBits(key []byte) (word int, mask uint64) {
	h := xxhash.Sum64(key)
	return int(h >> 33), 1<<(h&63) | 1<<(h>>6&63) | 1<<(h>>12&63) | 1<<(h>>18&63)
}

func (f *keyFilter) add(key []byte) {
	if f.room == 0 {
		words := f.firstWords << (2 * len(f.layers))
		f.layers, f.room = append(f.layers, make([]uint64, words)), 4*words
	}
	word, mask := filterBits(key)
	last := f.layers[len(f.layers)-1]
	last[word&(len(last)-1)] |= mask
	f.room--
	f.keys++
}

func (f *keyFilter) mayContain(key []byte) bool {
	word, mask := filterBits(key)
	for _, layer := range f.layers {
		if layer[word&(len(layer)-1)]&mask == mask {
			return true
		}
	}
	return false
}
