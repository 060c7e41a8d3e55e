package partition

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/record"
	"odradek/node/storage/producers"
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

// verifications are the running verifications of a replica.
//
// Invariant: there is at most one for each producer id.
type verifications struct {
	running  []*Verification
	verified *Verification // while the batches that waited for it are appended
}

// find returns the running verification of a producer id, or nil.
func (s *verifications) find(id int64) *Verification {
	if i := slices.IndexFunc(s.running, func(v *Verification) bool { return v.producer.ID == id }); i >= 0 {
		return s.running[i]
	}
	return nil
}

// await adds w to the verification of a producer. It returns the verification if it is a new one.
func (s *verifications) await(x Producer, fromStart bool, w Waiter) *Verification {
	switch old := s.find(x.ID); {
	case old == nil:
	case x.Epoch == old.producer.Epoch:
		old.waiting = append(old.waiting, w)
		return nil
	case x.Epoch < old.producer.Epoch:
		w.Done(kerr.InvalidProducerEpoch)
		return nil
	default:
		s.end(old, kerr.InvalidProducerEpoch)
	}
	v := &Verification{producer: x, fromStart: fromStart}
	v.waiting = append(v.first[:0], w)
	s.running = append(s.running, v)
	return v
}

// end ends a verification and calls its waiters, unless it has ended before.
func (s *verifications) end(v *Verification, err error) {
	i := slices.Index(s.running, v)
	if i < 0 {
		return
	}
	s.running = slices.Delete(s.running, i, i+1)
	if err == nil {
		s.verified = v
	}
	for _, w := range v.waiting {
		w.Done(err)
	}
	s.verified = nil
}

// endAtMarker ends the verification of the transaction that a marker ends. Clients of
// transaction.version 2 may send the next transaction before the marker of the last one arrives, which
// has the new epoch already. It does not end their verification.
func (s *verifications) endAtMarker(marker record.Batch) {
	switch v := s.find(marker.ProducerID()); {
	case v == nil:
	case marker.ProducerEpoch() > v.producer.Epoch:
		s.end(v, kerr.InvalidProducerEpoch)
	case !v.fromStart:
		s.end(v, kerr.InvalidTxnState)
	}
}

// endAll ends all verifications with an error.
func (s *verifications) endAll(err error) {
	for len(s.running) > 0 {
		s.end(s.running[0], err)
	}
}

// check returns an error unless a client's batch may be appended to its transaction.
func (s *verifications) check(b record.Batch, known *producers.State) error {
	if !b.IsTransactional() || known.HasOpenTransaction(b.ProducerID(), b.ProducerEpoch()) {
		return nil
	}
	switch v := s.verified; {
	case v == nil || v.producer != Producer{b.ProducerID(), b.ProducerEpoch()}:
		return kerr.InvalidTxnState
	case v.fromStart && b.BaseSequence() != 0 && !known.HasBatches(b.ProducerID()):
		return kerr.OutOfOrderSequenceNumber
	}
	return nil
}
