package memory

import (
	"bytes"
	"maps"
	"slices"

	"odradek/streams/internal/core"
)

// Disk is a core.Disk.
type Disk map[core.Partition]*store

type store struct {
	values     map[string][]byte
	checkpoint core.Checkpoint
}

// Store implements core.Disk.
func (d Disk) Store(p core.Partition) core.Store {
	if d[p] == nil {
		d[p] = &store{values: map[string][]byte{}}
	}
	return d[p]
}

// Clone returns an independent copy.
func (d Disk) Clone() Disk {
	clone := Disk{}
	for p, s := range d {
		clone[p] = &store{maps.Clone(s.values), s.checkpoint}
	}
	return clone
}

func (s *store) Get(key []byte) ([]byte, error) { return bytes.Clone(s.values[string(key)]), nil }

func (s *store) Scan(from, to []byte, visit func(key, value []byte) bool) error {
	var keys []string
	for key := range s.values {
		if key >= string(from) && (to == nil || key < string(to)) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	for _, key := range keys {
		if !visit([]byte(key), s.values[key]) {
			break
		}
	}
	return nil
}

func (s *store) Snapshot(read func(core.View) error) error { return read(s) }

func (s *store) Apply(changes []core.Change, c core.Checkpoint) error {
	for _, r := range changes {
		if r.Value == nil {
			delete(s.values, r.Key)
		} else {
			s.values[r.Key] = bytes.Clone(r.Value)
		}
	}
	s.checkpoint = c
	return nil
}

func (s *store) DeleteRange(from, to []byte) error {
	maps.DeleteFunc(s.values, func(key string, _ []byte) bool { return key >= string(from) && key < string(to) })
	return nil
}

func (s *store) Checkpoint() (core.Checkpoint, error) { return s.checkpoint, nil }

func (s *store) Clear() error {
	*s = store{values: map[string][]byte{}}
	return nil
}
