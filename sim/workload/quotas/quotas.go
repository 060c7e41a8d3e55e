package quotas

import (
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
	"odradek/sim/workload/client"
	"odradek/sim/workload/logs"
)

// The quotas of a round, and the limits that its probe checks.
const (
	hiddenRate = 1      // bytes per second
	probeRate  = 10_000 // bytes per second
	probeBytes = 1000   // in each request

	maxProbeThrottle = 2 * time.Second * probeBytes / probeRate // twice the time of a request
	quotaDelay       = time.Second
)

// Phases returns what the clients do in a run.
func Phases(e *client.Env, log *logs.Workload) client.Phases {
	c := &quotaChanges{Env: e, log: log}
	return client.Phases{Start: func() { e.StartScript(c.run) }, Check: c.finish}
}

// quotaChanges runs the rounds.
type quotaChanges struct {
	*client.Env
	log      *logs.Workload
	hasEnded bool // the model has set default quotas, which apply to the last probe too
}

func (c *quotaChanges) finish() error {
	c.hasEnded = true
	checkQuotaModel(c.Env)
	return nil
}

// quotaRound is the quotas of one request, with the probe of their user.
type quotaRound struct {
	*quotaChanges
	user        string
	conn        *client.Conn
	until       time.Duration // the probe ends then at the latest
	removalSent bool
	removedAt   time.Duration // when the removal was acknowledged; 0: it was not
}

// run plays rounds until the workload stops. After a fault quotas may stay until the run ends.
func (c *quotaChanges) run(s *client.Script) {
	interval := c.Params.Quotas.Interval
	for n := 0; !c.Stopped; n++ {
		q := &quotaRound{
			quotaChanges: c, user: fmt.Sprintf("limited-%d", n), until: c.World.Now() + interval + 2*quotaDelay,
			conn: client.NewConn(c.World, c.Nodes[c.RandomNode()], "probe"),
		}
		q.conn.From.Principal = "User:" + q.user
		c.StartScript(q.probe)
		_, _ = s.Call(c.Admin.Client, c.RandomNode(), q.change(false)) // any outcome is allowed
		s.Sleep(interval)
		q.removalSent = true
		resp, err := s.Call(c.Admin.Client, c.RandomNode(), q.change(true))
		if err == nil && wire.ErrorCode(resp) == 0 {
			q.removedAt = c.World.Now()
		}
		s.SleepBetween(time.Microsecond, interval)
	}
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
	for _, name := range q.log.ProducerNames() { // a throttle time stays below the shortest request timeout
		add("producer_byte_rate", 200_000<<q.World.Rand.IntN(3), component{Type: "client-id", Name: &name})
	}
	for i := range q.Params.Log.Consumers {
		add(
			"consumer_byte_rate",
			5_000<<q.World.Rand.IntN(5),
			component{Type: "client-id", Name: new(logs.ConsumerName(i))},
		)
	}
	return req
}

// probe sends requests until the quota is removed or the connection ends.
func (q *quotaRound) probe(s *client.Script) {
	req := missingTopicRequest()
	var earliest time.Duration // at which the next response may arrive
	for {
		sent := q.World.Now()
		resp, err := s.CallOn(q.conn, req)
		if err != nil || q.hasEnded {
			break
		}
		throttle := time.Duration(resp.(*kmsg.ProduceResponse).ThrottleMillis) * time.Millisecond
		q.check(earliest, throttle)
		s.SleepBetween(time.Microsecond, 10*time.Millisecond)
		if q.conn.HasEnded() || q.World.Now() > q.until || (q.removedAt > 0 && throttle == 0) {
			break
		}
		earliest = sent + throttle/2 - time.Millisecond // clocks drift, and throttle times are rounded
	}
	q.conn.Close()
}

// check checks the arrival and the throttle time of a response.
func (q *quotaRound) check(earliest, throttle time.Duration) {
	switch {
	case q.World.Now() < earliest && !q.removalSent:
		q.ReportError("user %s got a response during its throttle time", q.user)
	case throttle > maxProbeThrottle:
		q.ReportError("user %s was throttled for %v after %d bytes, but has a quota of %d per second or none",
			q.user, throttle, probeBytes, probeRate)
	case throttle > 0 && q.HasStableLeaders() && (!q.Stopped || !q.Conditions.Restarts) && q.removedAt > 0 &&
		q.World.Now() > q.removedAt+quotaDelay:
		q.ReportError("user %s was throttled %v after the removal of its quota", q.user, q.World.Now()-q.removedAt)
	}
}
