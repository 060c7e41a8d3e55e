package partition

import (
	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/record"
)

// NeedsVerification reports whether a transactional batch of a producer has to wait for AwaitVerification.
func (p *Partition) NeedsVerification(x Producer) bool {
	return p.verifications.find(x.ID) != nil || !p.local.log.Producers().HasOpenTransaction(x.ID, x.Epoch)
}

// IsVerifying reports whether batches wait for a verification.
func (p *Partition) IsVerifying() bool { return len(p.verifications.running) > 0 }

// AwaitVerification calls w when batches of the producer may be appended, or with the error why not. If it
// returns a Verification, the caller has to ask the coordinator, and then to call EndVerification.
// fromStart says that the client uses transaction.version 2.
func (p *Partition) AwaitVerification(x Producer, fromStart bool, w Waiter) *Verification {
	if p.local.log.Producers().IsFenced(x.ID, x.Epoch) {
		w.Done(kerr.InvalidProducerEpoch)
		return nil
	}
	return p.verifications.await(x, fromStart, w)
}

// EndVerification ends a verification with the coordinator's answer. It does nothing if the verification
// has ended before.
func (p *Partition) EndVerification(v *Verification, err error) { p.verifications.end(v, err) }

// Marker ends the transaction of a producer on a partition (KIP-98).
type Marker struct {
	Producer           Producer
	Type               record.ControlType
	CoordinatorEpoch   int32
	TransactionVersion int8 // transaction.version of the client
}

// CheckMarker returns an error if a marker must not be appended now: that of CheckAppend or
// producers.State.CheckMarker.
func (p *Partition) CheckMarker(m *Marker) error {
	if err := p.CheckAppend(AcksAll); err != nil {
		return err
	}
	return p.local.log.Producers().CheckMarker(m.Producer.ID, m.Producer.Epoch, m.CoordinatorEpoch,
		m.TransactionVersion)
}

// AppendMarker appends a marker, which needs acks=all.
func (p *Partition) AppendMarker(now env.Time, m *Marker, out *env.Outbox) (AppendInfo, error) {
	if err := p.CheckMarker(m); err != nil {
		return AppendInfo{}, err
	}
	v, err := record.NewMarkerBatch(m.Producer.ID, m.Producer.Epoch, m.Type, m.CoordinatorEpoch, now.Wall)
	if err != nil {
		return AppendInfo{}, err
	}
	return p.Append(now, &v, AcksAll, out)
}
