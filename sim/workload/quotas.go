package workload

import (
	"fmt"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/wire"
	"odradek/sim/cluster"
)

// In a run with quotas the admin client sets some with one request, and removes them with another, again
// and again. They throttle the usual producers and consumers, whose histories must stay valid. They also
// limit a new user each time, by two entities:
//
//	the user                            hiddenRate    applies only if a part of a change is applied
//	the user and the default client id  probeRate     has precedence
//
// A probe of this user produces without regard for throttle times. Whatever the faults are, it must wait
// for them, and never get one of hiddenRate. Without faults a removal must take effect within quotaDelay.
//
// At the end the throttle times of all kinds of quotas are compared with a model (quotas_model.go).
const (
	hiddenRate = 1      // bytes per second
	probeRate  = 10_000 // bytes per second
	probeBytes = 1000   // in each request

	maxProbeThrottle = 2 * time.Second * probeBytes / probeRate // twice the time of a request
	quotaDelay       = time.Second
)

// quotaParams are drawn for the quotas of a run.
type quotaParams struct {
	Interval time.Duration // between two changes, at most
	Windows  int           // quota.window.num; with 1 there is no burst, and each request is throttled
}

func (quotaParams) define() definition {
	return definition{
		help:     "quotas that are set and removed",
		conflict: onlyWithAllMetadata,
		draw:     drawQuotas,
		settings: func(k Params, _ cluster.Params) []config.Setting {
			return []config.Setting{{Key: "quota.window.num", Value: strconv.Itoa(k.Quotas.Windows)}}
		},
		phases: func(e *environment) phases {
			c := &quotaChanges{environment: e}
			return phases{start: func() { c.changeQuotas(0) }, check: c.finish}
		},
	}
}

// drawQuotas adds quotas to a fifth of the runs.
func drawQuotas(k *Params, seed uint64, _ Conditions, always bool) {
	rng := env.RandStream(seed, 0, "quotas")
	if rng.IntN(5) == 0 || always {
		k.Quotas = quotaParams{Interval: time.Duration(200+rng.IntN(600)) * time.Millisecond, Windows: 1 + rng.IntN(2)}
	}
}

// quotaChanges runs the rounds.
type quotaChanges struct {
	*environment
	hasEnded bool // the model has set default quotas, which apply to the last probe too
}

func (c *quotaChanges) finish() error {
	c.hasEnded = true
	c.checkQuotaModel()
	return nil
}

// quotaRound is the quotas of one request, with the probe of their user.
type quotaRound struct {
	*quotaChanges
	user        string
	conn        *nodeClient
	until       time.Duration // the probe ends then at the latest
	removalSent bool
	removedAt   time.Duration // when the removal was acknowledged; 0: it was not
}

// changeQuotas runs the rounds from the n-th on. After a fault quotas may stay until the run ends.
func (c *quotaChanges) changeQuotas(n int) {
	interval := c.params.Quotas.Interval
	if c.stopped {
		return
	}
	q := &quotaRound{quotaChanges: c, user: fmt.Sprintf("limited-%d", n),
		until: c.w.Now() + interval + 2*quotaDelay,
		conn:  newNodeClient(c.w, c.nodes[c.admin.randomNode()], "probe")}
	q.conn.from.Principal = "User:" + q.user
	q.probe(0)
	c.admin.client.send(c.admin.randomNode(), q.change(false), false, func(kmsg.Response, error) {
		c.w.After(c.w.RandomDuration(interval/2, interval), func() { q.remove(func() { c.changeQuotas(n + 1) }) })
	})
}

func (q *quotaRound) remove(next func()) {
	q.removalSent = true
	q.admin.client.send(q.admin.randomNode(), q.change(true), false, func(resp kmsg.Response, err error) {
		if err == nil && wire.ErrorCode(resp) == 0 {
			q.removedAt = q.w.Now()
		}
		q.w.After(q.w.RandomDuration(time.Microsecond, q.params.Quotas.Interval), next)
	})
}

// change returns the request that sets or removes the quotas.
func (q *quotaRound) change(remove bool) kmsg.Request {
	type component = kmsg.AlterClientQuotasRequestEntryEntity
	req := &kmsg.AlterClientQuotasRequest{Version: 1}
	add := func(key string, rate int, entity ...component) {
		req.Entries = append(req.Entries, kmsg.AlterClientQuotasRequestEntry{Entity: entity,
			Ops: []kmsg.AlterClientQuotasRequestEntryOp{{Key: key, Value: float64(rate), Remove: remove}}})
	}
	user := component{Type: "user", Name: &q.user}
	add("producer_byte_rate", hiddenRate, user)
	add("producer_byte_rate", probeRate, user, component{Type: "client-id"})
	for _, p := range q.producers.all { // a throttle time stays below the shortest request timeout
		add("producer_byte_rate", 200_000<<q.w.Rand.IntN(3), component{Type: "client-id", Name: &p.client.name})
	}
	for i := range q.params.Log.Consumers {
		add("consumer_byte_rate", 5_000<<q.w.Rand.IntN(5), component{Type: "client-id", Name: new(consumerName(i))})
	}
	return req
}

// probe sends requests until the quota is removed or the connection ends. They count although their topic
// does not exist. The first response must not arrive before earliest.
func (q *quotaRound) probe(earliest time.Duration) {
	req := &kmsg.ProduceRequest{Version: 9, Acks: 1, Topics: []kmsg.ProduceRequestTopic{
		{Topic: "missing", Partitions: []kmsg.ProduceRequestTopicPartition{{Records: make([]byte, probeBytes)}}}}}
	sent := q.w.Now()
	q.conn.send(req, false, func(resp kmsg.Response, err error) {
		if err != nil || q.hasEnded {
			q.conn.close()
			return
		}
		throttle := time.Duration(resp.(*kmsg.ProduceResponse).ThrottleMillis) * time.Millisecond
		q.check(earliest, throttle)
		q.w.After(q.w.RandomDuration(time.Microsecond, 10*time.Millisecond), func() {
			if q.conn.conn == nil || q.w.Now() > q.until || (q.removedAt > 0 && throttle == 0) {
				q.conn.close()
				return
			}
			q.probe(sent + throttle/2 - time.Millisecond) // clocks drift, and throttle times are rounded
		})
	})
}

// check checks the arrival and the throttle time of a response.
func (q *quotaRound) check(earliest, throttle time.Duration) {
	switch {
	case q.w.Now() < earliest && !q.removalSent:
		q.reportError("user %s got a response during its throttle time", q.user)
	case throttle > maxProbeThrottle:
		q.reportError("user %s was throttled for %v after %d bytes, but has a quota of %d per second or none",
			q.user, throttle, probeBytes, probeRate)
	case throttle > 0 && q.undisturbed() && (!q.stopped || !q.conditions.Restarts) && q.removedAt > 0 &&
		q.w.Now() > q.removedAt+quotaDelay:
		q.reportError("user %s was throttled %v after the removal of its quota", q.user, q.w.Now()-q.removedAt)
	}
}
