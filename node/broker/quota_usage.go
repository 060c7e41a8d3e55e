package broker

import (
	"time"

	"odradek/node/access/quota"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/metrics"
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

// quotas counts what clients have used of their quotas. A quota is for the whole broker, but the
// connections of a client may belong to several shards. So each shard counts the usage in all of them.
type quotas struct {
	machine *machine.Machine
	image   *meta.Image
	shards  int

	usage        quota.Usage
	unshared     quota.Charges            // not yet sent to the other shards
	unsharedWork quota.Charges            // the same for Charge
	throttles    [quota.Request + 1]int64 // times that a client was above a quota of each kind
	nextLogAt    time.Duration

	stepStart time.Duration // of the step in which the shard worked for the connections in served
	served    []*throttle

	limitsConnections bool // the host has limits for new connections
}

// newQuotas returns the quotas of a shard that starts. Of Kafka's windows the newest is incomplete.
func newQuotas(m *machine.Machine, n *node, image *meta.Image) *quotas {
	usage := quota.NewUsage(n.config.Int(config.QuotaWindowNum)-1, n.config.Int(config.QuotaWindowSizeSeconds))
	return &quotas{machine: m, image: image, shards: n.shards, usage: usage}
}

// charge counts an amount and returns the throttle time.
func (qs *quotas) charge(q quota.Quota, amount float64) time.Duration {
	if q.Rate == 0 {
		return 0
	}
	if qs.shards > 1 && qs.unshared.Add(q, amount) {
		qs.machine.After(usageShareDelay, qs.shareUsage)
	}
	wait := qs.usage.Add(qs.machine.Now.Mono, q, amount)
	qs.reportThrottle(q, wait)
	return wait
}

// reportThrottle counts and logs that a client is above a quota, unless its throttle time is 0.
func (qs *quotas) reportThrottle(q quota.Quota, wait time.Duration) {
	now := qs.machine.Now.Mono
	qs.throttles[q.Kind] += metrics.One(wait > 0)
	if wait > 0 && now >= qs.nextLogAt {
		qs.nextLogAt = now + throttleLogInterval
		qs.machine.Out.Logf(env.Info, "%v is above its quota %v=%.12g: throttled for %v",
			q.Entity, q.Kind, q.Rate, wait)
	}
}

// sharedUsage is what clients have used in the sending shard since its last such message.
type sharedUsage struct{ Charges []quota.Charge }

func (qs *quotas) shareUsage() { qs.sendToOtherShards(sharedUsage{qs.unshared.Take()}) }

func (qs *quotas) sendToOtherShards(m any) {
	for to := 1; to <= qs.shards; to++ {
		if to != qs.machine.Index {
			qs.machine.Out.Send(to, m)
		}
	}
}

// Receive counts the usage.
func (m sharedUsage) Receive(qs *quotas, _ int) {
	for _, c := range m.Charges {
		qs.usage.Add(qs.machine.Now.Mono, c.Quota, c.Amount)
	}
}

// measureStep notes that the current step works for connections.
func (qs *quotas) measureStep(served ...*throttle) {
	qs.stepStart, qs.served = qs.machine.Now.Mono, append(qs.served, served...)
}

// isMeasuring reports whether the last step worked for connections with quotas.
func (qs *quotas) isMeasuring() bool { return len(qs.served) > 0 }

// chargeLastStep divides the duration of the last step among the connections that it worked for. A
// machine reads no clock, but each step before env.Drained is followed at once by another one.
func (qs *quotas) chargeLastStep() {
	for _, t := range qs.served {
		t.chargeTime((qs.machine.Now.Mono - qs.stepStart) / time.Duration(len(qs.served)))
	}
	qs.forgetStep()
}

func (qs *quotas) forgetStep() {
	clear(qs.served)
	qs.served = qs.served[:0]
}

// limitConnections passes the limits for new connections to the host. The first shard does it for all.
func (qs *quotas) limitConnections(c *config.Broker) {
	if qs.machine.Index != 1 {
		return
	}
	l := env.LimitConnections{
		ByAddress: qs.image.Quotas().AddressRates(), Window: qs.usage.Window, Burst: qs.usage.Burst,
	}
	l.Broker, l.ByListener = c.ConnectionRates()
	if len(c.Listeners) > 1 {
		l.ExemptListener = c.InterBrokerListener
	}
	hasLimits := l.Broker > 0 || len(l.ByListener)+len(l.ByAddress) > 0
	if hasLimits || qs.limitsConnections {
		qs.machine.Out.Emit(l)
	}
	qs.limitsConnections = hasLimits
}

func (qs *quotas) addMetrics(out *machine.Scrape) {
	for kind, n := range qs.throttles {
		out.Add(metrics.Throttles, n, quota.Kind(kind).String())
	}
}
