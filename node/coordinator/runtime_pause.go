package coordinator

import (
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
)

// A Runtime is paused while its log cannot be written, for example with fewer replicas in sync than
// min.insync.replicas. No request waits for the end of a pause:
//
//	Access of the request   arrives during the pause                      waits when the pause begins
//	Reads, ReadsLatest      answered from the committed state             the same
//	Writes                  refused, without effect                       gets an error; may be committed later
//	MayWrite                handled if all is committed, else refused     the same
//
// The monotonic time of the StateMachine stands still, so that no client misses a deadline because it was refused.

// pause is the state of a Runtime whose log cannot be written.
type pause struct {
	reason *kerr.Error // for requests; nil: the Runtime is not paused
	since  time.Duration
	total  time.Duration // of all pauses that have ended
}

// retryInterval is how often a paused Runtime checks its log.
const retryInterval = 100 * time.Millisecond

// LogChanged tells the Runtime that the result of Log.CheckAppend may have changed.
func (r *Runtime) LogChanged() {
	if r.active && r.isPaused() != (r.log.CheckAppend() != nil) {
		r.m.SetTimer(retryTimer{r}, 0)
	}
}

func (r *Runtime) isPaused() bool { return r.pause.reason != nil }

// stateMono returns the monotonic time of the StateMachine.
func (r *Runtime) stateMono() time.Duration {
	if r.isPaused() {
		return r.pause.since - r.pause.total
	}
	return r.m.Now.Mono - r.pause.total
}

// retryTimer is the timer for the next check of the log.
type retryTimer struct{ r *Runtime }

// Fired begins or ends a pause.
func (x retryTimer) Fired() {
	x.r.checkLog()
	if x.r.isPaused() && !x.r.scope.HasEnded() {
		x.r.m.SetTimer(x, retryInterval)
	}
}

// checkLog begins or ends a pause, as the log requires.
func (r *Runtime) checkLog() {
	reason := r.log.CheckAppend()
	if reason != nil {
		r.beginPause(reason)
	} else if r.isPaused() {
		r.endPause()
	}
}

// beginPause answers all requests that wait, unless the Runtime is paused already.
func (r *Runtime) beginPause(reason error) {
	if r.isPaused() {
		return
	}
	r.pause.reason, r.pause.since = errorForRequests(reason), r.m.Now.Mono
	r.host.AppendRejected(reason)
	r.m.Timers.Cancel(r)
	r.m.SetTimer(retryTimer{r}, retryInterval)
	for _, token := range slices.Sorted(maps.Keys(r.requests)) {
		if x, waits := r.requests[token]; waits && x.req.Access.isRead() {
			r.readCommitted(x.req)
		} else {
			r.respond(token, nil, kerr.RequestTimedOut)
		}
	}
}

// endPause continues with the batches and the timers that have waited.
func (r *Runtime) endPause() {
	r.pause = pause{total: r.pause.total + r.m.Now.Mono - r.pause.since}
	reads := r.dropCommittedState()
	r.setTimer()
	r.appendQueued()
	r.continueWork()
	for _, req := range reads {
		if !r.scope.HasEnded() {
			r.handle(req)
		}
	}
}

// handlePaused answers a request during a pause.
func (r *Runtime) handlePaused(req *Request) {
	if req.Access.isRead() {
		r.readCommitted(req)
		return
	}
	reason := r.pause.reason
	if req.Access == MayWrite && !r.isAhead() {
		r.handle(req)
	}
	r.respond(req.Token, nil, reason) // unless it has its response
}

// isAhead reports whether the StateMachine has changes that are not committed.
func (r *Runtime) isAhead() bool { return len(r.queue) > 0 || r.lastOffset >= r.log.HighWatermark() }
