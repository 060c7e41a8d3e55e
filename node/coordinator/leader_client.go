package coordinator

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/machine"
)

// LeaderClient sends requests to the leaders of partitions, wherever they are:
//
//	Send --> wait for the end of the batch of events --> on this node:    one for each partition
//	 ^                                                   on another node: one request for all
//	 '----- after a pause, if the error is retriable <---'                 of an API (see apis)
//
// A request may be carried out more than once. After each pause only a few requests for a partition are sent again,
// and the others when one has succeeded. Otherwise thousands of them would take the time in which its coordinator
// could load its log.
type LeaderClient struct {
	m       *machine.Machine
	cluster Cluster
	waiting []*pendingRequest // to be sent by Drained
	results []*pendingRequest // to be reported by Fired

	failed map[Partition][]*pendingRequest // that wait for another attempt; a partition has a timer while it is a key
}

// Cluster is what a LeaderClient needs to know about the nodes.
type Cluster interface {
	// Leader returns the broker id of a partition's leader, or -1 if none is known. local says that
	// it is this node.
	Leader(p Partition) (node int32, local bool)
	// Serve passes a request to a partition that this node leads.
	Serve(p Partition, req kmsg.Request, done func(kmsg.Response, error))
	// Link returns the connection to another node for requests of an API.
	Link(node int32, api int16) Link
}

// Link is implemented by machine.Link.
type Link interface {
	Request(req kmsg.Request, timeout time.Duration, done func(kmsg.Response, error))
}

const (
	sendTimeout = 10 * time.Second // for all attempts together
	retryPause  = 50 * time.Millisecond
	maxRetries  = 8 // for one partition after a pause
)

// retriable are the errors after which a request is sent again, to the leader at that time. Each of
// them means that the leader was not found, or cannot serve the request now.
var retriable = []error{
	machine.ErrUnreachable, machine.ErrDisconnected,
	kerr.UnknownTopicOrPartition, kerr.LeaderNotAvailable, kerr.NotLeaderForPartition,
	kerr.NotEnoughReplicas, kerr.NotEnoughReplicasAfterAppend, kerr.RequestTimedOut, kerr.KafkaStorageError,
	kerr.CoordinatorLoadInProgress, kerr.CoordinatorNotAvailable, kerr.NotCoordinator,
}

// Retriable reports whether a request may succeed if it is sent again.
func Retriable(err error) bool {
	return slices.ContainsFunc(retriable, func(one error) bool { return errors.Is(err, one) })
}

// NewLeaderClient returns a client for a machine.
func NewLeaderClient(m *machine.Machine, c Cluster) *LeaderClient {
	return &LeaderClient{m: m, cluster: c, failed: map[Partition][]*pendingRequest{}}
}

// pendingRequest is a request that has no response yet.
type pendingRequest struct {
	to       Partition
	req      kmsg.Request
	deadline time.Duration
	done     func(kmsg.Response, error)
	cause    *env.Cause

	resp kmsg.Response // of the last attempt; nil: it had none
	err  error
}

// Send sends a request in the version that is set in it. done is called once, in a later step: with
// the response, or with the error of the last attempt.
func (l *LeaderClient) Send(to Partition, req kmsg.Request, done func(kmsg.Response, error)) {
	l.waiting = append(l.waiting, &pendingRequest{
		to: to, req: req, deadline: l.m.Now.Mono + l.timeout(), done: done, cause: l.m.Cause(),
	})
}

// timeout returns the time for all attempts to send a request.
func (l *LeaderClient) timeout() time.Duration {
	return cmp.Or(l.m.Out.Knobs.LeaderTimeout, sendTimeout)
}

// Drained is called at the end of a batch of events. It sends the requests that wait.
func (l *LeaderClient) Drained() {
	if len(l.waiting) == 0 {
		return
	}
	waiting, byDestination := l.waiting, map[destination]*combinedRequest{}
	l.waiting = make([]*pendingRequest, 0, len(waiting))
	var combined []*combinedRequest
	for _, s := range waiting {
		node, local := l.cluster.Leader(s.to)
		to := destination{node: node, local: local, api: s.req.Key(), version: s.req.GetVersion()}
		if local {
			to.partition = s.to
		}
		switch p := byDestination[to]; {
		case node < 0:
			l.attemptDone(s, nil, kerr.LeaderNotAvailable)
		case p != nil && apis[to.api].combine != nil && p.size < cmp.Or(l.m.Out.Knobs.CombinedBytes, maxCombinedSize):
			p.requests = append(p.requests, s)
			p.size += combinedSize(s.req)
		default:
			p = &combinedRequest{to, []*pendingRequest{s}, combinedSize(s.req)}
			byDestination[to], combined = p, append(combined, p)
		}
	}
	for _, p := range combined {
		l.dispatch(p)
	}
}

