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

// WithQuota makes the decision on a client's request within its controller_mutation_rate, and sets the
// throttle time of the response. Requests from version since on are refused above the quota.
func (c *Controller) WithQuota(now time.Duration, client quota.Client, req kmsg.Request, since int16, decide func(kmsg.Request) ([]Record, kmsg.Response)) ([]Record, kmsg.Response) {
	q := c.image.quotas.Find(quota.Mutation, client)
	avoidsWaiting := c.mutations.Throttle(now, q) > c.mutations.Burst // for instance with new connections
	c.mutationQuota = mutationQuota{quota: q, now: now, isStrict: req.GetVersion() >= since || avoidsWaiting}
	records, resp := decide(req)
	resp.(kmsg.SetThrottleResponse).SetThrottle(int32(c.mutationQuota.throttle.Milliseconds()))
	c.mutationQuota = mutationQuota{}
	return records, resp
}

// countMutations counts the partitions of one topic that are created or deleted, or refuses them. A
// client within its quota may exceed it by one topic of any size.
func (c *Controller) countMutations(partitions int) *responseError {
	m := &c.mutationQuota
	if !m.isStrict {
		m.throttle = c.mutations.Add(m.now, m.quota, float64(partitions))
		return nil
	}
	if m.throttle = c.mutations.Throttle(m.now, m.quota); m.throttle > 0 {
		return &responseError{code: kerr.ThrottlingQuotaExceeded}
	}
	c.mutations.Add(m.now, m.quota, float64(partitions))
	return nil
}
