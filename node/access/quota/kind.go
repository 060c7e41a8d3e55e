package quota

import (
	"fmt"
	"math"
	"slices"
)

// Kind is what a quota limits.
type Kind uint8

// Kinds of quotas, with the unit of their amounts. A quota is an amount per second.
const (
	Produce    Kind = iota // bytes of Produce requests
	Fetch                  // bytes of records in Fetch responses
	Request                // hundredths of a second of processing
	Mutation               // partitions that are created or deleted
	Connection             // new connections of an IP address
	kindCount
)

var keys = [kindCount]string{
	"producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate",
	"connection_creation_rate",
}

// String returns Kafka's key for the quota.
func (k Kind) String() string { return keys[k] }

// ParseKind returns the kind with a key.
func ParseKind(key string) (k Kind, ok bool) {
	i := slices.Index(keys[:], key)
	return Kind(i), i >= 0
}

// Check returns an error unless an entity can have a quota with this key and value.
func Check(e Entity, key string, value float64) error {
	k, ok := ParseKind(key)
	isFraction := math.Mod(value, 1) > 1e-6
	switch {
	case e.IP.IsSet && k != Connection:
		return fmt.Errorf("%.100q is not a quota of IP addresses: they have only %v", key, Connection)
	case !ok || (!e.IP.IsSet && k == Connection):
		return fmt.Errorf("%.100q is not a quota of users and client ids: they have %v", key, keys[:Connection])
	case value <= 0 || math.IsNaN(value):
		return fmt.Errorf("%s is %v and must be greater than 0", key, value)
	case k == Request || k == Mutation:
		return nil
	case value > math.MaxInt64 || (k == Connection && value > math.MaxInt32):
		return fmt.Errorf("%s is too large: %v", key, value)
	case isFraction:
		return fmt.Errorf("%s is %v and must be a whole number", key, value)
	}
	return nil
}
