package config

import (
	"math"
	"strconv"
	"strings"
)

const connectionRateKey = "max.connection.creation.rate"

// ConnectionRates returns max.connection.creation.rate of the broker, or 0 if it has none, and that of
// each listener that has one.
func (b *Broker) ConnectionRates() (broker float64, byListener map[string]float64) {
	byListener = map[string]float64{}
	for _, l := range b.Listeners {
		if rate := b.connectionRate("listener.name." + strings.ToLower(l.Name) + "." + connectionRateKey); rate > 0 {
			byListener[l.Name] = rate
		}
	}
	return b.connectionRate(connectionRateKey), byListener
}

// connectionRate returns the limit under a name, or 0. A connection waits for one window at most, so a
// configured 0 allows one per second, as in Kafka.
func (b *Broker) connectionRate(name string) float64 {
	raw, _ := b.rawValue(name)
	n, err := strconv.Atoi(strings.TrimSpace(raw))
	if err != nil || n == math.MaxInt32 {
		return 0
	}
	return float64(max(n, 1))
}
