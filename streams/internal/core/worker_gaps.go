package core

import "time"

// gapTimeout is how long a partition with unread offsets may return nothing before it is examined.
const gapTimeout = 500 * time.Millisecond

// skipGaps returns batches for partitions whose last offsets have no records, because compaction has
// removed them. A consumer is not notified of such offsets.
func (w *Worker) skipGaps() (batches []Batch, err error) {
	for _, p := range w.incomplete() {
		c := w.consumers[p]
		if w.since(c.lastBatch) < min(gapTimeout, w.IdleTimeout) {
			continue
		}
		c.lastBatch = w.Host.Now()
		next, err := w.Client.NextOffset(p, c.next)
		if err != nil {
			return nil, err
		}
		if next > c.next {
			batches = append(batches, Batch{From: p, Next: next, End: next})
		}
	}
	return batches, nil
}

// incomplete returns the partitions that are being fetched, and are known to have further offsets.
func (w *Worker) incomplete() (partitions []Partition) {
	for _, t := range w.tasks {
		for _, in := range t.inputs {
			if t.phase == Running && in.paused {
				w.consumers[in.partition].lastBatch = w.Host.Now()
			} else if t.phase == Running && in.fetched < in.end {
				partitions = append(partitions, in.partition)
			}
		}
		for _, s := range t.states {
			if t.phase == Restoring && s.checkpoint.Position < s.end {
				partitions = append(partitions, s.changelog)
			}
		}
	}
	return partitions
}
