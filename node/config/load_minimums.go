package config

// usableMinimums are limits below which ordinary requests fail. Kafka accepts such values, so they are warnings.
var usableMinimums = []struct {
	key     string
	minimum int64
	effect  string
}{
	{"socket.request.max.bytes", 64 << 10, "a larger request closes its connection, also that of another node"},
	{"sasl.server.max.receive.size", 1 << 10, "a login with a larger message fails"},
	{"message.max.bytes", 1 << 10, "larger batches of records are refused"},
	{"max.connections", 10, "other brokers need some of these connections"},
	{"max.connections.per.ip", 5, "it also applies to other brokers, which need several connections"},
	{"connections.max.idle.ms", 1000, "connections are closed between requests, also those of other nodes"},
}

// warnOfTinyLimits warns of limits with which a cluster hardly works.
func (l *loader) warnOfTinyLimits(b *Broker) {
	for _, m := range usableMinimums {
		s, isGiven := l.given[m.key]
		value := b.intValue(m.key)
		isDisabled := value < 0 || (value == 0 && m.key == "max.connections.per.ip") // only the overrides count
		if isGiven && !isDisabled && value < m.minimum {
			l.addWarning(s, "%s=%d is very low: %s. Remove it, or set at least %d", m.key, value, m.effect, m.minimum)
		}
	}
}
