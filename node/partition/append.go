package partition

import (
	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage"
)

// AppendInfo says where a batch is in the log.
type AppendInfo struct {
	BaseOffset, LastOffset int64
	AppendTime             int64 // log append time in ms, or -1; for a duplicate the largest timestamp, as in Kafka
	Duplicate              bool  // the batch was in the log already
}

// Append appends a validated batch to the log, unless it is a duplicate of one that the log has.
// Errors are *record.ProduceError or *kerr.Error.
func (p *Partition) Append(now env.Time, v *record.Validated, acks int16, out *env.Outbox) (AppendInfo, error) {
	if err := p.CheckAppend(acks); err != nil {
		return AppendInfo{}, err
	}
	var verdict storage.DuplicateResult
	if !v.Coordinator {
		var err error
		if verdict, err = p.log.Producers().Check(v.Batch); err != nil {
			return AppendInfo{}, err
		}
	}
	if verdict.Duplicate {
		return AppendInfo{BaseOffset: verdict.BaseOffset, LastOffset: verdict.LastOffset, AppendTime: verdict.MaxTimestamp, Duplicate: true}, nil
	}
	if !v.Coordinator {
		if err := p.checkTransaction(v.Batch); err != nil {
			return AppendInfo{}, err
		}
	}
	if v.Batch.IsControl() {
		p.endVerificationAt(v.Batch)
	}
	base, err := p.log.Append(now, v, p.state.LeaderEpoch, out)
	if err != nil {
		return AppendInfo{}, kerr.KafkaStorageError
	}
	return AppendInfo{BaseOffset: base, LastOffset: base + int64(v.Count) - 1, AppendTime: v.AppendTime}, nil
}

// CheckAppend returns why nothing can be appended now, as a *kerr.Error, or nil.
func (p *Partition) CheckAppend(acks int16) error {
	switch {
	case p.failure != nil:
		return kerr.KafkaStorageError
	case !p.Leads():
		return kerr.NotLeaderForPartition
	case acks == AcksAll && p.isUnderMinISR():
		return kerr.NotEnoughReplicas
	case p.log.CheckAppendable() != nil: // before the check for duplicates: it may know batches that are about to be truncated
		return kerr.KafkaStorageError
	}
	return nil
}

// isUnderMinISR reports whether the committed ISR is smaller than min.insync.replicas.
func (p *Partition) isUnderMinISR() bool {
	missing, c := p.state.MinISR-len(p.state.ISR), p.leading.pending
	// A32 (KAFKA-15583): a pending member counts.
	return missing > 0 && !(mutant.On("A32") && missing == 1 && c != nil && c.joining >= 0)
}

// minISRError returns the error for a producer with acks=all whose records are committed by fewer
// replicas than min.insync.replicas, or nil.
func (p *Partition) minISRError() error {
	if p.isUnderMinISR() {
		return kerr.NotEnoughReplicasAfterAppend
	}
	return nil
}
