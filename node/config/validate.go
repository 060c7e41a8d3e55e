package config

import (
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
)

// ValidateTopic checks all overrides that a topic would have: first the names, then the values,
// then conditions on several of them (Kafka's LogConfig.validate). The error is a *ValidationError
// with INVALID_CONFIG.
func (b *Broker) ValidateTopic(overrides map[string]string) error {
	if err := checkAll(topicKeys, "topic", overrides, kerr.InvalidConfig); err != nil {
		return err
	}
	v := topicView{b, overrides}
	if low, high := v.intValue("min.compaction.lag.ms"), v.intValue("max.compaction.lag.ms"); low > high {
		return invalid(kerr.InvalidConfig,
			"min.compaction.lag.ms (%d) must not be greater than max.compaction.lag.ms (%d)", low, high)
	}
	switch {
	case !v.boolValue("remote.storage.enable"):
		return nil
	case !b.HasStore():
		return invalid(kerr.InvalidConfig, "remote.storage.enable: the cluster has no object store. "+
			"Set %v on all nodes, including controllers", OdradekRemoteURL)
	}
	return v.validateTiered()
}

// checkAll checks the names and then the values. unknown is the protocol error for an unknown
// name.
func checkAll(keys []Key, resource string, configs map[string]string, unknown *kerr.Error) error {
	names := slices.Sorted(maps.Keys(configs))
	for _, name := range names {
		if findKey(keys, name) == nil {
			return invalid(unknown, "unknown config %q of a %s", name, resource)
		}
	}
	for _, name := range names {
		if _, err := findKey(keys, name).parseChecked(configs[name]); err != nil {
			return invalid(kerr.InvalidConfig, "%v", err)
		}
	}
	return nil
}

// ValidateGroup checks all configs that a group would have. The error is a *ValidationError with
// INVALID_CONFIG.
func (b *Broker) ValidateGroup(configs map[string]string) error {
	if err := checkAll(groupKeys, "group", configs, kerr.InvalidConfig); err != nil {
		return err
	}
	for _, name := range boundedGroupKeys {
		if _, set := configs[name]; !set {
			continue
		}
		n := b.unboundedGroupInt(name, configs)
		_, minKey, maxKey := boundsOf(name)
		if minKey != "" && n < b.intValue(minKey) {
			return invalid(kerr.InvalidConfig, "%s must be at least %d (%s of the broker)",
				name, b.intValue(minKey), minKey)
		}
		if maxKey != "" && n > b.intValue(maxKey) {
			return invalid(kerr.InvalidConfig, "%s must be at most %d (%s of the broker)",
				name, b.intValue(maxKey), maxKey)
		}
	}
	name, set := configs["streams.assignor.name"]
	if set && !slices.Contains(b.listValue("group.streams.assignors"), name) {
		return invalid(kerr.InvalidConfig, "streams.assignor.name: unknown assignor %q", name)
	}
	for _, kind := range []string{"consumer", "share", "streams"} {
		heartbeat, session := kind+".heartbeat.interval.ms", kind+".session.timeout.ms"
		if b.unboundedGroupInt(heartbeat, configs) >= b.unboundedGroupInt(session, configs) {
			return invalid(kerr.InvalidConfig, "%s must be less than %s", heartbeat, session)
		}
	}
	return nil
}

// ValidateClientMetrics checks all configs that a client metrics subscription would have. The
// error is a *ValidationError with INVALID_CONFIG, or with INVALID_REQUEST for an unknown name or
// an invalid interval.
func ValidateClientMetrics(configs map[string]string) error {
	if err := checkAll(clientMetricsKeys, "client metrics subscription", configs, kerr.InvalidRequest); err != nil {
		return err
	}
	if raw, ok := configs["interval.ms"]; ok {
		n, _ := parseInt(strings.TrimSpace(raw), 32, "INT")
		if n := n.(int64); n < minPushIntervalMs || n > maxPushIntervalMs {
			return invalid(kerr.InvalidRequest, "interval.ms must be from %d to %d",
				minPushIntervalMs, maxPushIntervalMs)
		}
	}
	if bad := invalidMatch(splitList(strings.TrimSpace(configs["match"]))); bad != "" {
		return invalid(kerr.InvalidConfig, "match: %q is not of the form parameter=pattern", bad)
	}
	return nil
}
