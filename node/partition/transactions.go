package partition

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
)

// The first batch of a transaction is appended only after the transaction coordinator has confirmed that
// the partition belongs to the transaction (KIP-890). Otherwise a delayed batch could begin a transaction
// that no marker ends, and read_committed consumers would wait forever:
//
//	first batch --AwaitVerification--> the owner asks the coordinator --EndVerification--> Append
//	later ones  --AwaitVerification--> wait, and are appended in their order ------------------^
//
// A verification also ends with the leader epoch, with a failure of the log, and with the marker of its
// transaction: the answer may then be about an earlier transaction.

// Producer is a producer id with its epoch.
type Producer struct {
	ID    int64
	Epoch int16
}

// Verification is a request to the transaction coordinator on behalf of waiting batches (Kafka's
// VerificationGuard).
type Verification struct {
	producer  Producer
	fromStart bool // a producer that the partition does not know begins with sequence number 0
	waiting   []Waiter
	first     [1]Waiter // memory for waiting
}

// NeedsVerification reports whether a transactional batch of a producer has to wait for AwaitVerification.
func (p *Partition) NeedsVerification(x Producer) bool {
	return p.verificationOf(x.ID) != nil || !p.log.Producers().HasOpenTransaction(x.ID, x.Epoch)
}

// IsVerifying reports whether batches wait for a verification.
func (p *Partition) IsVerifying() bool { return len(p.verifications) > 0 }

// verificationOf returns the running verification of a producer id, or nil.
func (p *Partition) verificationOf(id int64) *Verification {
	if i := slices.IndexFunc(p.verifications, func(v *Verification) bool { return v.producer.ID == id }); i >= 0 {
		return p.verifications[i]
	}
	return nil
}

// AwaitVerification calls w when batches of the producer may be appended, or with the error why not. If it
// returns a Verification, the caller has to ask the coordinator, and then to call EndVerification.
// fromStart says that the client uses transaction.version 2.
func (p *Partition) AwaitVerification(x Producer, fromStart bool, w Waiter) *Verification {
	switch old := p.verificationOf(x.ID); {
	case p.log.Producers().IsFenced(x.ID, x.Epoch):
		w.Done(kerr.InvalidProducerEpoch)
		return nil
	case old == nil:
	case x.Epoch == old.producer.Epoch:
		old.waiting = append(old.waiting, w)
		return nil
	case x.Epoch < old.producer.Epoch:
		w.Done(kerr.InvalidProducerEpoch)
		return nil
	default:
		p.EndVerification(old, kerr.InvalidProducerEpoch)
	}
	v := &Verification{producer: x, fromStart: fromStart}
	v.waiting = append(v.first[:0], w)
	p.verifications = append(p.verifications, v)
	return v
}

// EndVerification ends a verification with the coordinator's answer. It does nothing if the verification
// has ended before.
func (p *Partition) EndVerification(v *Verification, err error) {
	i := slices.Index(p.verifications, v)
	if i < 0 {
		return
	}
	p.verifications = slices.Delete(p.verifications, i, i+1)
	if err == nil {
		p.verified = v
	}
	for _, w := range v.waiting {
		w.Done(err)
	}
	p.verified = nil
}

// endVerificationAt ends the verification of the transaction that a marker ends. Clients of
// transaction.version 2 may send the next transaction before the marker of the last one arrives, which
// has the new epoch already. It does not end their verification.
func (p *Partition) endVerificationAt(marker record.Batch) {
	switch v := p.verificationOf(marker.ProducerID()); {
	case v == nil:
	case marker.ProducerEpoch() > v.producer.Epoch:
		p.EndVerification(v, kerr.InvalidProducerEpoch)
	case !v.fromStart && !mutant.On("J147"): // J147: a batch that is being verified may follow its marker
		p.EndVerification(v, kerr.InvalidTxnState)
	}
}

// endVerifications ends all verifications with an error.
func (p *Partition) endVerifications(err error) {
	for len(p.verifications) > 0 {
		p.EndVerification(p.verifications[0], err)
	}
}

// checkTransaction returns an error unless a client's batch may be appended to its transaction.
func (p *Partition) checkTransaction(b record.Batch) error {
	if !b.IsTransactional() || p.log.Producers().HasOpenTransaction(b.ProducerID(), b.ProducerEpoch()) || mutant.On("E4") { // E4 (KAFKA-14402): without verification
		return nil
	}
	switch v := p.verified; {
	case v == nil || v.producer != Producer{b.ProducerID(), b.ProducerEpoch()}:
		return kerr.InvalidTxnState
	case v.fromStart && b.BaseSequence() != 0 && !p.log.Producers().HasBatches(b.ProducerID()):
		return kerr.OutOfOrderSequenceNumber
	}
	return nil
}

// Marker ends the transaction of a producer on a partition (KIP-98).
type Marker struct {
	Producer           Producer
	Type               record.ControlType
	CoordinatorEpoch   int32
	TransactionVersion int8 // transaction.version of the client
}

// CheckMarker returns an error if a marker must not be appended now: that of CheckAppend or
// storage.Producers.CheckMarker.
func (p *Partition) CheckMarker(m *Marker) error {
	if err := p.CheckAppend(AcksAll); err != nil {
		return err
	}
	return p.log.Producers().CheckMarker(m.Producer.ID, m.Producer.Epoch, m.CoordinatorEpoch, m.TransactionVersion)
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
