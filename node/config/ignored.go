package config

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A setting that is accepted either has an effect, or is reported with a message of this file.

// noEffect follows the name of a key that is not Supported.
const noEffect = "has no effect in Odradek"

// ignoredReason returns why a property of server.properties has no effect, or "". The key must exist.
func (b *Broker) ignoredReason(name string) string {
	base, ofListener := baseName(name)
	switch {
	case !brokerKey(name).Is(Supported):
		return noEffect
	case !ofListener:
		return ""
	case !isSecurityKey(base) && base != connectionRateKey:
		return "is ignored: Odradek does not support this setting for a single listener"
	case name != strings.ToLower(name): // Kafka ignores it, too
		return "is ignored: write the listener and the mechanism in lower case"
	case !b.usesPrefix(name):
		return "is ignored: this node has no such listener, or the setting does not apply to it"
	}
	return ""
}

// usesPrefix reports whether the prefix of a property names a listener to which its key applies.
func (b *Broker) usesPrefix(name string) bool {
	base, _ := baseName(name)
	controllers := Listener{Name: b.ControllerListenerName, Protocol: b.ControllerProtocol}
	listeners := slices.Concat(b.Listeners, b.ControllerListeners, []Listener{controllers})
	if base == connectionRateKey {
		listeners = b.Listeners
	}
	return slices.ContainsFunc(listeners, func(l Listener) bool {
		applies := (l.UsesTLS() || !strings.HasPrefix(base, "ssl.")) &&
			(l.UsesSASL() || !strings.HasPrefix(base, "sasl."))
		return applies && strings.HasPrefix(name, Security{Listener: l.Name}.FullName(""))
	})
}

// IgnoredDynamic returns a warning if a dynamic config has no effect on this node, or else "". The warning
// begins with the quoted name, which a client has chosen.
func (b *Broker) IgnoredDynamic(resource kmsg.ConfigResourceType, name string) string {
	k := dynamicKey(resource, name)
	reason := ""
	switch {
	case k == nil:
		reason = "is unknown and is ignored"
	case !k.Is(Supported):
		reason = noEffect
	case resource != kmsg.ConfigResourceTypeBroker:
	case k.isReadAtStart():
		reason = "has no effect at runtime: set it in the configuration file and restart the node"
	default:
		reason = b.ignoredReason(name)
	}
	return messageIf(reason != "", fmt.Sprintf("%.200q %s", name, reason))
}

// CheckStored returns an error if the default would take the place of the stored value of a dynamic config.
func CheckStored(resource kmsg.ConfigResourceType, name, value string) error {
	k := dynamicKey(resource, name)
	if k == nil || !k.Is(Supported) {
		return nil
	}
	_, err := k.parseChecked(value)
	return err
}

// dynamicKey returns the key of a dynamic config, or nil.
func dynamicKey(resource kmsg.ConfigResourceType, name string) *Key {
	if resource == kmsg.ConfigResourceTypeBroker {
		return brokerKey(name)
	}
	return findKey(keysOf(resource), name)
}

// isReadAtStart reports whether only the value in server.properties has an effect.
func (k *Key) isReadAtStart() bool {
	if isSecurityKey(k.Name) {
		return !slices.Contains(keystoreKeys, k.Name)
	}
	return k.Is(StaticOnly) || !k.Is(PerBroker|ClusterWide)
}

// keysOf returns the keys of a type of resource.
func keysOf(resource kmsg.ConfigResourceType) []Key {
	switch resource {
	case kmsg.ConfigResourceTypeBroker:
		return brokerKeys
	case kmsg.ConfigResourceTypeTopic:
		return topicKeys
	case kmsg.ConfigResourceTypeGroupConfig:
		return groupKeys
	}
	return clientMetricsKeys
}

// documentation returns the text for DescribeConfigs.
func (k *Key) documentation() string {
	return k.Doc + messageIf(!k.Is(Supported), " It "+noEffect+".")
}
