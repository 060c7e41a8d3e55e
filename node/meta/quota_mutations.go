package meta

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access/quota"
)

// mutationQuota is the quota of the request that is being decided. The zero value has no limit.
type mutationQuota struct {
	quota    quota.Quota
	now      time.Duration
	isStrict bool          // topics above the quota are refused; otherwise the client only has to wait
	throttle time.Duration // for the response
}

// mutationLimiter applies controller_mutation_rate. The usage is not in the log: another controller begins with
// full quotas.
type mutationLimiter struct {
	usage   quota.Usage
	request mutationQuota
}

// begin sets the quota of the request that is decided next. A client that does not wait, for instance by using new
// connections, is treated strictly in any case.
func (l *mutationLimiter) begin(now time.Duration, q quota.Quota, isStrict bool) {
	avoidsWaiting := l.usage.Throttle(now, q) > l.usage.Burst
	l.request = mutationQuota{quota: q, now: now, isStrict: isStrict || avoidsWaiting}
}

// end returns the throttle time of the request. Later decisions have no limit.
func (l *mutationLimiter) end() time.Duration {
	throttle := l.request.throttle
	l.request = mutationQuota{}
	return throttle
}

// WithQuota makes the decision on a client's request within its controller_mutation_rate, and sets the
// throttle time of the response. Requests from version since on are refused above the quota.
func (c *Controller) WithQuota(
	now time.Duration, client quota.Client, req kmsg.Request, since int16,
	decide func(kmsg.Request) ([]Record, kmsg.Response),
) ([]Record, kmsg.Response) {
	c.mutations.begin(now, c.image.quotas.Find(quota.Mutation, client), req.GetVersion() >= since)
	records, resp := decide(req)
	throttle := c.mutations.end()
	resp.(kmsg.SetThrottleResponse).SetThrottle(int32(throttle.Milliseconds()))
	return records, resp
}

// count counts the partitions of one topic that are created or deleted, or refuses them. A
// client within its quota may exceed it by one topic of any size.
func (l *mutationLimiter) count(partitions int) *responseError {
	m := &l.request
	if !m.isStrict {
		m.throttle = l.usage.Add(m.now, m.quota, float64(partitions))
		return nil
	}
	m.throttle = l.usage.Throttle(m.now, m.quota)
	if m.throttle > 0 {
		return &responseError{code: kerr.ThrottlingQuotaExceeded}
	}
	l.usage.Add(m.now, m.quota, float64(partitions))
	return nil
}
