package storage

import (
	"fmt"

	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/segment"
)

// No checksum covers the index of aborted transactions. If it were wrong, the cleaner would remove
// committed records for good. So before anything is removed, what the index says about each dirty
// batch is compared with the marker of its transaction.

func wrongIndexError(offset int64) error {
	return fmt.Errorf("the index of aborted transactions does not match the markers at offset %d (stop the node and delete the files *%s of the partition to rebuild it)", offset, segment.AbortedSuffix)
}

// verify compares the index with the next batch.
func (p *cleanerProducers) verify(b record.Batch) error {
	if !b.IsTransactional() || b.Count() == 0 || mutant.On("C17") { // C17: the index is trusted
		return nil
	}
	expected, isOpen := p.unverified[b.ProducerID()]
	aborted := p.isAborted(b)
	if kind, _, isMarker := record.ReadMarkerBatch(b); isMarker {
		aborted = kind == record.Abort
		delete(p.unverified, b.ProducerID())
	} else if !b.IsControl() {
		p.unverified[b.ProducerID()] = aborted
	}
	if isOpen && aborted != expected {
		return wrongIndexError(b.BaseOffset())
	}
	return nil
}

// verifyRest reads on to the markers of the transactions that are open at the end of the indexed records.
func (c *cleaning) verifyRest() error {
	p := &c.producers
	for _, s := range c.l.segments.Snapshot() {
		if s.End <= c.Dirty.To || len(p.unverified) == 0 {
			continue
		}
		err := c.readBatches(s, c.Dirty.To, func(b record.Batch) (more bool, err error) {
			if _, isOpen := p.unverified[b.ProducerID()]; isOpen {
				err = p.verify(b)
			}
			return len(p.unverified) > 0, err
		})
		if err != nil {
			return err
		}
	}
	if len(p.unverified) > 0 {
		return fmt.Errorf("a transaction that begins before offset %d has no marker", c.Dirty.To)
	}
	return nil
}
