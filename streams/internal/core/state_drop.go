package core

import (
	"bytes"
	"cmp"
)

// dropFactor is the most keys of dropped buckets that a commit deletes for each key that it adds.
const dropFactor = 2

// dropper deletes the buckets of a space whose values are not needed when they expire. That is
// cheaper than TakeExpired: their keys pass neither the cache nor a heap.
//
//	deleted | next ... on the disk | committedLimit ... perhaps not on the disk | expired ... in use
type dropper struct {
	added          int    // keys since the last commit
	next           []byte // the first key that may be left; nil: the start of the space
	committedLimit int64  // buckets.expired at the last commit
}

// keyRange is the keys in [from, to).
type keyRange struct{ from, to []byte }

// InsertInBucket adds a timed key that does not exist, to a space that uses DropBuckets.
func (s *State) InsertInBucket(key, value []byte) {
	s.insert(key, value)
	s.queue(key[0]).dropper.added++
}

// DropBuckets notes that the buckets of a space before a time are not used again. Later commits
// delete their keys.
func (s *State) DropBuckets(space byte, limit int64) { s.queue(space).buckets.expired = limit }

// takeDropped calls visit for the keys that this commit deletes, and returns their ranges. The
// argument of visit is valid during the call.
func (s *State) takeDropped(visit func(key []byte) error) (ranges []keyRange, err error) {
	for space, q := range s.queues {
		d := &q.dropper
		if d.added == 0 {
			continue
		}
		if d.next == nil {
			d.next = []byte{byte(space)}
		}
		r, found := keyRange{d.next, AppendTimedKey(nil, byte(space), d.committedLimit, nil)}, 0
		scanErr := s.disk.Scan(r.from, r.to, func(key, _ []byte) bool {
			if found == dropFactor*d.added {
				r.to = bytes.Clone(key)
				return false
			}
			found++
			err = visit(key)
			return err == nil
		})
		if err = cmp.Or(err, s.diskError(scanErr)); err != nil {
			return nil, err
		}
		*d = (dropper{next: r.to, committedLimit: q.buckets.expired})
		if found > 0 {
			ranges = append(ranges, r)
		}
	}
	return ranges, nil
}

// deleteDropped deletes keys from the disk after their deletion was committed. If a crash prevents
// that, takeDropped finds them again.
func (s *State) deleteDropped(ranges []keyRange) error {
	for _, r := range ranges {
		if err := s.disk.DeleteRange(r.from, r.to); err != nil {
			return s.diskError(err)
		}
	}
	return nil
}
