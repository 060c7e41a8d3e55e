package segment

import (
	"cmp"
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/record"
)

// scanWindow is how many bytes of a segment are read at a time. Scans of headers begin with
// firstWindow, because an index leads close to the header that is searched, and double it each time.
const (
	scanWindow  = 256 << 10
	firstWindow = 8 << 10
)

// CorruptError is returned for bytes of a segment that are not a valid batch.
type CorruptError struct {
	Segment  int64
	Position int64
	Err      error
}

func (e *CorruptError) Error() string {
	return fmt.Sprintf("segment %d at byte %d: %v", e.Segment, e.Position, e.Err)
}
func (e *CorruptError) Unwrap() error { return e.Err }

// ScanBytes returns how many bytes a scan reads at a time.
func ScanBytes(t *env.Task) int64 { return cmp.Or(t.Out().Knobs.ScanBytes, scanWindow) }

// EachHeader calls visit with the header of each batch between two positions, until it returns
// false. Only the header's bytes of the Batch are valid. It skips damaged ranges.
func (s *Segment) EachHeader(t *env.Task, at, to int64, visit func(b record.Batch, at int64) bool) error {
	var window []byte
	first, readSize := at, min(firstWindow, ScanBytes(t)) // position of the window, size of the next one
	for {
		at = s.skipDamage(at)
		if at >= to {
			return nil
		}
		if have := first + int64(len(window)) - at; have < record.HeaderSize {
			data, err := s.Read(t, at, min(readSize, to-at))
			if err != nil {
				return err
			}
			window, first, readSize = data, at, min(2*readSize, ScanBytes(t))
		}
		head := record.Batch(window[at-first:])
		if len(head) < record.HeaderSize {
			return s.CorruptAt(at, record.ErrTruncated)
		}
		size, err := record.PeekSize(head)
		if err != nil {
			return s.CorruptAt(at, err)
		}
		if !visit(head[:record.HeaderSize], at) {
			return nil
		}
		at += int64(size)
	}
}

// EachBatch calls visit with each whole batch between two positions, until it returns false. It
// stops without an error at bytes that cannot be a whole batch, and returns the position where it
// stopped. It skips damaged ranges. A batch is valid only until visit returns.
func (s *Segment) EachBatch(
	t *env.Task, at, to int64, visit func(b record.Batch, at int64) (bool, error),
) (int64, error) {
	var buffer, window []byte // window is the part of buffer from at on
	for at < to {
		if next := s.skipDamage(at); next != at {
			at, window = next, nil
			continue
		}
		size := int64(record.HeaderSize)
		if len(window) >= record.Overhead {
			n, err := record.PeekSize(window)
			if err != nil {
				return at, nil
			}
			size = int64(n)
		}
		if size > to-at {
			return at, nil
		}
		if int64(len(window)) >= size {
			more, err := visit(record.Batch(window[:size:size]), at)
			if err != nil || !more {
				return at, err
			}
			at, window = at+size, window[size:]
			continue
		}
		data, err := s.readInto(t, buffer, at, min(max(ScanBytes(t), size), to-at))
		if err != nil || int64(len(data)) < size {
			return at, err
		}
		buffer, window = data, data
	}
	return at, nil
}

// IsCorrupt reports whether an error means that records are damaged, not that the disk failed.
func IsCorrupt(err error) bool {
	var c *CorruptError
	return errors.As(err, &c)
}

// CorruptAt returns a CorruptError for the bytes at a position.
func (s *Segment) CorruptAt(position int64, cause error) error {
	return &CorruptError{s.Base, position, cause}
}

// ErrBatchOffsets is the cause of an error about the fields of a batch that no checksum covers.
var ErrBatchOffsets = errors.New("a batch has wrong offsets or a wrong leader epoch")
