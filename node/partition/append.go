package partition

import (
	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/producers"
)

// Acknowledgements that a producer may request.
const (
	AcksAll  = int16(-1)
	AcksNone = int16(0)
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
	var original producers.DuplicateResult
	if !v.Coordinator {
		var err error
		original, err = p.local.log.Producers().Check(v.Batch)
		if err != nil {
			return AppendInfo{}, err
		}
	}
	if original.Duplicate {
		return AppendInfo{
			BaseOffset: original.BaseOffset,
			LastOffset: original.LastOffset,
			AppendTime: original.MaxTimestamp,
			Duplicate:  true,
		}, nil
	}
	if !v.Coordinator {
		if err := p.verifications.check(v.Batch, p.local.log.Producers()); err != nil {
			return AppendInfo{}, err
		}
	}
	if v.Batch.IsControl() {
		p.verifications.endAtMarker(v.Batch)
	}
	base, err := p.local.log.Append(now, v, p.local.state.LeaderEpoch, out)
	if err != nil {
		return AppendInfo{}, kerr.KafkaStorageError
	}
	p.local.observer.Wrote(v.Batch)
	return AppendInfo{BaseOffset: base, LastOffset: base + int64(v.Count) - 1, AppendTime: v.AppendTime}, nil
}

// CheckAppend returns why nothing can be appended now, as a *kerr.Error, or nil.
func (p *Partition) CheckAppend(acks int16) error {
	switch {
	case p.local.failure != nil:
		return kerr.KafkaStorageError
	case !p.Leads():
		return kerr.NotLeaderForPartition
	case acks == AcksAll && p.leader.isUnderMinISR():
		return kerr.NotEnoughReplicas
		// before the check for duplicates: it may know batches that are about to be truncated
	case p.local.log.CheckAppendable() != nil:
		return kerr.KafkaStorageError
	}
	return nil
}

// AwaitAcks calls w when the batch that ends at offset last is durable on this replica, or with
// acks=all committed. It may call w at once.
func (p *Partition) AwaitAcks(last int64, acks int16, w Waiter) { p.leader.awaitAcks(last, acks, w) }
