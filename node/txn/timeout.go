package txn

import (
	"cmp"
	"time"

	"odradek/node/probe"
)

// startTimeout sets the time at which an ongoing transaction is aborted. The transaction may have begun on
// another node, whose clock is ahead of this one.
func (c *Coordinator) startTimeout(t *transaction) {
	age := min(max(c.now.Earliest()-t.started, 0), int64(t.timeout))
	c.timers.Set(timeoutTimer{t}, c.now.Mono+time.Duration(int64(t.timeout)-age)*time.Millisecond)
}

// fenceRetryPause is the pause before an abort that needs a new producer id is tried again.
const fenceRetryPause = 100 * time.Millisecond

// timeoutTimer aborts a transaction that has taken longer than its timeout. Its producer is fenced.
type timeoutTimer struct{ t *transaction }

func (x timeoutTimer) fire(c *Coordinator) {
	if x.t.state == stateOngoing {
		probe.When(x.t.isExhausted(), "txn: a transaction times out in the last epoch of its producer id")
		c.fence(x.t)
	}
}

// maxExpired bounds how many transactional ids expire in one step.
const maxExpired = 1000

// firstExpiryCheck is when a new coordinator looks for expired ids at the latest. After a whole period, they would
// never expire on a partition whose leader changes more often.
const firstExpiryCheck = time.Minute

// expiryTimer removes transactional ids that were not used for Config.Expiration.
type expiryTimer struct{}

func (expiryTimer) fire(c *Coordinator) {
	pause, limit := c.config.ExpirationCheck, c.now.Earliest()-c.config.Expiration.Milliseconds()
	next, room := c.byUpdate.Front(), cmp.Or(c.config.Knobs.ExpiredTransactions, maxExpired)
	for room > 0 && next != nil && next.Value.(*transaction).updated <= limit {
		t := next.Value.(*transaction)
		next = next.Next()
		if !t.isEnding() && t.state != stateOngoing {
			c.records = append(c.records, tombstone(t.id))
			c.forget(t)
			room--
		}
	}
	if room == 0 {
		pause, c.out.HasMore = 0, true
	}
	c.timers.Set(expiryTimer{}, c.now.Mono+pause)
}
