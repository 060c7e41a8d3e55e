package group

import (
	"errors"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A group of consumers moves from the classic protocol to the new one and back
// without a stop, member by member:
//
//	classic group --a new member joins--> consumer group --the last one leaves--> classic group
//	                                      (classic members in it are served in their protocol)
//
// group.consumer.migration.policy tells which way is open.

// upgradeAllowed reports whether classic groups may become consumer groups.
func (c *Config) upgradeAllowed() bool {
	return c.migrationPolicyIs("upgrade") || c.migrationPolicyIs("bidirectional")
}

// downgradeAllowed reports whether consumer groups may become classic groups.
func (c *Config) downgradeAllowed() bool {
	return c.migrationPolicyIs("downgrade") || c.migrationPolicyIs("bidirectional")
}

// migrationPolicyIs reports whether group.consumer.migration.policy has this value, ignoring case.
func (c *Config) migrationPolicyIs(policy string) bool {
	return strings.EqualFold(c.MigrationPolicy, policy)
}

var errSubscriptionTooLarge = errors.New("the consumer subscription is too large to be stored")

// parseSubscription parses what a consumer of the classic protocol sends as its protocol's
// metadata. Unknown later versions begin with the known fields. Metadata that no record can hold is
// not parsed: its values would take many times its size.
func (c *Coordinator) parseSubscription(metadata []byte) (v kmsg.ConsumerMemberMetadata, err error) {
	if len(metadata) > c.config.MaxBatchBytes {
		return v, errSubscriptionTooLarge
	}
	if len(metadata) < 2 {
		return v, errors.New("the consumer subscription is too short for a version")
	}
	v = kmsg.NewConsumerMemberMetadata()
	return v, v.ReadFrom(metadata)
}
