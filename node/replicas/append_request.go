package replicas

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/access/limit"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/record"
)

// minProduceTimeout is the least timeout of a produce request. The client's timeout is meant for
// replication; the sync of this node should not use it up.
const minProduceTimeout = time.Second

// AppendRequest appends records to partitions of a shard. The response has one AppendResult for
// each part.
type AppendRequest struct {
	Acks      int16
	TimeoutMs int32
	NoZstd    bool // zstd is refused: the client's version of Produce does not allow it
	Parts     []AppendPart
	Client    limit.Client // is charged for a new producer

	Transaction *Transaction // that transactional batches belong to; nil: there are none
}

// Serve appends the records, and replies when they are acknowledged as Acks requires.
func (q AppendRequest) Serve(s *Set, _ int, reply func([]AppendResult)) {
	new(AppendJob).Start(s, q, appendFunc(reply))
}

// AppendPart is one partition of an AppendRequest.
type AppendPart struct {
	Key     meta.PartitionKey
	Records []byte
}

// AppendResult is the result of an append to one partition.
type AppendResult struct {
	Code        int16
	Message     string
	Records     []record.RecordError
	BaseOffset  int64
	AppendTime  int64
	LogStart    int64
	BufferFree  bool // the bytes of the request's records are not needed any more
	HasPanicked bool // the validation has; Message has the reason, and the connection must be closed
}

// NothingAppended is a result without offsets. A result of an append that was not acknowledged in
// time keeps its offsets.
var NothingAppended = AppendResult{BaseOffset: -1, AppendTime: -1, LogStart: -1}

// SetError sets the error code, and the message and invalid records where Kafka returns them. A nil
// error changes nothing.
func (r *AppendResult) SetError(err error) {
	r.Code = ErrorCode(err)
	if r.Code == 0 {
		return
	}
	if errors.Is(err, errValidationPanic) {
		r.HasPanicked, r.Message = true, err.Error()
	}
	var refusal *record.ProduceError
	var transaction *TransactionError
	if errors.As(err, &transaction) {
		r.Message = transaction.Message
	}
	var atLimit *limit.Refusal
	if errors.As(err, &atLimit) {
		r.Message = atLimit.Message
	}
	if !errors.As(err, &refusal) {
		return
	}
	if len(refusal.Records) > 0 || (refusal.NotOneBatch && r.Code == kerr.CorruptMessage.Code) {
		r.Message, r.Records = refusal.Message, refusal.Records // Kafka returns no message with other errors
	}
	if refusal.NotOneBatch {
		r.LogStart = -1
	}
}

// appendCaller gets the results of an AppendJob.
type appendCaller interface{ Appended([]AppendResult) }

// appendFunc is an appendCaller that is a function.
type appendFunc func([]AppendResult)

// Appended calls the function.
func (f appendFunc) Appended(results []AppendResult) { f(results) }

// AppendJob carries out one AppendRequest. The zero value is ready for Start.
type AppendJob struct {
	s       *Set
	request AppendRequest
	results []AppendResult
	waits   []appendWait // one for each part
	left    int          // parts without a result
	caller  appendCaller
	cause   *env.Cause
	timeout env.TimerHandle[machine.Timer]
	single  struct {
		results [1]AppendResult
		waits   [1]appendWait
	} // memory for the one part that nearly every request has

	recordErrors int // in all results
}

// appendWait waits until one part is acknowledged.
type appendWait struct {
	j        *AppendJob
	i        int // index of the part
	finished bool
	batch    record.Validated // until it is appended
	invalid  error            // why there is no batch
	r        *Replica         // replica that validates the part, or has appended it
	last     int64            // offset of its last record
}

// Done is called by the partition when the records are acknowledged, or will not be.
func (w *appendWait) Done(err error) {
	w.j.results[w.i].BufferFree = err == nil && w.r.log != nil && w.r.log.IsFlushed(w.last)
	w.j.finishPart(w.i, err)
}

// Start appends the records of a request. caller gets the results, perhaps before Start returns.
func (j *AppendJob) Start(s *Set, q AppendRequest, from appendCaller) {
	j.s, j.request, j.left, j.caller = s, q, len(q.Parts), from
	j.cause = s.Cause()
	j.allocateResults(len(q.Parts))
	for i := range q.Parts {
		j.waits[i], j.results[i] = appendWait{j: j, i: i}, NothingAppended
		if r := s.Get(q.Parts[i].Key); r != nil && r.isReady() {
			j.validatePart(i, r, nil)
			continue
		}
		s.loader.withReplica(q.Parts[i].Key, func(r *Replica, err error) { j.validatePart(i, r, err) })
	}
	if j.left > 0 {
		wait := max(time.Duration(q.TimeoutMs)*time.Millisecond, minProduceTimeout)
		j.timeout = s.Timers.Add(j, s.Now.Mono+wait)
	}
}

// allocateResults makes room for the results, without an allocation for a single part.
func (j *AppendJob) allocateResults(parts int) {
	if parts == 1 {
		j.results, j.waits = j.single.results[:], j.single.waits[:]
		return
	}
	j.results, j.waits = make([]AppendResult, parts), make([]appendWait, parts)
}

// appendPart appends one part, after its transaction is verified. err is why there is no replica.
func (j *AppendJob) appendPart(i int, r *Replica, err error) {
	if x := j.request.Transaction; x != nil && err == nil && r.partition.CheckAppend(j.request.Acks) == nil {
		b := record.Batch(j.request.Parts[i].Records)
		if IsTransactional(b) && b.HasProducerID() && r.partition.NeedsVerification(producerOf(b)) {
			r.AwaitTransaction(x, producerOf(b), verifiedAppend{j, i, r})
			return
		}
	}
	j.appendVerified(i, r, err)
}

