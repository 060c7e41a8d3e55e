package limit

import "odradek/node/config"

// Kind is one of the shared limits.
type Kind uint8

// The kinds, with the unit of their amounts.
const (
	Metadata         Kind = iota // bytes of a snapshot, for the cluster
	Groups                       // bytes of groups, members and offsets, for a broker
	TransactionalIDs             // bytes, for a broker
	Producers                    // bytes of the producers in the partitions that a broker leads
	FetchSessions                // slots of a shard
	ShareSessions                // slots of a broker
	Connections                  // of a broker
	KindCount
)

// kinds has all in which the kinds differ.
var kinds = [KindCount]struct {
	setting string
	size    func(*config.Broker) int64
	remedy  string

	// isStrict means that the total never exceeds the limit. Other state may, because it moves between brokers.
	isStrict bool
}{
	Metadata: {
		"odradek.limit.metadata.bytes", sizeIn(config.OdradekLimitMetadataBytes),
		"Delete topics, configs, ACLs, quotas or users", true,
	},
	Groups: {
		"odradek.limit.groups.bytes", sizeIn(config.OdradekLimitGroupsBytes),
		"Delete groups or offsets, or raise the limit", false,
	},
	TransactionalIDs: {
		"odradek.limit.transactional.ids.bytes", sizeIn(config.OdradekLimitTransactionalIDsBytes),
		"Reuse transactional ids, lower transactional.id.expiration.ms, or raise the limit", false,
	},
	Producers: {
		"odradek.limit.producers.bytes", sizeIn(config.OdradekLimitProducersBytes),
		"Reuse producers, lower producer.id.expiration.ms, or raise the limit", false,
	},
	FetchSessions: {
		"max.incremental.fetch.session.cache.slots", func(c *config.Broker) int64 { return int64(c.FetchSessionSlots) },
		"The consumer continues with full fetches", true,
	},
	ShareSessions: {
		"group.share.max.share.sessions", sizeIn(config.GroupShareMaxShareSessions),
		"Close consumers, or raise the limit", true,
	},
	Connections: {
		"max.connections", func(c *config.Broker) int64 { return int64(c.MaxConnections) },
		"Close connections, or raise the limit", true,
	},
}

func sizeIn(key config.IntKey) func(*config.Broker) int64 {
	return func(c *config.Broker) int64 { return c.Int(key) }
}

// String returns the setting that has the size of the limit.
func (k Kind) String() string { return kinds[k].setting }

// sessionPartitions is the number of partitions for which a session takes another slot.
const sessionPartitions = 1000

// SessionSlots returns the slots that a fetch session or share session with this number of partitions takes.
func SessionSlots(partitions int) int64 { return int64(1 + partitions/sessionPartitions) }
