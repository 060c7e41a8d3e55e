package core

import (
	"bytes"
	"container/heap"
	"encoding/binary"
)

// TimedKeyPrefix is the length of the space and the time in a timed key.
const TimedKeyPrefix = 9

// expiryPage is the number of keys that an expiryQueue reads from the disk at once.
const expiryPage = 256

// AppendTimedKey appends a key that sorts by its space, then by a time that is not negative, then
// by the rest. Spaces are small numbers that divide a store.
func AppendTimedKey(dst []byte, space byte, time int64, rest []byte) []byte {
	return append(binary.BigEndian.AppendUint64(append(dst, space), uint64(time)), rest...)
}

// TimeOfKey returns the time in a timed key.
func TimeOfKey(key []byte) int64 { return int64(binary.BigEndian.Uint64(key[1:])) }

// expiryQueue finds the first key of a space without a scan for each record.
//
// Invariant: each key of the space is in the heap, or on the disk and not before unread.
type expiryQueue struct {
	entries []*entry // a heap; some may be deleted
	unread  string
	buckets buckets
	dropper dropper
}

func (q *expiryQueue) Len() int           { return len(q.entries) }
func (q *expiryQueue) Less(i, j int) bool { return q.entries[i].key < q.entries[j].key }
func (q *expiryQueue) Swap(i, j int)      { q.entries[i], q.entries[j] = q.entries[j], q.entries[i] }
func (q *expiryQueue) Push(e any)         { q.entries = append(q.entries, e.(*entry)) }

func (q *expiryQueue) Pop() any {
	last := len(q.entries) - 1
	e := q.entries[last]
	q.entries[last], q.entries, e.queued = nil, q.entries[:last], false
	return e
}

func (q *expiryQueue) add(e *entry) {
	if !e.queued {
		e.queued = true
		heap.Push(q, e)
	}
}

// lowerBound returns a key that no key of the space is before.
func (q *expiryQueue) lowerBound() string {
	if len(q.entries) == 0 {
		return q.unread
	}
	return min(q.unread, q.entries[0].key)
}

// unload empties the heap. Its keys must be on the disk.
func (q *expiryQueue) unload() { q.entries, q.unread = nil, q.lowerBound() }

func (s *State) queue(space byte) *expiryQueue {
	for len(s.queues) <= int(space) {
		s.queues = append(s.queues, &expiryQueue{unread: string([]byte{byte(len(s.queues))})})
	}
	return s.queues[space]
}

// Insert adds a timed key that does not exist. TakeExpired finds only keys that were added so.
func (s *State) Insert(key, value []byte) { s.queue(key[0]).add(s.insert(key, value)) }

// InsertOrPut is Insert for a key that may exist.
func (s *State) InsertOrPut(key, value []byte) {
	if s.Get(key) == nil {
		s.Insert(key, value)
	} else {
		s.Put(key, value)
	}
}

func (s *State) insert(key, value []byte) *entry {
	e := s.entryToWrite(key, false)
	s.set(e, value)
	if filter := s.queue(key[0]).buckets.filters[TimeOfKey(key)]; filter != nil {
		filter.add(key)
	}
	return e
}

// FirstTime returns the time of the first key that was added to a space with Insert, or Never.
func (s *State) FirstTime(space byte) int64 {
	q := s.queue(space)
	for {
		switch {
		case len(q.entries) > 0 && q.entries[0].key < q.unread:
			if e := q.entries[0]; e.value != nil {
				return TimeOfKey([]byte(e.key[:TimedKeyPrefix]))
			}
			s.removeIfUnused(heap.Pop(q).(*entry))
		case q.unread[0] == space:
			s.loadPage(q, space)
		default:
			return Never
		}
	}
}

// TakeExpired deletes and returns the first key of a space if its time is before the limit.
// Otherwise it returns nil. Buckets before the limit must not be used again.
func (s *State) TakeExpired(space byte, limit int64) (key, value []byte) {
	q := s.queue(space)
	q.buckets.expired = limit
	if s.FirstTime(space) >= limit {
		return nil, nil
	}
	e := heap.Pop(q).(*entry)
	value = e.value
	s.set(e, nil)
	return s.task.Keep(append(s.task.Buffer(), e.key...)), value
}

func (s *State) loadPage(q *expiryQueue, space byte) {
	from, to, n := []byte(q.unread), []byte{space + 1}, 0
	q.unread = string(to)
	s.check(s.disk.Scan(from, to, func(key, value []byte) bool {
		n++
		if n > expiryPage {
			q.unread = string(key)
			return false
		}
		e := s.cache[string(key)]
		if e == nil {
			e = s.addEntry(key, bytes.Clone(value), true)
		}
		q.add(e)
		return true
	}))
}
