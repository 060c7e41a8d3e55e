package recovery

import (
	"fmt"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/segment"
)

// batchWriter writes batches to their positions in segments. It joins consecutive ones into one write: a start may
// find a million small batches, and a write costs ten times as much as the check of such a batch. The caller must not
// read, truncate or sync what it has written before it calls flush.
type batchWriter struct {
	segment  *segment.Segment
	position int64  // of pending
	pending  []byte // copies of the batches that are not written yet
}

// write writes a batch now, or with later ones.
func (w *batchWriter) write(t *env.Task, s *segment.Segment, position int64, b record.Batch) error {
	size := int64(len(w.pending))
	if s != w.segment || position != w.position+size || size+int64(len(b)) > segment.ScanBytes(t) {
		if err := w.flush(t); err != nil {
			return err
		}
		w.segment, w.position = s, position
	}
	w.pending = append(w.pending, b...)
	return nil
}

// flush writes the pending batches.
func (w *batchWriter) flush(t *env.Task) error {
	if len(w.pending) == 0 {
		return nil
	}
	s := w.segment
	if err := s.Open(t); err != nil {
		return err
	}
	if done := t.Do(env.Disk{Kind: env.Write, File: s.File, Off: w.position, Data: w.pending}); done.Err != nil {
		return fmt.Errorf("write segment %d: %w", s.Base, done.Err)
	}
	w.position += int64(len(w.pending))
	w.pending = w.pending[:0]
	return nil
}
