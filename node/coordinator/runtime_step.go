package coordinator

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/record"
	"odradek/node/wire"
)

// Handle passes a request to the StateMachine. The Runtime must be active.
func (r *Runtime) Handle(from RequestID, req Request, done Done) {
	r.checkLog()
	if r.scope.HasEnded() {
		done(nil, kerr.NotCoordinator)
		return
	}
	r.lastToken++
	req.Token = r.lastToken
	r.requests[req.Token], r.tokens[from] = request{from, &req, done}, req.Token
	if r.isPaused() {
		r.handlePaused(&req)
	} else {
		r.handle(&req)
	}
}

// handle passes a registered request to the StateMachine, unless it would exceed a limit.
func (r *Runtime) handle(req *Request) {
	var growth Growth
	var err error
	if r.Owners != nil {
		growth, err = r.Owners.admit(req)
	}
	if err != nil {
		r.respond(req.Token, wire.ErrorResponseWithMessage(req.Body, kerr.PolicyViolation.Code, err.Error()), nil)
		return
	}
	r.Step(func(now env.Time, out *Outcome) {
		r.state.Handle(now, req, out)
		if growth.Bytes > 0 {
			r.Owners.claim(growth.ID, req.Client, out)
		}
		r.chargeRecords(out.Batches)
	})
}

// chargeRecords counts what a request stores against the quota of its client. That can be much more than the request:
// each committed offset repeats the name of its group.
func (r *Runtime) chargeRecords(batches []Batch) {
	bytes := 0
	for _, b := range batches {
		for _, x := range b.Records {
			bytes += len(x.Key) + len(x.Value)
		}
	}
	if bytes > 0 {
		r.m.ChargeFuture(time.Duration(bytes) * machine.StateByteTime)
	}
}

// DropRequest ends a request whose client has disconnected, with an error. Without one the sender would keep the
// request for ever. The StateMachine is not affected.
func (r *Runtime) DropRequest(from RequestID) {
	if token, waits := r.tokens[from]; waits {
		r.respond(token, nil, kerr.RequestTimedOut)
	}
}

// Fired is called when HandleTimer is due.
func (r *Runtime) Fired() { r.Step(r.state.HandleTimer) }

// Step runs one step of the StateMachine and carries out its Outcome. The Runtime must be active.
func (r *Runtime) Step(do func(now env.Time, out *Outcome)) {
	s := r.newStep()
	do(r.stateTime(), &s.out)
	if r.Owners != nil {
		r.Owners.countStep(&s.out)
	}
	r.setTimer()
	r.hasMore = r.hasMore || s.out.HasMore
	if s.isEmpty() {
		r.spareStep = s
	} else {
		r.enqueue(s)
		r.appendQueued()
	}
	r.continueWork()
}

// stateTime returns the time of the StateMachine.
func (r *Runtime) stateTime() env.Time {
	now := r.m.Now
	now.Mono = r.stateMono()
	return now
}

// setTimer sets the time of the next HandleTimer.
func (r *Runtime) setTimer() {
	if at, any := r.state.NextTimer(); any && !r.isPaused() {
		r.m.Timers.Set(r, at+r.pause.total)
	} else {
		r.m.Timers.Cancel(r)
	}
}

// newStep returns an empty step. Many steps have no outcome, so their memory is used again.
func (r *Runtime) newStep() *step {
	s := r.spareStep
	r.spareStep = nil
	if s == nil {
		s = new(step)
	}
	*s = step{r: r, cause: r.m.Cause()}
	return s
}

// continueWork schedules the next slice of long work, after other events. It waits while the log
// cannot be written.
func (r *Runtime) continueWork() {
	if r.hasMore && !r.isContinuing && !r.isPaused() && !r.scope.HasEnded() {
		r.hasMore, r.isContinuing = false, true
		r.scope.Start((*env.Task).Yield, func(error) {
			r.isContinuing = false
			r.Fired()
		})
	}
}

// step is the Outcome of a step on its way: its batches are appended, then committed, then its
// responses and messages are sent.
type step struct {
	r       *Runtime
	cause   *env.Cause
	out     Outcome
	timeout env.TimerHandle[machine.Timer] // of its responses
}

// isEmpty reports whether nothing is left to do.
func (s *step) isEmpty() bool {
	return len(s.out.Batches)+len(s.out.Responses)+len(s.out.Messages) == 0 && s.out.PruneBefore == 0
}

// enqueue adds a step to the queue.
func (r *Runtime) enqueue(s *step) {
	r.queue = append(r.queue, s)
	if len(s.out.Responses) > 0 {
		s.timeout = r.m.Timers.Add(s, r.m.Now.Mono+r.host.Settings().Timeout)
	}
}

