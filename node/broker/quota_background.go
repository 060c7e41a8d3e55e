package broker

// The methods of this file are machine.Quotas. They count work whose time no step of a connection measures: the
// reading of records, and loads from the object store. That time is estimated, so that a pause of the process cannot
// inflate it. Therefore, unlike measured time, it counts in full.

import (
	"slices"
	"time"

	"odradek/node/access/quota"
	"odradek/node/env"
)

// quotaOf returns a quota of a cause.
func (qs *quotas) quotaOf(kind quota.Kind, c *env.Cause) quota.Quota {
	if c.IsBroker {
		return quota.Quota{}
	}
	return qs.image.Quotas().Find(kind, quota.Client{Principal: c.Principal, ID: c.ClientID})
}

// Charge counts processing time, unless the duration of the current step is counted for the same account.
func (qs *quotas) Charge(c *env.Cause, d time.Duration) {
	q := qs.quotaOf(quota.Request, c)
	isMeasured := func(t *throttle) bool { return t.quotas[quota.Request] == q }
	if !slices.ContainsFunc(qs.served, isMeasured) {
		qs.addWork(q, d)
	}
}

// ChargeFuture counts processing time that is not a part of the current step.
func (qs *quotas) ChargeFuture(c *env.Cause, d time.Duration) {
	qs.addWork(qs.quotaOf(quota.Request, c), d)
}

func (qs *quotas) addWork(q quota.Quota, d time.Duration) {
	if q.Rate == 0 {
		return
	}
	amount := 100 * d.Seconds()
	if qs.shards > 1 && qs.unsharedWork.Add(q, amount) {
		qs.machine.After(usageShareDelay, qs.shareWork)
	}
	qs.reportThrottle(q, qs.usage.AddUncapped(qs.machine.Now.Mono, q, amount))
}

// Excess returns the throttle time beyond one window. Requests alone never cause that much, so they do not starve the
// client's other work.
func (qs *quotas) Excess(c *env.Cause) (excess time.Duration, hasQuota bool) {
	q := qs.quotaOf(quota.Request, c)
	return max(0, qs.usage.Throttle(qs.machine.Now.Mono, q)-qs.usage.Window), q.Rate != 0
}

// ChargeProduced counts bytes as if the client had sent them in a Produce request.
func (qs *quotas) ChargeProduced(c *env.Cause, bytes int) {
	qs.charge(qs.quotaOf(quota.Produce, c), float64(bytes))
}

// ProducedExcess returns the throttle time beyond one window. A throttled producer keeps its throttle time above 0,
// and would starve the records that wait for that.
func (qs *quotas) ProducedExcess(c *env.Cause) time.Duration {
	return max(0, qs.usage.Throttle(qs.machine.Now.Mono, qs.quotaOf(quota.Produce, c))-qs.usage.Window)
}

// sharedWork is sharedUsage for Charge.
type sharedWork struct{ Charges []quota.Charge }

func (qs *quotas) shareWork() { qs.sendToOtherShards(sharedWork{qs.unsharedWork.Take()}) }

// Receive counts the work.
func (m sharedWork) Receive(qs *quotas, _ int) {
	for _, c := range m.Charges {
		qs.usage.AddUncapped(qs.machine.Now.Mono, c.Quota, c.Amount)
	}
}
