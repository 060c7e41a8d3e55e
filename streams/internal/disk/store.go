package disk

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"odradek/streams/internal/core"
)

// The byte after the prefix of a store.
const (
	checkpointTag byte = iota
	valueTag
	endTag
)

const prefixLength = 8

// store is a core.Store.
type store struct {
	disk   *Disk
	prefix []byte
}

// Store implements core.Disk.
func (d *Disk) Store(changelog core.Partition) core.Store {
	hash := sha256.Sum256([]byte(changelog.String()))
	return &store{d, hash[:prefixLength]}
}

func (s *store) key(tag byte, rest []byte) []byte {
	return append(append(append(make([]byte, 0, prefixLength+1+len(rest)), s.prefix...), tag), rest...)
}

func (s *store) Get(key []byte) ([]byte, error) { return s.disk.get(s.key(valueTag, key)) }

func (s *store) Scan(from, to []byte, visit func(key, value []byte) bool) error {
	bounds := &pebble.IterOptions{LowerBound: s.key(valueTag, from), UpperBound: s.key(valueTag, to)}
	if to == nil {
		bounds.UpperBound = s.key(endTag, nil)
	} else if bytes.Compare(from, to) >= 0 {
		return nil
	}
	it, err := s.disk.db.NewIter(bounds)
	if err != nil {
		return err
	}
	for ok := it.First(); ok; ok = it.Next() {
		if value, err := it.ValueAndErr(); err != nil || !visit(it.Key()[prefixLength+1:], value) {
			return errors.Join(err, it.Close())
		}
	}
	return it.Close()
}

func (s *store) Apply(records []core.Record, c core.Checkpoint) error {
	batch := s.disk.db.NewBatch()
	err := s.fill(batch, records, c)
	if err == nil {
		err = batch.Commit(pebble.NoSync)
	}
	s.disk.unsynced.Store(true)
	return errors.Join(err, batch.Close())
}

func (s *store) fill(batch *pebble.Batch, records []core.Record, c core.Checkpoint) error {
	checkpoint, err := binary.Append(nil, binary.BigEndian, c)
	if err == nil {
		err = batch.Set(s.key(checkpointTag, nil), checkpoint, nil)
	}
	key := s.key(valueTag, nil)
	for i := 0; i < len(records) && err == nil; i++ {
		if key = append(key[:prefixLength+1], records[i].Key...); records[i].Value == nil {
			err = batch.Delete(key, nil)
		} else {
			err = batch.Set(key, records[i].Value, nil)
		}
	}
	return err
}

func (s *store) DeleteRange(from, to []byte) error {
	return s.disk.db.DeleteRange(s.key(valueTag, from), s.key(valueTag, to), pebble.NoSync)
}

func (s *store) Checkpoint() (c core.Checkpoint, err error) {
	value, err := s.disk.get(s.key(checkpointTag, nil))
	if value != nil {
		_, err = binary.Decode(value, binary.BigEndian, &c)
	}
	return c, err
}

func (s *store) Clear() error {
	return s.disk.db.DeleteRange(s.key(checkpointTag, nil), s.key(endTag, nil), pebble.NoSync)
}
