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
	limits     Limits // of the changelog
	disk       Store
	checkpoint Checkpoint
	end        int64 // of the changelog, while it is consumed

	cache    map[string]*entry
	dirty    []*entry
	size     int  // of the cache, in bytes
	complete bool // the cache has all keys
	queues   []*expiryQueue

	changes []Change   // of the running commit
	dropped []keyRange // of the running commit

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
	e.value = append(e.value[:0], value...)
	if len(value) == 0 {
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

// takeChanges returns the keys that have changed, in order. The state must not be used until they
// are applied.
func (s *State) takeChanges() []Change {
	slices.SortFunc(s.dirty, func(a, b *entry) int { return strings.Compare(a.key, b.key) })
	changes := make([]Change, 0, len(s.dirty))
	for _, e := range s.dirty {
		if e.value != nil || e.stored {
			changes = append(changes, Change{e.key, e.value})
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

// apply writes committed changes to the disk. position is the offset of the changelog after them.
func (s *State) apply(changes []Change, position int64) error {
	w := s.task.worker
	s.checkpoint = Checkpoint{w.Plan.TopicIDs[s.changelog.Topic], position, w.Host.Now().UnixMilli()}
	return s.diskError(s.disk.Apply(changes, s.checkpoint))
}

// evictOlder removes the entries that were last used in the first percent of the time that the cache
// covers. None may be dirty.
func (s *State) evictOlder(percent int) {
	s.evictedTo, s.complete = s.evictedTo+(int64(percent)*(s.uses-s.evictedTo)+99)/100, false
	for _, q := range s.queues {
		q.unload()
	}
	for key, e := range s.cache {
		e.queued = false
		if e.used <= s.evictedTo || e.value == nil {
			delete(s.cache, key)
			s.size -= entryOverhead + len(key) + len(e.value)
		}
	}
}

// forget empties the memory. No entry may be dirty.
func (s *State) forget() {
	s.cache, s.size, s.complete, s.queues = map[string]*entry{}, 0, false, nil
}

func (s *State) clearDisk() error {
	s.checkpoint = Checkpoint{}
	return s.diskError(s.disk.Clear())
}
