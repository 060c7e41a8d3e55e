package quota

import (
	"cmp"
	"net/netip"
	"time"

	"odradek/node/env"
)

// AddressRates returns the quotas of IP addresses. The zero address has the default.
func (l *Limits) AddressRates() map[netip.Addr]float64 {
	if l.counts[Connection] == 0 {
		return nil
	}
	rates := map[netip.Addr]float64{}
	for _, e := range l.Entities() {
		if e.IP.IsSet {
			ip, _ := netip.ParseAddr(e.IP.Value) // NewEntity has checked it; only the default fails
			rates[ip.Unmap()] = l.rates[e][Connection]
		}
	}
	return rates
}

// ConnectionRates decides when a node accepts new connections (KIP-612). The zero value has no limits.
type ConnectionRates struct {
	limits env.LimitConnections
	usage  Usage
}

// Configure replaces the limits.
func (r *ConnectionRates) Configure(l env.LimitConnections) {
	r.limits, r.usage.Window, r.usage.Burst = l, l.Window, l.Burst
}

// Admit counts a new connection. If ok, the listener waits for the delay before it serves this
// connection and accepts the next one. Otherwise the IP address is above its quota: the connection is
// not counted, and is closed after the delay.
func (r *ConnectionRates) Admit(now time.Duration, listener string, ip netip.Addr) (delay time.Duration, ok bool) {
	if rate := cmp.Or(r.limits.ByAddress[ip.Unmap()], r.limits.ByAddress[netip.Addr{}]); rate > 0 {
		q := connectionQuota(ip.Unmap().String(), rate)
		if delay := r.usage.Throttle(now, q); delay > 0 {
			return delay, false
		}
		r.usage.Add(now, q, 1)
	}
	delay = r.usage.Add(now, connectionQuota("listener "+listener, r.limits.ByListener[listener]), 1)
	if listener != r.limits.ExemptListener {
		delay = max(delay, r.usage.Add(now, connectionQuota("broker", r.limits.Broker), 1))
	}
	return delay, true
}

// connectionQuota returns the quota of an address, of a listener or of the broker.
func connectionQuota(name string, rate float64) Quota {
	return Quota{Account{Connection, Entity{IP: Name{true, name}}}, rate}
}