// dequeue removes the first step. The queue usually has one, and keeps its memory then.
func (r *Runtime) dequeue() {
	r.queue[0] = nil
	if len(r.queue) == 1 {
		r.queue = r.queue[:0]
		return
	}
	r.queue = r.queue[1:]
}

// appendQueued appends the batches of the queued steps while the log can be written. Messages
// behind a batch that cannot be written wait, too.
func (r *Runtime) appendQueued() {
	for len(r.queue) > 0 {
		s := r.queue[0]
		if reason := r.log.CheckAppend(); reason != nil && len(s.out.Batches) > 0 {
			r.beginPause(reason)
			return
		}
		r.dequeue()
		if err := r.appendAll(s); err != nil {
			r.fail(err)
			return
		}
		r.log.AwaitCommitted(r.lastOffset, s)
	}
}

// appendAll appends all batches of a step.
func (r *Runtime) appendAll(s *step) error {
	for i := range s.out.Batches {
		b := &s.out.Batches[i]
		v, err := r.buildBatch(b)
		if err != nil {
			return err
		}
		v.Coordinator = true
		r.lastOffset, err = r.log.Append(&v)
		if err != nil {
			return err
		}
	}
	s.out.Batches = nil
	return nil
}

// buildBatch encodes and validates a batch.
func (r *Runtime) buildBatch(batch *Batch) (record.Validated, error) {
	rules := r.log.Rules()
	rules.MaxRecordBytes = 0 // the StateMachine has changed already, and knows only the limit of a batch
	if m := batch.Marker; m != nil {
		return record.NewMarkerBatch(m.Producer.ID, m.Producer.Epoch, m.Type, m.CoordinatorEpoch, rules.Now)
	}
	b := record.NewBuilder(rules.Compressor)
	if p := batch.Producer; p != nil {
		b.ProducerID, b.ProducerEpoch, b.Transactional, b.BaseSequence = p.ID, p.Epoch, true, 0
	}
	b.Codec, b.Levels = r.host.Settings().Codec, rules.Levels
	for _, x := range batch.Records {
		if x.IsUnreadable {
			return record.Validated{}, kerr.UnknownServerError
		}
		b.Append(record.Record{Timestamp: rules.Now, Key: x.Key, Value: x.Value})
	}
	built, err := b.Build()
	if err == nil && len(built) > max(b.Size(), rules.MaxMessageBytes) { // compression has made it too large
		b.Codec = record.None
		built, err = b.Build()
	}
	if err != nil {
		return record.Validated{}, err
	}
	return record.Validate(built, rules)
}

// Done is called by the log when the batches of the step are committed.
// NOT_ENOUGH_REPLICAS_AFTER_APPEND is no failure here: the records are committed, only by fewer
// replicas than min.insync.replicas.
func (s *step) Done(err error) {
	s.r.m.Timers.Remove(s.timeout)
	switch {
	case s.r.scope.HasEnded():
	case err != nil && err != kerr.NotEnoughReplicasAfterAppend:
		s.r.fail(err)
	default:
		s.r.m.Out.For(s.cause, s.release)
	}
}

// release prunes the log, and sends the responses and messages of the step.
func (s *step) release() {
	if s.out.PruneBefore > 0 {
		s.r.log.Prune(s.out.PruneBefore)
	}
	for _, x := range s.out.Responses {
		s.r.respond(x.To, x.Response, nil)
	}
	for _, m := range s.out.Messages {
		s.r.host.Send(m, func(resp kmsg.Response, err error) { s.r.messageDone(&MessageResult{m, resp, err}) })
	}
}

// messageDone passes the result of a message to the StateMachine.
func (r *Runtime) messageDone(a *MessageResult) {
	if !r.scope.HasEnded() {
		r.Step(func(now env.Time, out *Outcome) { r.state.HandleMessageResult(now, a, out) })
	}
}

// Fired is called when the records were not committed in time. The requests get an error, although
// the records may still be committed.
func (s *step) Fired() {
	for _, x := range s.out.Responses {
		s.r.respond(x.To, nil, kerr.RequestTimedOut)
	}
	s.out.Responses = nil
}

// respond ends a request with a response or an error, unless it was dropped.
func (r *Runtime) respond(token Token, resp kmsg.Response, reason *kerr.Error) {
	if x, waits := r.requests[token]; waits {
		delete(r.requests, token)
		delete(r.tokens, x.from)
		x.done(resp, reason)
	}
}
