package config

import (
	"slices"
	"sort"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Key is a configuration key.
type Key struct {
	Name    string
	Type    kmsg.ConfigType
	Default *string // in the text form of Kafka; nil: null
	Check   check   // nil: all values of the type are valid
	Traits  Traits
	Doc     string
}

// Traits describe a key. A key without traits is read-only (it can be set only before the start),
// has no effect in Odradek, and is listed by DescribeConfigs.
type Traits uint8

const (
	// Supported keys have an effect in Odradek.
	Supported Traits = 1 << iota
	// PerBroker keys can be changed at runtime, for one broker.
	PerBroker
	// ClusterWide keys can be changed at runtime, for one broker or for all.
	ClusterWide
	// Unlisted keys are returned by DescribeConfigs only if they are set.
	Unlisted
	// StaticOnly keys accept dynamic values, as in Kafka, but only the value at the start has an effect.
	StaticOnly
)

// Is reports whether the key has one of these traits.
func (k *Key) Is(t Traits) bool { return k.Traits&t != 0 }

// Sensitive reports whether the value is a secret.
func (k *Key) Sensitive() bool { return k.Type == kmsg.ConfigTypePassword }

// Types of keys, with short names for the tables.
const (
	boolean  = kmsg.ConfigTypeBoolean
	text     = kmsg.ConfigTypeString
	integer  = kmsg.ConfigTypeInt
	short    = kmsg.ConfigTypeShort
	long     = kmsg.ConfigTypeLong
	double   = kmsg.ConfigTypeDouble
	list     = kmsg.ConfigTypeList
	class    = kmsg.ConfigTypeClass
	password = kmsg.ConfigTypePassword
)

// Maximum values, used as defaults without a limit.
const (
	maxInt  = "2147483647"
	maxLong = "9223372036854775807"
)

// sortedKeys joins tables into one that is sorted by name.
func sortedKeys(tables ...[]Key) []Key {
	all := slices.Concat(tables...)
	slices.SortFunc(all, func(a, b Key) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// findKey returns the key with this name, or nil.
func findKey(keys []Key, name string) *Key {
	at := sort.Search(len(keys), func(i int) bool { return keys[i].Name >= name })
	if at == len(keys) || keys[at].Name != name {
		return nil
	}
	return &keys[at]
}

var brokerKeys = sortedKeys(nodeKeys, quorumKeys, networkKeys, logKeys, cleanerKeys, topicDefaultKeys, replicaKeys,
	quotaKeys, metricKeys, securityKeys, sslKeys, saslKeys, oauthKeys, coordinatorKeys, consumerKeys,
	shareKeys, shareStateKeys, streamsKeys, transactionKeys, remoteKeys, tierKeys, aclKeys, odradekKeys)

// BrokerKeys returns all keys of brokers, sorted by name. The slice must not be modified.
func BrokerKeys() []Key { return brokerKeys }

// GroupKeys returns all keys of groups, sorted by name. The slice must not be modified.
func GroupKeys() []Key { return groupKeys }

// TopicKeys returns all keys of topics, sorted by name. The slice must not be modified.
func TopicKeys() []Key { return topicKeys }
