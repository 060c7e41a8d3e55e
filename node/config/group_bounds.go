package config

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// boundedGroupKeys are the keys of groups whose value is limited by the broker. For
// consumer.session.timeout.ms the broker has the default in group.consumer.session.timeout.ms, and
// the limits in group.consumer.min.session.timeout.ms and group.consumer.max.session.timeout.ms.
var boundedGroupKeys = []string{
	"consumer.heartbeat.interval.ms", "consumer.session.timeout.ms", "consumer.assignment.interval.ms",
	"share.heartbeat.interval.ms", "share.session.timeout.ms", "share.assignment.interval.ms",
	"share.record.lock.duration.ms", "share.delivery.count.limit", "share.partition.max.record.locks",
	"streams.heartbeat.interval.ms", "streams.session.timeout.ms", "streams.assignment.interval.ms",
	"streams.num.standby.replicas", "streams.num.warmup.replicas", "streams.task.offset.interval.ms",
}

// boundsOf returns the broker's keys with the default, the minimum and the maximum of such a key.
// The minimum or the maximum may be missing ("").
func boundsOf(name string) (defaultKey, minKey, maxKey string) {
	kind, rest, _ := strings.Cut(name, ".")
	end := strings.TrimPrefix(rest, "num.")
	defaultKey, minKey, maxKey = "group."+name, "group."+kind+".min."+end, "group."+kind+".max."+end
	if findKey(brokerKeys, minKey) == nil {
		minKey = ""
	}
	if findKey(brokerKeys, maxKey) == nil {
		maxKey = ""
	}
	return defaultKey, minKey, maxKey
}

// groupRules returns rules for the broker: each default is within its limits, heartbeat
// intervals are shorter than session timeouts, and each member of a share group can have a session.
func groupRules() (all []rule) {
	for _, name := range boundedGroupKeys {
		defaultKey, minKey, maxKey := boundsOf(name)
		if minKey != "" {
			all = append(all, rule{[]string{defaultKey, minKey}, func(b *Broker) string {
				return b.requireAtMost(minKey, defaultKey)
			}})
		}
		if maxKey != "" {
			all = append(all, rule{[]string{defaultKey, maxKey}, func(b *Broker) string {
				return b.requireAtMost(defaultKey, maxKey)
			}})
		}
	}
	for _, kind := range []string{"consumer", "share", "streams"} {
		heartbeat, session := "group."+kind+".heartbeat.interval.ms", "group."+kind+".session.timeout.ms"
		all = append(all, rule{[]string{heartbeat, session}, func(b *Broker) string {
			return messageIf(b.intValue(heartbeat) >= b.intValue(session),
				fmt.Sprintf("%s must be less than %s", heartbeat, session))
		}})
	}
	const members, sessions = "group.share.max.size", "group.share.max.share.sessions"
	return append(all, rule{[]string{sessions, members}, func(b *Broker) string {
		return b.requireAtMost(members, sessions)
	}})
}

// GroupDuration returns the effective time for a group with these configs.
func (b *Broker) GroupDuration(k GroupDurationKey, configs map[string]string) time.Duration {
	return toDuration(k.name, b.groupInt(k.name, configs))
}

// groupInt returns the effective number for a group with these configs. A value outside the limits
// is moved to the nearest one: the limits may have changed after it was set (Kafka's
// GroupConfig.evaluate).
func (b *Broker) groupInt(name string, configs map[string]string) int64 {
	n := b.unboundedGroupInt(name, configs)
	if _, set := configs[name]; !set || !slices.Contains(boundedGroupKeys, name) {
		return n
	}
	_, minKey, maxKey := boundsOf(name)
	if maxKey != "" {
		n = min(n, b.intValue(maxKey))
	}
	if minKey != "" {
		n = max(n, b.intValue(minKey))
	}
	return n
}

// unboundedGroupInt returns the number that is set for the group, or the default, without applying
// the limits.
func (b *Broker) unboundedGroupInt(name string, configs map[string]string) int64 {
	n, _ := b.groupValue(findKey(groupKeys, name), configs).(int64)
	return n
}
