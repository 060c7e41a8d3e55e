package shareclient

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/models"
)

// Leader is the node with which a member has a session, and the member's clock and history.
type Leader interface {
	// Call sends a request once, and waits for its response.
	Call(kmsg.Request) (kmsg.Response, error)
	// MinEpoch returns a leader epoch that the node has reached, and MaxEpoch one that it had not exceeded at its
	// last response. Both may return checker.Unknown.
	MinEpoch(partition int32) int64
	MaxEpoch(partition int32) int64
	// Decode returns the records in a response by offset, without transaction markers.
	Decode(*Result) (map[int64]checker.ShareRecord, error)

	Now() int64
	NewProcess() int32
	Invoke(checker.Op) checker.ID
	Complete(checker.ID, checker.Op)
}

// Result is the part of a response for one partition.
type Result = kmsg.ShareFetchResponseTopicPartition

// ErrNotSent is the error of a request that has certainly not reached the node.
var ErrNotSent = errors.New("the request was not sent")

// Session is a share session for one topic. It must not be used after an error.
type Session struct {
	Leader  Leader
	Node    int32
	Member  checker.Membership
	Topic   string
	TopicID [16]byte
	Rand    *rand.Rand

	epoch      int32
	partitions []*partition
}

// partition is a partition in a session.
type partition struct {
	index   int32
	process int32
	isNew   bool
	held    map[int64]heldRecord  // by offset
	acks    []checker.ShareRecord // of the next request, by offset
}

// Poll acknowledges the records that are due, or acquires records of the partitions, or does both. It abandons the
// records of other partitions. The outcome for each partition goes to Leader.Complete.
func (s *Session) Poll(b Behavior, partitions []int32) error {
	s.takeDue(b)
	hasAcks := slices.ContainsFunc(s.partitions, func(p *partition) bool { return len(p.acks) > 0 })
	switch {
	case hasAcks && oneIn(s.Rand, 3):
		return s.exchange(b, acknowledgeRequest(s.request(b)), false)
	case s.renews():
		return s.exchange(b, s.request(b), false)
	}
	forgotten := s.setPartitions(partitions)
	req := s.request(b)
	req.MaxWaitMillis, req.MinBytes, req.MaxBytes = int32(b.MaxWait.Milliseconds()), b.MinBytes, b.MaxBytes
	req.MaxRecords, req.BatchSize = b.MaxRecords, 1+s.Rand.Int32N(b.MaxRecords)
	if len(forgotten) > 0 {
		req.ForgottenTopicsData = []kmsg.ShareFetchRequestForgottenTopicsData{
			{TopicID: s.TopicID, Partitions: forgotten},
		}
	}
	return s.exchange(b, req, true)
}

// Close acknowledges the records that are due, and closes the session, which releases the others.
func (s *Session) Close(b Behavior) error {
	s.takeDue(b)
	for _, p := range s.partitions {
		p.acks = slices.DeleteFunc(p.acks, isRenewal)
	}
	s.epoch = -1
	if oneIn(s.Rand, 3) {
		return s.exchange(b, s.request(b), false)
	}
	return s.exchange(b, acknowledgeRequest(s.request(b)), false)
}

// setPartitions adds partitions, and removes those others that have nothing to acknowledge.
func (s *Session) setPartitions(wanted []int32) (forgotten []int32) {
	var kept []*partition
	for _, p := range s.partitions {
		if slices.Contains(wanted, p.index) || len(p.acks) > 0 {
			kept = append(kept, p)
		} else {
			forgotten = append(forgotten, p.index)
		}
	}
	for _, index := range wanted {
		if !slices.ContainsFunc(kept, func(p *partition) bool { return p.index == index }) {
			p := &partition{index: index, process: s.Leader.NewProcess(), isNew: true, held: map[int64]heldRecord{}}
			kept = append(kept, p)
		}
	}
	s.partitions = kept
	return forgotten
}

// takeDue chooses the acknowledgements of the next request.
func (s *Session) takeDue(b Behavior) {
	now := s.Leader.Now()
	for _, p := range s.partitions {
		p.acks = nil
		for _, offset := range slices.Sorted(maps.Keys(p.held)) {
			r := p.held[offset]
			if r.dueAt > now && b.StallEvery > 0 {
				continue
			}
			p.acks = append(p.acks, r.ShareRecord)
			delete(p.held, offset)
			if r.Type == models.Renew || (r.Type != models.Gap && oneIn(s.Rand, b.RepeatEvery)) {
				p.held[offset] = b.decide(s.Rand, r.ShareRecord, now)
			}
		}
	}
}

func isRenewal(r checker.ShareRecord) bool { return r.Type == models.Renew }

func isGap(r checker.ShareRecord) bool { return r.Type == models.Gap }

