package config

import (
	"fmt"
	"slices"
)

// rule is a condition on several keys (Kafka's KafkaConfig.validateValues). violation returns what
// is wrong, or "".
type rule struct {
	keys      []string
	violation func(b *Broker) string
}

// rules are the conditions on keys of brokers.
var rules = append([]rule{
	{[]string{"log.roll.ms"}, func(b *Broker) string {
		return messageIf(b.topicDefaultInt("segment.ms") < 1, "log.roll.ms must be at least 1")
	}},
	{[]string{"log.roll.jitter.ms"}, func(b *Broker) string {
		return messageIf(b.topicDefaultInt("segment.jitter.ms") < 0, "log.roll.jitter.ms must not be negative")
	}},
	{synonymFamilies[0], func(b *Broker) string {
		return messageIf(b.topicDefaultInt("retention.ms") == 0,
			"log.retention.ms, log.retention.minutes and log.retention.hours must be -1 or at least 1")
	}},
	{[]string{"log.cleaner.dedupe.buffer.size", "log.cleaner.threads"}, func(b *Broker) string {
		size := b.intValue("log.cleaner.dedupe.buffer.size") / max(b.intValue("log.cleaner.threads"), 1)
		return messageIf(size <= 1<<20,
			"log.cleaner.dedupe.buffer.size must be more than 1 MiB for each of log.cleaner.threads")
	}},
	{[]string{"replica.fetch.wait.max.ms", "replica.socket.timeout.ms"}, func(b *Broker) string {
		return b.requireAtMost("replica.fetch.wait.max.ms", "replica.socket.timeout.ms")
	}},
	{[]string{"replica.fetch.wait.max.ms", "replica.lag.time.max.ms"}, func(b *Broker) string {
		return b.requireAtMost("replica.fetch.wait.max.ms", "replica.lag.time.max.ms")
	}},
	{[]string{"queued.max.request.bytes", "socket.request.max.bytes"}, func(b *Broker) string {
		if b.intValue("queued.max.request.bytes") <= 0 {
			return ""
		}
		return b.requireAtMost("socket.request.max.bytes", "queued.max.request.bytes")
	}},
	{[]string{"max.connections.per.ip.overrides"}, func(b *Broker) string {
		_, err := parseAddressCounts(b.textValue("max.connections.per.ip.overrides"))
		return messageIf(err != nil, fmt.Sprintf("max.connections.per.ip.overrides: %v", err))
	}},
	{[]string{"max.connections.per.ip"}, func(b *Broker) string {
		none := b.intValue("max.connections.per.ip") == 0 && b.textValue("max.connections.per.ip.overrides") == ""
		return messageIf(none, "max.connections.per.ip can be 0 only with max.connections.per.ip.overrides")
	}},
	{[]string{"connection.failed.authentication.delay.ms", "connections.max.idle.ms"}, func(b *Broker) string {
		idle := b.intValue("connections.max.idle.ms")
		late := idle >= 0 && b.intValue("connection.failed.authentication.delay.ms") >= idle
		return messageIf(late, "connection.failed.authentication.delay.ms must be less than connections.max.idle.ms")
	}},
	{[]string{"group.coordinator.rebalance.protocols"}, func(b *Broker) string {
		hasClassic := slices.Contains(b.listValue("group.coordinator.rebalance.protocols"), "classic")
		return messageIf(!hasClassic, "group.coordinator.rebalance.protocols must contain classic")
	}},
	{[]string{"broker.id", "node.id"}, func(b *Broker) string {
		return messageIf(b.intValue("broker.id") != b.intValue("node.id"), "broker.id and node.id must be equal")
	}},
	{[]string{"process.roles"}, func(b *Broker) string {
		return messageIf(len(b.listValue("process.roles")) == 0, "process.roles is empty")
	}},
}, groupRules()...)

// startRules apply only to server.properties. Kafka accepts dynamic configs that violate them.
var startRules = []rule{
	{[]string{"cordoned.log.dirs"}, checkCordonedDirs}, // at runtime: ValidateCordon
	{[]string{"log.cleaner.min.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms"}, func(b *Broker) string {
		return b.requireAtMost("log.cleaner.min.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms")
	}},
	{[]string{"max.connections"}, func(b *Broker) string {
		return messageIf(b.MaxConnections == 0, "max.connections must be at least 1: remove it for no limit")
	}},
	{[]string{"broker.heartbeat.interval.ms", "broker.session.timeout.ms"}, func(b *Broker) string {
		// The timeout of a node that is only a broker has no effect: that of the controller counts.
		isLate := b.IsBroker() && b.IsController() &&
			b.intValue("broker.heartbeat.interval.ms") >= b.intValue("broker.session.timeout.ms")
		return messageIf(isLate, "broker.heartbeat.interval.ms must be less than broker.session.timeout.ms")
	}},
}

// messageIf returns the message if the condition is true, or else "".
func messageIf(condition bool, reason string) string {
	if condition {
		return reason
	}
	return ""
}

// topicDefaultInt returns the broker's default for a topic's key.
func (b *Broker) topicDefaultInt(name string) int64 { return topicView{b: b}.intValue(name) }

// requireAtMost returns a message if the value of the key smaller exceeds that of the key greater.
func (b *Broker) requireAtMost(smaller, greater string) string {
	return messageIf(b.intValue(smaller) > b.intValue(greater), fmt.Sprintf("%s must be at most %s", smaller, greater))
}

// checkCordonedDirs returns a message if cordoned.log.dirs names an unknown directory.
func checkCordonedDirs(b *Broker) string {
	cordoned := b.listValue("cordoned.log.dirs")
	if slices.Equal(cordoned, []string{"*"}) {
		return ""
	}
	for _, dir := range cordoned {
		if !slices.Contains(b.LogDirs, dir) {
			return fmt.Sprintf("cordoned.log.dirs: %q is not a log directory", dir)
		}
	}
	return ""
}

// checkRules checks all rules.
func (l *loader) checkRules(b *Broker) {
	for _, r := range slices.Concat(rules, startRules) {
		if reason := r.violation(b); reason != "" {
			l.addError(fmt.Errorf("%s", reason), r.keys...)
		}
	}
}