// verifiedAppend appends a part when its transaction is verified.
type verifiedAppend struct {
	j *AppendJob
	i int
	r *Replica
}

// Done appends the part, or ends it with the error.
func (w verifiedAppend) Done(err error) { w.j.appendVerified(w.i, w.r, err) }

// appendVerified appends one part and waits for its acknowledgement.
func (j *AppendJob) appendVerified(i int, r *Replica, err error) {
	var a partition.AppendInfo
	if err == nil {
		a, err = j.tryAppend(i, r)
	}
	j.s.countAppend(r, len(j.request.Parts[i].Records), a, err)
	if err != nil {
		j.finishPart(i, err)
		return
	}
	j.waits[i].r, j.waits[i].last = r, a.LastOffset
	r.partition.AwaitAcks(a.LastOffset, j.request.Acks, &j.waits[i])
}

// tryAppend appends the records of a part if they are valid. It sets the log start of the result in
// any case.
func (j *AppendJob) tryAppend(i int, r *Replica) (a partition.AppendInfo, err error) {
	switch {
	case j.waits[i].finished:
		return a, kerr.RequestTimedOut // the time was up while the log was loading
	case r.IsFull():
		return a, kerr.KafkaStorageError
	}
	w := &j.waits[i]
	b, err := w.batch.Batch, w.invalid
	if err == nil && j.mayOvertake(r, b) {
		err = kerr.NotLeaderForPartition // clients retry this; some stop after OUT_OF_ORDER_SEQUENCE_NUMBER
	}
	if err == nil {
		w.batch.SetNow(j.s.Now.Wall)
		a, err = j.appendWithinLimits(r, &w.batch)
		w.batch = record.Validated{}
	}
	res := &j.results[i]
	res.LogStart = r.logStart()
	if err == nil {
		res.BaseOffset, res.AppendTime = a.BaseOffset, a.AppendTime
		j.s.refused.remove(r.key, b)
	}
	return a, err
}

// appendWithinLimits appends a batch, unless that would exceed a limit. Errors of the partition come first.
func (j *AppendJob) appendWithinLimits(r *Replica, v *record.Validated) (partition.AppendInfo, error) {
	client, acks := j.request.Client, j.request.Acks
	if r.log == nil || !r.partition.Leads() {
		return r.append(v, acks)
	}
	refusal := j.s.checkNewProducer(r, v.Batch, client)
	if refusal == nil {
		refusal = j.s.checkPrefixes(r, v, client)
	}
	if refusal != nil {
		return partition.AppendInfo{}, cmp.Or(r.partition.CheckAppend(acks), refusal)
	}
	known := r.log.Producers().Len()
	a, err := r.append(v, acks)
	if err == nil && !a.Duplicate {
		j.s.chargeAppend(r, client, known)
		countInPrefixes(r, len(v.Batch))
	}
	return a, err
}

// mayOvertake reports whether a valid batch might be appended before an earlier one of its producer. If the log knows
// the producer, it checks that itself. A batch without acknowledgement would not be sent again.
func (j *AppendJob) mayOvertake(r *Replica, b record.Batch) bool {
	return j.request.Acks != partition.AcksNone && j.s.refused.mayOvertake(j.s.Now.Mono, r.key, b, r.log.Producers()) &&
		r.partition.CheckAppend(j.request.Acks) == nil
}

// finishPart sets the result of a part, and calls the caller after the last one.
func (j *AppendJob) finishPart(i int, err error) {
	if j.waits[i].finished {
		return
	}
	j.waits[i].finished = true
	if code, ok := err.(*kerr.Error); ok && code.Retriable {
		j.s.refused.add(j.s.Now.Mono, j.request.Parts[i].Key, j.request.Parts[i].Records, j.request.Client)
	}
	j.request.Parts[i].Records, j.waits[i].batch = nil, record.Validated{} // a job stays in queues after its timeout
	j.results[i].SetError(err)
	j.limitRecordErrors(&j.results[i])
	if isExpected(j.results[i].Code) {
		j.results[i].LogStart = -1
	}
	j.left--
	if j.left == 0 {
		j.s.Timers.Remove(j.timeout)
		j.caller.Appended(j.results)
	}
}

// limitRecordErrors shortens the invalid records of a result to one when the request has record.MaxRecordErrors. The
// message for a record is 40 times as large as a compressed record.
func (j *AppendJob) limitRecordErrors(r *AppendResult) {
	if allowed := max(record.MaxRecordErrors-j.recordErrors, 1); len(r.Records) > allowed {
		r.Records = slices.Clone(r.Records[:allowed])
	}
	j.recordErrors += len(r.Records)
}

// Fired is called when the request has timed out. Records that were appended may still be
// committed.
func (j *AppendJob) Fired() {
	for i := range j.waits {
		j.finishPart(i, kerr.RequestTimedOut)
	}
}

// isExpected reports whether Kafka expects an error of an append and then returns no log start
// (ReplicaManager.appendRecordsToLeader).
func isExpected(code int16) bool {
	switch code {
	case kerr.UnknownTopicOrPartition.Code, kerr.NotLeaderForPartition.Code, kerr.MessageTooLarge.Code,
		kerr.RecordListTooLarge.Code, kerr.CorruptMessage.Code, kerr.KafkaStorageError.Code:
		return true
	}
	return false
}
