package config

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
)

// ValidateDynamic checks the dynamic configs that this broker (own) or all brokers would have,
// compared with the current ones (Kafka's DynamicBrokerConfig.validate). Like Kafka it accepts
// unknown names. The error is a *ValidationError with INVALID_REQUEST.
func (b *Broker) ValidateDynamic(own bool, configs map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(configs)) {
		if reason := notDynamicReason(name, own); reason != "" {
			return invalid(kerr.InvalidRequest, "%s %s", name, reason)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(configs)) {
		k := brokerKey(name)
		if k == nil {
			continue
		}
		if _, err := k.parseChecked(configs[name]); err != nil {
			return invalid(kerr.InvalidRequest, "%v", err)
		}
	}
	next := b.WithDynamic(b.clusterDynamic, configs)
	if !own {
		next = b.WithDynamic(configs, b.brokerDynamic)
	}
	return next.checkChange(b)
}

// ValidateCordon returns why this broker cannot have a value of cordoned.log.dirs, or "". ValidateDynamic does not
// check that: it runs on the controller, which has other directories.
func (b *Broker) ValidateCordon(value string) string {
	return checkCordonedDirs(b.WithDynamic(nil, map[string]string{"cordoned.log.dirs": value}))
}

// keystoreKeys are the keys for certificates. They can be changed only for a single listener.
var keystoreKeys = []string{
	"ssl.key.password", "ssl.keystore.certificate.chain", "ssl.keystore.key", "ssl.keystore.location",
	"ssl.keystore.password", "ssl.keystore.type", "ssl.truststore.certificates", "ssl.truststore.location",
	"ssl.truststore.password", "ssl.truststore.type",
}

// listenerLimits are keys that can be set for one listener on all brokers.
var listenerLimits = []string{"max.connection.creation.rate", "max.connections", "num.network.threads"}

// notDynamicReason returns the reason why a key cannot be changed while the node runs, or "" if it
// can.
func notDynamicReason(name string, own bool) string {
	k := findKey(brokerKeys, name)
	base, ofListener := baseName(name)
	switch {
	case k != nil && !k.Is(PerBroker|ClusterWide):
		return "cannot be changed at runtime: set it in the configuration file and restart the node"
	case slices.Contains(keystoreKeys, name):
		return "can only be changed for a single listener, as listener.name.<listener>." + name
	case own, ofListener && slices.Contains(listenerLimits, base):
		return ""
	case ofListener, k != nil && k.Is(PerBroker):
		return "can only be changed for a single broker"
	}
	return ""
}

// threadPoolKeys are the numbers of threads. One change can at most double or halve them.
var threadPoolKeys = []string{
	"background.threads", "log.cleaner.threads", "num.io.threads", "num.network.threads",
	"num.recovery.threads.per.data.dir", "num.replica.fetchers",
}

// checkChange checks a change of dynamic configs as a whole. Rules that were violated before are
// ignored.
func (b *Broker) checkChange(old *Broker) error {
	for _, name := range threadPoolKeys {
		oldValue, newValue := old.intValue(name), b.intValue(name)
		if newValue != oldValue && (newValue < 1 || newValue > 2*oldValue || newValue < oldValue/2) {
			return invalid(kerr.InvalidRequest,
				"%s cannot be changed from %d to %d: one change can at most double or halve it",
				name, oldValue, newValue)
		}
	}
	for _, r := range rules {
		if reason := r.violation(b); reason != "" && reason != r.violation(old) {
			return invalid(kerr.InvalidRequest, "%s", reason)
		}
	}
	return nil
}
