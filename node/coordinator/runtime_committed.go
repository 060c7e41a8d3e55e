package coordinator

import (
	"reflect"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/machine"
)

// committedState answers reads during a pause in which the StateMachine is ahead of the committed log. Changes cannot
// be undone, so it is a second StateMachine that replays the log up to the high watermark. It exists from the first
// such read to the end of the pause.
type committedState struct {
	replayer
	scope   *machine.Scope
	waiting []*Request // for the load; none: it is not loading
}

// readCommitted answers a read with the committed state.
func (r *Runtime) readCommitted(req *Request) {
	if !r.isAhead() {
		r.respond(req.Token, r.read(r.state, req), nil)
		return
	}
	if r.committed == nil {
		r.committed = &committedState{replayer: r.newReplayer(r.host.NewState()), scope: r.m.NewScope()}
	}
	c, end := r.committed, r.log.HighWatermark()
	if len(c.waiting) == 0 && c.next >= end {
		r.respondFrom(c, req)
		return
	}
	c.waiting = append(c.waiting, req)
	if len(c.waiting) == 1 {
		replay := func(t *env.Task) error { return c.replayTo(t, end) }
		c.scope.Start(replay, func(err error) { r.committedLoaded(c, err) })
	}
}

// committedLoaded answers the reads that have waited. After an error the next read loads the log again.
func (r *Runtime) committedLoaded(c *committedState, err error) {
	waiting := c.waiting
	c.waiting = nil
	if err != nil {
		r.committed = nil
		r.host.LoadFailed(c.next, err)
	}
	for _, req := range waiting {
		if err != nil {
			r.respond(req.Token, nil, kerr.CoordinatorLoadInProgress)
		} else {
			r.respondFrom(c, req)
		}
	}
}

// respondFrom answers a read. Records that were loaded may have been committed by an earlier leader, although they are
// above the high watermark of this one. A request for the latest state is refused if they matter.
func (r *Runtime) respondFrom(c *committedState, req *Request) {
	resp := r.read(c.state, req)
	if req.Access == ReadsLatest && c.next < r.loadedEnd && !reflect.DeepEqual(resp, r.read(r.state, req)) {
		r.respond(req.Token, nil, kerr.CoordinatorLoadInProgress)
		return
	}
	r.respond(req.Token, resp, nil)
}

// read returns the response of a StateMachine to a read.
func (r *Runtime) read(state StateMachine, req *Request) kmsg.Response {
	var out Outcome
	state.Handle(r.stateTime(), req, &out)
	return out.Responses[0].Response
}

// dropCommittedState frees the second StateMachine, and returns the reads that have waited for it.
func (r *Runtime) dropCommittedState() []*Request {
	c := r.committed
	if c == nil {
		return nil
	}
	r.committed = nil
	c.scope.End()
	return c.waiting
}
