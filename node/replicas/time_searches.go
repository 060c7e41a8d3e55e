package replicas

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
)

const (
	parallelSearches = 16               // of a principal with a quota. Each holds a batch
	maxSearchWait    = 30 * time.Second // after which a partition of a request gets REQUEST_TIMED_OUT
)

// timeSearches are the lookups by time of the principals that have a quota for request time, in the order of their
// arrival. One request may read a batch of every partition, so its parts are admitted a few at a time, while the
// principal has no excess.
//
// Invariant: a task runs serveAll for each key.
type timeSearches map[string][]timeSearch

// timeSearch is a request that waits.
type timeSearch struct {
	parts    []OffsetsPart
	cause    *env.Cause
	deadline time.Duration
	reply    func([]OffsetsResult)
}

// add queues a request of the current cause.
func (all timeSearches) add(s *Set, q OffsetsRequest, reply func([]OffsetsResult)) {
	principal := s.Cause().Principal
	all[principal] = append(all[principal], timeSearch{q.Parts, s.Cause(), s.Now.Mono + maxSearchWait, reply})
	if len(all[principal]) == 1 {
		s.Start(func(t *env.Task) error { return all.serveAll(t, s, principal) }, func(error) {})
	}
}

// serveAll serves the requests of a principal, until there are none.
func (all timeSearches) serveAll(t *env.Task, s *Set, principal string) error {
	for len(all[principal]) > 0 {
		x := all[principal][0]
		if err := x.serve(t, s); err != nil {
			return err
		}
		all[principal][0] = timeSearch{}
		all[principal] = all[principal][1:]
	}
	delete(all, principal)
	return nil
}

// serve looks up the parts, and replies.
func (x timeSearch) serve(t *env.Task, s *Set) error {
	t.SetCause(x.cause)
	isOverdue := func() bool { return s.Now.Mono >= x.deadline }
	results := make([]OffsetsResult, 0, len(x.parts))
	for parts := range slices.Chunk(x.parts, parallelSearches) {
		if err := s.AwaitQuota(t, isOverdue); err != nil {
			return err
		}
		if isOverdue() {
			break
		}
		want := len(results) + len(parts)
		OffsetsRequest{parts}.lookUp(s, func(some []OffsetsResult) { results = append(results, some...) })
		if err := t.Await(func() bool { return len(results) == want }); err != nil {
			return err
		}
	}
	for len(results) < len(x.parts) {
		results = append(results, OffsetsResult{Code: kerr.RequestTimedOut.Code, Offset: -1, Timestamp: -1, Epoch: -1})
	}
	x.reply(results)
	return nil
}
