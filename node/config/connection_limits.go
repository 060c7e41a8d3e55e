package config

import (
	"fmt"
	"math"
	"regexp"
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

// ConnectionOverrides returns max.connections.per.ip.overrides: limits by IP address or host name.
func (b *Broker) ConnectionOverrides() map[string]int {
	counts, _ := parseAddressCounts(b.textValue("max.connections.per.ip.overrides")) // Load has checked it
	return counts
}

var addressCountForm = regexp.MustCompile(`^\[?([0-9a-zA-Z\-%._:]+)\]?\s*:\s*(-?[0-9]+)$`)

// parseAddressCounts parses a list of address:number.
func parseAddressCounts(s string) (map[string]int, error) {
	counts := map[string]int{}
	for _, pair := range splitPairs(s) {
		m := addressCountForm.FindStringSubmatch(pair)
		if m == nil {
			return nil, fmt.Errorf("%q is not of the form address:number", pair)
		}
		n, err := parseInt(m[2], 32, "INT")
		if err != nil {
			return nil, fmt.Errorf("%q: %w", pair, err)
		}
		counts[m[1]] = int(n.(int64))
	}
	return counts, nil
}
