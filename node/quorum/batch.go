package quorum

import (
	"fmt"
	"math"

	"odradek/node/record"
)

// maxBatchBytes limits the batch of one entry.
const maxBatchBytes = 32 << 20

// position is the offset and the leader epoch that a batch will have in the log.
type position struct {
	offset int64
	epoch  int32
}

// dataBatch returns the batch for a proposal.
func dataBatch(at position, timestamp int64, records [][]byte) (record.Batch, error) {
	all := make([]record.Record, len(records))
	for i, r := range records {
		all[i] = record.Record{Timestamp: timestamp, Value: r}
	}
	return newBatch(at, false, all)
}

// newBatch returns a batch of data records or control records, or ErrTooLarge.
func newBatch(at position, control bool, records []record.Record) (record.Batch, error) {
	b := record.NewBuilder(nil)
	b.BaseOffset, b.LeaderEpoch, b.Control = at.offset, at.epoch, control
	for _, r := range records {
		b.Append(r)
	}
	batch, err := b.Build()
	if err == nil && len(batch) > maxBatchBytes {
		err = fmt.Errorf("%w: %d bytes", ErrTooLarge, len(batch))
	}
	return batch, err
}

// controlBatch returns a batch of control records, which are always small enough.
func controlBatch(at position, records ...record.Record) record.Batch {
	b, err := newBatch(at, true, records)
	if err != nil {
		panic("quorum: " + err.Error())
	}
	return b
}

// leaderChangeBatch returns the batch for the empty entry that each new raft leader appends first.
// In the leader's own raft log the entry stays empty; fillEmptyEntries adds the batch before it is
// sent.
func leaderChangeBatch(at position, timestamp int64, leader Voter, voters []Voter) record.Batch {
	return controlBatch(at, controlRecord(leaderChange, timestamp, encodeLeaderChange(leader, voters)))
}

// recordValues returns the values of the records of a data batch.
func recordValues(b record.Batch) (all [][]byte, err error) {
	for r, err := range record.ReadOwn(b, nil) {
		if err != nil {
			return nil, err
		}
		all = append(all, r.Value)
	}
	return all, nil
}

// votersIn returns the voters that a batch sets, or nil if it has no KRaftVoters record.
func votersIn(b record.Batch) (voters []Voter, err error) {
	if !b.IsControl() {
		return nil, nil
	}
	for r, err := range record.ReadOwn(b, nil) {
		if err != nil {
			return nil, err
		}
		kind, err := record.ParseControl(r.Key)
		if err != nil {
			return nil, err
		}
		if kind == kraftVoters {
			return decodeVoters(r.Value)
		}
	}
	return nil, nil
}

// checkBatch returns an error if b is damaged or does not belong to an entry of this term.
func checkBatch(b record.Batch, term uint64) error {
	if err := record.Check(b); err != nil {
		return err
	}
	switch {
	case uint64(b.PartitionLeaderEpoch()) != term || term > math.MaxInt32:
		return fmt.Errorf("batch of epoch %d in an entry of term %d", b.PartitionLeaderEpoch(), term)
	case b.LastOffsetDelta()+1 != b.Count() || len(b) > maxBatchBytes:
		return fmt.Errorf("batch of %d records, last offset delta %d, %d bytes", b.Count(), b.LastOffsetDelta(), len(b))
	}
	_, err := recordValues(b)
	return err
}
