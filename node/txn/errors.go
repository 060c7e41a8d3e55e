package txn

import "github.com/twmb/franz-go/pkg/kerr"

// First versions of the responses whose clients know PRODUCER_FENCED.
const (
	producerFencedInInit          = 4
	producerFencedInAddPartitions = 2
	producerFencedInAddOffsets    = 2
	producerFencedInEnd           = 2
)

// errorCode returns the error code for a response to a client. Clients of versions before fenced get
// INVALID_PRODUCER_EPOCH instead of PRODUCER_FENCED.
func (c *Coordinator) errorCode(id string, err *kerr.Error, version, fenced int16) int16 {
	c.confirm(id, err)
	switch {
	case err == nil:
		return 0
	case err == kerr.ProducerFenced && version < fenced:
		return kerr.InvalidProducerEpoch.Code
	}
	return err.Code
}

// confirm writes the unchanged state of a transactional id before an error that ends its producer, so that
// the response waits until the record is committed. A coordinator that was replaced, and does not know it
// yet, may have an old state: it cannot commit the record, and the client looks for the new coordinator.
func (c *Coordinator) confirm(id string, err *kerr.Error) {
	// kerr does not call ConcurrentTransactions retriable.
	if err == nil || err.Retriable || err == kerr.ConcurrentTransactions || id == "" {
		return
	}
	if !c.canStore(id, nil) {
		return
	}
	r := tombstone(id) // it does not exist
	if t := c.transactions[id]; t != nil {
		r = t.record(c.config.RecordVersion)
	}
	c.records = append(c.records, r)
}
