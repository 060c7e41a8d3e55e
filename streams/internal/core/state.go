package core

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
)

// entryOverhead is the memory of a cache entry without its key and value, in bytes.
const entryOverhead = 100

// State is a store as its task sees it: the disk, and the changes since the last commit. Errors of
// the disk stop the task, so operators need not handle them.
//
// Invariant: an entry that is not dirty equals the disk, unless its bucket was dropped; dirty
// entries are never evicted.
type State struct {
	task       *Task
	changelog  Partition
	disk       Store
	checkpoint Checkpoint
	end        int64 // of the changelog, while it is consumed

	cache    map[string]*entry
	dirty    []*entry
	size     int  // of the cache, in bytes
	complete bool // the cache has all keys
	queues   []*expiryQueue

	uses      int64 // counts reads and writes
	evictedTo int64 // no entry was last used at or before this count
}

type entry struct {
	key    string
	value  []byte // nil if it is deleted
	used   int64  // State.uses at the last read or write
	dirty  bool
	stored bool // the disk may have the key
	queued bool // an expiryQueue has the entry
}

// Get returns the value of a key, or nil. It is valid until the key is changed.
func (s *State) Get(key []byte) []byte {
	if e := s.cache[string(key)]; e != nil {
		s.touch(e)
		return e.value
	}
	if s.complete {
		return nil
	}
	value, err := s.disk.Get(key)
	s.check(err)
	if value != nil {
		s.addEntry(key, value, true)
	}
	return value
}

// Put sets a key to a copy of the value. An empty value deletes the key.
func (s *State) Put(key, value []byte) { s.set(s.entryToWrite(key, !s.complete), value) }

func (s *State) entryToWrite(key []byte, stored bool) *entry {
	if e := s.cache[string(key)]; e != nil {
		return e
	}
	return s.addEntry(key, nil, stored)
}

func (s *State) addEntry(key, value []byte, stored bool) *entry {
	e := &entry{key: string(key), value: value, stored: stored}
	s.cache[e.key] = e
	s.touch(e)
	s.size += entryOverhead + len(key) + len(value)
	return e
}

func (s *State) touch(e *entry) {
	s.uses++
	e.used = s.uses
}

func (s *State) set(e *entry, value []byte) {
	s.touch(e)
	s.size += len(value) - len(e.value)
	if e.value = append(e.value[:0], value...); len(value) == 0 {
		e.value = nil
	}
	if !e.dirty {
		e.dirty, s.dirty = true, append(s.dirty, e)
	}
}

// Keys returns the keys in [from, to) in order. A nil to is no limit. Some may be deleted.
func (s *State) Keys(from, to []byte) (keys [][]byte) {
	s.check(s.disk.Scan(from, to, func(key, _ []byte) bool {
		keys = append(keys, bytes.Clone(key))
		return true
	}))
	for _, e := range s.dirty {
		if e.key >= string(from) && (to == nil || e.key < string(to)) {
			keys = append(keys, []byte(e.key))
		}
	}
	slices.SortFunc(keys, bytes.Compare)
	return slices.CompactFunc(keys, bytes.Equal)
}

func (s *State) check(err error) {
	if err != nil {
		s.task.stop(s.diskError(err))
	}
}

func (s *State) diskError(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("local copy of %v: %w", s.changelog, err)
}

// sortChanges orders the result of the next takeChanges by key.
func (s *State) sortChanges() {
	slices.SortFunc(s.dirty, func(a, b *entry) int { return strings.Compare(a.key, b.key) })
}

// takeChanges returns a changelog record for each key that has changed. The state must not be used
// until they are applied.
func (s *State) takeChanges(now int64) []Record {
	changes := make([]Record, 0, len(s.dirty))
	for _, e := range s.dirty {
		if e.value != nil || e.stored {
			changes = append(changes, Record{Key: s.task.Keep(append(s.task.Buffer(), e.key...)), Value: e.value, Time: now})
		}
		e.dirty, e.stored = false, e.value != nil
		s.removeIfUnused(e)
	}
	clear(s.dirty)
	s.dirty = s.dirty[:0]
	return changes
}

func (s *State) removeIfUnused(e *entry) {
	if e.value == nil && !e.dirty && !e.queued {
		delete(s.cache, e.key)
		s.size -= entryOverhead + len(e.key)
	}
}

// apply writes committed changelog records to the disk. position is the offset after them.
func (s *State) apply(records []Record, position int64) error {
	w := s.task.worker
	s.checkpoint = Checkpoint{w.Plan.TopicIDs[s.changelog.Topic], position, w.Host.Now().UnixMilli()}
	return s.diskError(s.disk.Apply(records, s.checkpoint))
}

// evictOlderHalf removes the entries that were not used in the second half of the time that the
// cache covers. None may be dirty.
func (s *State) evictOlderHalf() {
	s.evictedTo, s.complete = (s.evictedTo+s.uses+1)/2, false
	for _, q := range s.queues {
		q.unload()
	}
	kept := make(map[string]*entry, len(s.cache)/2) // a map does not shrink
	for key, e := range s.cache {
		if e.used > s.evictedTo && e.value != nil {
			kept[key], e.queued = e, false
		} else {
			s.size -= entryOverhead + len(key) + len(e.value)
		}
	}
	s.cache = kept
}

// forget empties the memory. No entry may be dirty.
func (s *State) forget() {
	s.cache, s.size, s.complete, s.queues = map[string]*entry{}, 0, false, nil
}

func (s *State) clearDisk() error {
	s.checkpoint = Checkpoint{}
	return s.diskError(s.disk.Clear())
}
