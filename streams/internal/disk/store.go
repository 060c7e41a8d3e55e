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

// view is a core.View.
type view struct {
	reader pebble.Reader
	prefix []byte
}

// store is a core.Store.
type store struct {
	view
	disk *Disk
}

// Store implements core.Disk.
func (d *Disk) Store(changelog core.Partition) core.Store {
	hash := sha256.Sum256([]byte(changelog.String()))
	return &store{view{d.db, hash[:prefixLength]}, d}
}

func (s *store) Snapshot(read func(core.View) error) error {
	snapshot := s.disk.db.NewSnapshot()
	err := read(&view{snapshot, s.prefix})
	return errors.Join(err, snapshot.Close())
}

func (s *view) key(tag byte, rest []byte) []byte {
	return append(append(append(make([]byte, 0, prefixLength+1+len(rest)), s.prefix...), tag), rest...)
}

func (s *view) Get(key []byte) ([]byte, error) { return get(s.reader, s.key(valueTag, key)) }

func (s *view) Scan(from, to []byte, visit func(key, value []byte) bool) error {
	bounds := &pebble.IterOptions{LowerBound: s.key(valueTag, from), UpperBound: s.key(valueTag, to)}
	if to == nil {
		bounds.UpperBound = s.key(endTag, nil)
	} else if bytes.Compare(from, to) >= 0 {
		return nil
	}
	it, err := s.reader.NewIter(bounds)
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

func (s *store) Apply(changes []core.Change, c core.Checkpoint) error {
	defer s.disk.unsynced.Store(true)
	batch := s.disk.db.NewBatchWithSize(batchBytes(changes))
	err := s.fill(batch, changes, c)
	if err == nil {
		err = batch.Commit(pebble.NoSync)
	}
	return errors.Join(err, batch.Close())
}

// batchBytes returns enough room for a batch with the changes and a checkpoint.
func batchBytes(changes []core.Change) int {
	size := 128
	for _, c := range changes {
		size += 1 + 2*binary.MaxVarintLen32 + prefixLength + 1 + len(c.Key) + len(c.Value)
	}
	return size
}

func (s *store) fill(batch *pebble.Batch, changes []core.Change, c core.Checkpoint) error {
	checkpoint, err := binary.Append(nil, binary.BigEndian, c)
	if err == nil {
		err = batch.Set(s.key(checkpointTag, nil), checkpoint, nil)
	}
	key := s.key(valueTag, nil)
	for i := 0; i < len(changes) && err == nil; i++ {
		key = append(key[:prefixLength+1], changes[i].Key...)
		if changes[i].Value == nil {
			err = batch.Delete(key, nil)
		} else {
			err = batch.Set(key, changes[i].Value, nil)
		}
	}
	return err
}

func (s *store) DeleteRange(from, to []byte) error {
	return s.disk.db.DeleteRange(s.key(valueTag, from), s.key(valueTag, to), pebble.NoSync)
}

func (s *store) Checkpoint() (c core.Checkpoint, err error) {
	value, err := get(s.reader, s.key(checkpointTag, nil))
	if value != nil {
		_, err = binary.Decode(value, binary.BigEndian, &c)
	}
	return c, err
}

func (s *store) Clear() error {
	return s.disk.db.DeleteRange(s.key(checkpointTag, nil), s.key(endTag, nil), pebble.NoSync)
}