// destination is equal for requests that can be sent as one.
type destination struct {
	node         int32
	local        bool
	partition    Partition // only if it is on this node
	api, version int16
}

// combinedRequest is several requests of one API that are sent as one.
type combinedRequest struct {
	to       destination
	requests []*pendingRequest
	size     int // sum of combinedSize
}

// dispatch sends a combined request, and ends the attempt of each part with the response.
func (l *LeaderClient) dispatch(p *combinedRequest) {
	if s := p.requests[0]; len(p.requests) == 1 {
		l.transmit(p.to, s.req, func(resp kmsg.Response, err error) { l.attemptDone(s, resp, err) })
		return
	}
	reqs := make([]kmsg.Request, len(p.requests))
	for i, s := range p.requests {
		reqs[i] = s.req
	}
	req, split := apis[p.to.api].combine(reqs)
	l.transmit(p.to, req, func(resp kmsg.Response, err error) {
		for i, s := range p.requests {
			if err != nil {
				l.attemptDone(s, nil, err)
			} else if part := split(resp, i); part != nil {
				l.attemptDone(s, part, nil)
			} else {
				l.attemptDone(s, nil, kerr.UnknownServerError)
			}
		}
	})
}

// transmit passes a request to a partition of this node, or sends it to another node.
func (l *LeaderClient) transmit(to destination, req kmsg.Request, done func(kmsg.Response, error)) {
	if to.local {
		l.cluster.Serve(to.partition, req, done)
		return
	}
	l.cluster.Link(to.node, to.api).Request(req, l.timeout(), done)
}

// attemptDone ends an attempt. After a retriable error the request is sent again until its
// deadline.
func (l *LeaderClient) attemptDone(s *pendingRequest, resp kmsg.Response, err error) {
	if code := apis[s.req.Key()].errorCode; err == nil && code != nil {
		err = kerr.ErrorForCode(code(resp))
	}
	s.resp, s.err = resp, err
	others, hasTimer := l.failed[s.to]
	switch {
	case !Retriable(err):
		l.finish(s)
		if hasTimer {
			l.waiting, l.failed[s.to] = append(l.waiting, others...), nil
		}
	case l.isExpiring(s):
		l.finish(s)
	default:
		l.failed[s.to] = append(others, s)
		if !hasTimer {
			l.retryLater(s.to)
		}
	}
}

func (l *LeaderClient) pause() time.Duration { return cmp.Or(l.m.Out.Knobs.LeaderRetry, retryPause) }

// isExpiring reports whether a request has no time for another pause.
func (l *LeaderClient) isExpiring(s *pendingRequest) bool {
	return l.m.Now.Mono+l.pause() >= s.deadline
}

// retryLater sends the first failed requests for a partition again after a pause. Of the others it ends those that
// cannot wait any longer.
func (l *LeaderClient) retryLater(to Partition) {
	l.m.After(l.pause(), func() {
		all := l.failed[to]
		n := min(len(all), maxRetries)
		l.waiting = append(l.waiting, all[:n]...)
		clear(all[:n])
		rest := slices.DeleteFunc(all[n:], func(s *pendingRequest) bool {
			if l.isExpiring(s) {
				l.finish(s)
			}
			return l.isExpiring(s)
		})
		delete(l.failed, to)
		if len(rest) > 0 {
			l.failed[to] = rest
			l.retryLater(to)
		}
	})
}

// finish reports the result of the last attempt, in a later step.
func (l *LeaderClient) finish(s *pendingRequest) {
	if s.resp != nil {
		s.err = nil // the response has the error code
	}
	l.results = append(l.results, s)
	if len(l.results) == 1 {
		l.m.SetTimer(l, 0)
	}
}

// Fired reports the results of this step, after the code that has produced them has returned.
func (l *LeaderClient) Fired() {
	for i := 0; i < len(l.results); i++ {
		r := l.results[i]
		l.m.Out.For(r.cause, func() { r.done(r.resp, r.err) })
	}
	clear(l.results)
	l.results = l.results[:0]
}
