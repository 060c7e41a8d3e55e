package coordinator

import (
	"errors"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/machine"
	"odradek/node/probe"
	"odradek/node/record"
)

// Runtime runs a StateMachine in one leader epoch of its partition.
//
// Invariant: responses and messages are sent in the order of their steps, each after the batches of
// its step and of all earlier steps are committed.
type Runtime struct {
	// Owners must be set before Load if the StateMachine is Limited, and is nil otherwise.
	Owners *Owners

	m          *machine.Machine // the machine that the Runtime belongs to
	state      StateMachine
	log        Log
	host       Host
	scope      *machine.Scope
	active     bool
	loadedEnd  int64 // end of the log when it was loaded
	lastOffset int64 // offset of the last record loaded or appended; -1: none

	queue        []*step // steps whose batches are not appended yet
	spareStep    *step   // see newStep
	hasMore      bool    // the StateMachine has more work to do (Outcome.HasMore)
	isContinuing bool    // a task continues the StateMachine's work after other events

	pause     pause
	committed *committedState // nil: not needed

	requests  map[Token]request
	tokens    map[RequestID]Token
	lastToken Token
}

// RequestID identifies a request for DropRequest: the machine of the node that waits for the
// response, and its own number for the request.
type RequestID struct {
	Machine int
	Number  uint64
}

// request is a request that has no response yet.
type request struct {
	from RequestID
	req  *Request
	done Done
}

// Done gets the response to a request, or the error why there is none.
type Done func(kmsg.Response, *kerr.Error)

// New returns a Runtime. Load starts it.
func New(m *machine.Machine, state StateMachine, l Log, h Host) *Runtime {
	return &Runtime{
		m: m, scope: m.NewScope(), state: state, log: l, host: h,
		requests: map[Token]request{}, tokens: map[RequestID]Token{},
	}
}

// Active reports whether the log is loaded, so that requests can be handled.
func (r *Runtime) Active() bool { return r.active }

// End ends the Runtime; waiting requests get an error. It is called when the node does not lead the
// partition any more, or leads it in another epoch.
func (r *Runtime) End(reason *kerr.Error) {
	if r.scope.HasEnded() {
		return
	}
	probe.When(len(r.queue) > 0, "coordinator: a coordinator ends while batches wait to be appended")
	probe.When(r.isContinuing, "coordinator: a coordinator ends between two slices of its work")
	probe.When(!r.active && r.loadedEnd > 0, "coordinator: a coordinator ends while it loads")
	r.active = false
	r.scope.End()
	r.m.Timers.Cancel(r)
	r.m.Timers.Cancel(retryTimer{r})
	for _, s := range r.queue {
		r.m.Timers.Remove(s.timeout)
	}
	r.queue = nil
	r.dropCommittedState()
	if r.Owners != nil {
		r.Owners.release()
	}
	for _, token := range slices.Sorted(maps.Keys(r.requests)) {
		r.respond(token, nil, reason)
	}
}

// fail ends a Runtime whose state differs from what the log has, or will have.
func (r *Runtime) fail(err error) {
	if r.scope.HasEnded() {
		return
	}
	r.End(errorForRequests(err))
	r.host.Failed()
}

// errorForRequests returns the error for waiting requests when the Runtime fails with err.
func errorForRequests(err error) *kerr.Error {
	var code *kerr.Error
	var refusal *record.ProduceError
	switch {
	case errors.As(err, &code):
		return code
	case errors.As(err, &refusal):
		return kerr.TypedErrorForCode(refusal.Code)
	}
	return kerr.KafkaStorageError
}
