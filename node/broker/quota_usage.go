package broker

import (
	"time"

	"odradek/node/access/quota"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/metrics"
	"odradek/node/mutant"
)

// Processing time that a shard cannot measure, because the host spends it on the socket. These are
// estimates.
const (
	requestOverhead = 20 * time.Microsecond
	timePerByte     = time.Nanosecond
)

const (
	// usageShareDelay is the time after which the other shards learn what a client has used in this one.
	usageShareDelay = 100 * time.Millisecond
	// throttleLogInterval is the time between two log lines of a shard about throttled clients.
	throttleLogInterval = time.Minute
)

// quotaUsage is what clients have used of their quotas. A quota is for the whole broker, but the
// connections of a client may belong to several shards. So each shard counts the usage in all of them.
type quotaUsage struct {
	usage     quota.Usage
	unshared  quota.Charges // not yet sent to the other shards
	nextLogAt time.Duration

	stepStart time.Duration // of the step in which the shard worked for the connections in served
	served    []*throttle

	limitsConnections bool // the host has limits for new connections
}

// newQuotaUsage returns the usage of a shard that starts. Of Kafka's windows the newest is incomplete.
func newQuotaUsage(c *config.Broker) quotaUsage {
	windows := c.Int(config.QuotaWindowNum)
	seconds := c.Int(config.QuotaWindowSizeSeconds)
	return quotaUsage{usage: quota.NewUsage(windows-1, seconds)}
}

// chargeQuota counts an amount and returns the throttle time.
func (s *shard) chargeQuota(q quota.Quota, amount float64) time.Duration {
	if q.Rate == 0 {
		return 0
	}
	if s.node.shards > 1 && s.quotas.unshared.Add(q, amount) {
		s.After(usageShareDelay, s.shareUsage)
	}
	wait := s.quotas.usage.Add(s.Now.Mono, q, amount)
	s.throttles[q.Kind] += metrics.One(wait > 0)
	if wait > 0 && s.Now.Mono >= s.quotas.nextLogAt {
		s.quotas.nextLogAt = s.Now.Mono + throttleLogInterval
		s.Out.Logf(env.Info, "%v is above its quota %v=%.12g: throttled for %v", q.Entity, q.Kind, q.Rate, wait)
	}
	return wait
}

// sharedUsage is what clients have used in the sending shard since its last such message.
type sharedUsage struct{ Charges []quota.Charge }

func (s *shard) shareUsage() {
	m := sharedUsage{s.quotas.unshared.Take()}
	for to := 1; to <= s.node.shards; to++ {
		if to != s.Index && !mutant.On("J22") { // J22: a client has its whole quota in each shard
			s.Out.Send(to, m)
		}
	}
}

// Receive counts the usage.
func (m sharedUsage) Receive(s *shard, _ int) {
	for _, c := range m.Charges {
		s.quotas.usage.Add(s.Now.Mono, c.Quota, c.Amount)
	}
}

// chargeTime counts processing time against request_percentage.
func (t *throttle) chargeTime(d time.Duration) { t.charge(quota.Request, 100*d.Seconds()) }

// measureStep notes that the current step works for connections.
func (u *quotaUsage) measureStep(now time.Duration, served ...*throttle) {
	u.stepStart, u.served = now, append(u.served, served...)
}

// chargeLastStep divides the duration of the last step among the connections that it worked for. A
// machine reads no clock, but each step before env.Drained is followed at once by another one.
func (u *quotaUsage) chargeLastStep(now time.Duration) {
	for _, t := range u.served {
		t.chargeTime((now - u.stepStart) / time.Duration(len(u.served)))
	}
	u.forgetStep()
}

func (u *quotaUsage) forgetStep() {
	clear(u.served)
	u.served = u.served[:0]
}

// limitConnections passes the limits for new connections to the host. The first shard does it for all.
func (s *shard) limitConnections() {
	if s.Index != 1 {
		return
	}
	l := env.LimitConnections{ByAddress: s.image.Quotas().AddressRates(), Window: s.quotas.usage.Window, Burst: s.quotas.usage.Burst}
	l.Broker, l.ByListener = s.config.ConnectionRates()
	if len(s.config.Listeners) > 1 {
		l.ExemptListener = s.config.InterBrokerListener
	}
	hasLimits := l.Broker > 0 || len(l.ByListener)+len(l.ByAddress) > 0
	if hasLimits || s.quotas.limitsConnections {
		s.Out.Emit(l)
	}
	s.quotas.limitsConnections = hasLimits
}