func (s *Session) renews() bool {
	return slices.ContainsFunc(s.partitions, func(p *partition) bool { return slices.ContainsFunc(p.acks, isRenewal) })
}

// pendingOp is an operation without a response.
type pendingOp struct {
	checker.Op
	id        checker.ID
	partition *partition
}

// invoke records the operations of a request.
func (s *Session) invoke(acquires bool) (all []pendingOp) {
	for _, p := range s.partitions {
		op := checker.Op{
			Process: p.process, TP: checker.TP{Topic: s.Topic, Partition: p.index}, Membership: s.Member,
			Offset: int64(s.Node), Aux1: s.Leader.MinEpoch(p.index), Aux2: checker.Unknown, Producer: checker.Unknown,
		}
		if len(p.acks) > 0 {
			op.Kind, op.Shared = checker.AcknowledgeOp, slices.DeleteFunc(slices.Clone(p.acks), isGap)
			all = append(all, pendingOp{Op: op, partition: p})
		}
		if acquires {
			op.Kind, op.Shared = checker.AcquireOp, nil
			all = append(all, pendingOp{Op: op, partition: p})
		}
	}
	now := s.Leader.Now()
	for i := range all {
		all[i].Invoke = now
		all[i].id = s.Leader.Invoke(all[i].Op)
	}
	return all
}

// exchange sends a request, and records its operations.
func (s *Session) exchange(b Behavior, req kmsg.Request, acquires bool) error {
	ops := s.invoke(acquires)
	resp, err := s.Leader.Call(req)
	now := s.Leader.Now()
	s.epoch++
	var results map[int32]*Result
	if err == nil {
		results, err = resultsOf(resp)
	}
	for _, op := range ops {
		failure := err
		if err == nil {
			failure = s.apply(b, &op, results[op.TP.Partition])
		}
		op.Return, op.Outcome = now, outcomeOf(op.Kind, failure)
		if failure != nil {
			op.Reason = failure.Error()
		} else if len(op.Shared) > 0 {
			op.Aux2 = s.Leader.MaxEpoch(op.TP.Partition)
		}
		if op.Outcome == checker.Indeterminate { // the member no longer knows which deliveries it holds
			clear(op.partition.held)
		}
		s.Leader.Complete(op.id, op.Op)
	}
	return err
}

// maxAcquired limits the offsets in one range of a response.
const maxAcquired = 1 << 20

// apply takes the result for an operation, which is nil if the response has none.
func (s *Session) apply(b Behavior, op *pendingOp, result *Result) error {
	op.partition.isNew = false
	switch {
	case op.Kind == checker.AcknowledgeOp && result == nil:
		return errors.New("the response lacks the partition")
	case op.Kind == checker.AcknowledgeOp:
		return kerr.ErrorForCode(result.AcknowledgeErrorCode)
	case result == nil:
		return nil
	case result.ErrorCode != 0:
		return kerr.ErrorForCode(result.ErrorCode)
	}
	for _, x := range result.AcquiredRecords {
		if x.FirstOffset < 0 || x.LastOffset < x.FirstOffset || x.LastOffset-x.FirstOffset > maxAcquired {
			return fmt.Errorf("the offsets %d to %d are acquired", x.FirstOffset, x.LastOffset)
		}
	}
	records, err := s.Leader.Decode(result)
	if err != nil {
		return err
	}
	for _, x := range result.AcquiredRecords {
		for i := range x.LastOffset - x.FirstOffset + 1 {
			r, exists := records[x.FirstOffset+i]
			r.Offset, r.Count = x.FirstOffset+i, x.DeliveryCount
			op.partition.held[r.Offset] = heldRecord{ShareRecord: r}
			if exists {
				op.partition.held[r.Offset] = b.decide(s.Rand, r, s.Leader.Now())
				op.Shared = append(op.Shared, r)
			}
		}
	}
	return nil
}

// Errors after which a request has had no effect, and more of them for acquisitions.
var (
	refusals = []error{
		ErrNotSent, kerr.InvalidRecordState, kerr.ShareSessionNotFound, kerr.InvalidShareSessionEpoch,
		kerr.ShareSessionLimitReached, kerr.UnsupportedVersion,
	}
	acquireRefusals = []error{
		kerr.NotLeaderForPartition, kerr.FencedLeaderEpoch, kerr.UnknownTopicOrPartition, kerr.UnknownTopicID,
		kerr.CoordinatorNotAvailable,
	}
)

func outcomeOf(kind checker.Kind, err error) checker.Outcome {
	matches := func(target error) bool { return errors.Is(err, target) }
	switch {
	case err == nil:
		return checker.OK
	case slices.ContainsFunc(refusals, matches):
		return checker.Fail
	case kind == checker.AcquireOp && slices.ContainsFunc(acquireRefusals, matches):
		return checker.Fail
	}
	return checker.Indeterminate
}
