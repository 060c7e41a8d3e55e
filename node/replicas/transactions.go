package replicas

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/record"
	"odradek/node/storage/producers"
)

// Transaction is the transaction that batches of a request belong to. The coordinator has to know that
// their partitions are in it before the first batch is appended (KIP-890).
type Transaction struct {
	ID string // transactional id

	// Adds says that the partitions are added to the transaction, as for clients of transaction.version
	// 2. Other clients have added them before, and that is only verified.
	Adds bool
	// Abortable says that the client knows TRANSACTION_ABORTABLE. Others get INVALID_TXN_STATE.
	Abortable bool
}

// IsTransactional reports whether bytes begin with the header of a transactional batch. Nothing else is
// checked.
func IsTransactional(b record.Batch) bool {
	return len(b) >= record.HeaderSize && b.Magic() == record.Magic && b.IsTransactional()
}

// producerOf returns the producer of a batch.
func producerOf(b record.Batch) partition.Producer {
	return partition.Producer{ID: b.ProducerID(), Epoch: b.ProducerEpoch()}
}

// AwaitTransaction calls w when batches of a transaction may be appended, or with the error why not. The
// coordinator is asked once for all batches that wait.
func (r *Replica) AwaitTransaction(x *Transaction, p partition.Producer, w partition.Waiter) {
	v := r.partition.AwaitVerification(p, x.Adds, w)
	switch {
	case v == nil:
	case !x.Adds && !r.s.shard.config.Bool(config.TransactionPartitionVerificationEnable):
		r.partition.EndVerification(v, nil)
	default:
		r.s.owner.VerifyTransaction(r, x, p, func(err error) { r.partition.EndVerification(v, err) })
	}
}

// MarkerRequest appends transaction markers to partitions of a shard. The response has one result for
// each part, when the markers are committed.
type MarkerRequest struct{ Parts []MarkerPart }

// MarkerResult is the result for one partition.
type MarkerResult struct {
	Code         int16
	AddsProducer bool // the log did not know the producer, and now remembers it
}

// MarkerPart is the marker for one partition.
type MarkerPart struct {
	Key    meta.PartitionKey
	Marker partition.Marker
}

// PartitionKey returns the key of the partition.
func (p *MarkerPart) PartitionKey() meta.PartitionKey { return p.Key }

// sliceMarkers is how many markers are appended in one step.
const sliceMarkers = 100

// Serve appends the markers. Many are appended in several turns, which do not wait for commits: one partition without
// enough replicas must not keep the transactions of the others open.
func (q MarkerRequest) Serve(s *Set, _ int, reply func([]MarkerResult)) {
	size := min(cmp.Or(s.Out.Knobs.SliceParts, sliceMarkers), sliceMarkers)
	if len(q.Parts) <= size {
		q.appendAll(s, reply)
		return
	}
	results, left := make([]MarkerResult, len(q.Parts)), len(q.Parts)
	var appendFrom func(first int)
	appendFrom = func(first int) {
		end := min(first+size, len(q.Parts))
		MarkerRequest{q.Parts[first:end]}.appendAll(s, func(some []MarkerResult) {
			left -= copy(results[first:], some)
			if left == 0 {
				reply(results)
			}
		})
		if end < len(q.Parts) {
			s.TakeTurn(int16(kmsg.WriteTxnMarkers), func() { appendFrom(end) })
		}
	}
	appendFrom(0)
}

// appendAll appends the markers in this step, as far as their logs are open.
func (q MarkerRequest) appendAll(s *Set, reply func([]MarkerResult)) {
	forEach(s, q.Parts, (*MarkerPart).PartitionKey, func(*MarkerPart, *Replica) bool { return false }, reply,
		func(p *MarkerPart, r *Replica, err error, res *MarkerResult, finish func()) {
			w := &markerWait{&res.Code, finish}
			var a partition.AppendInfo
			if err == nil {
				isNew := r.log != nil && r.partition.Leads() && !r.log.Producers().Has(p.Marker.Producer.ID)
				a, err = r.partition.AppendMarker(s.Now, &p.Marker, s.Out)
				res.AddsProducer = isNew && err == nil
			}
			if err != nil {
				w.Done(err)
				return
			}
			r.scheduleSync()
			r.partition.AwaitAcks(a.LastOffset, partition.AcksAll, w)
		})
}

// markerWait waits until a marker is committed.
type markerWait struct {
	code   *int16
	finish func()
}

// Done is called by the partition.
func (w *markerWait) Done(err error) {
	*w.code = ErrorCode(err)
	w.finish()
}

// ProducersRequest describes the active producers of partitions (KIP-664), as this replica knows them,
// whether it leads or follows. The response has one ProducersResult for each key.
type ProducersRequest struct{ Keys []meta.PartitionKey }

// ProducersResult is the result for one partition.
type ProducersResult struct {
	Code      int16
	Producers []producers.Status
}

// Serve describes the producers.
func (q ProducersRequest) Serve(s *Set, _ int, reply func([]ProducersResult)) {
	itself := func(k *meta.PartitionKey) meta.PartitionKey { return *k }
	forEach(s, q.Keys, itself, func(*meta.PartitionKey, *Replica) bool { return false }, reply,
		func(_ *meta.PartitionKey, r *Replica, err error, res *ProducersResult, finish func()) {
			res.Code = ErrorCode(err)
			if err == nil {
				res.Producers = r.log.Producers().Describe()
			}
			finish()
		})
}
