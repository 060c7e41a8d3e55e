package delivery

import (
	"cmp"
	"iter"
	"slices"

	"odradek/node/access/limit"
	"odradek/node/config"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/share"
	"odradek/node/wire"
)

// Shard is what Sessions and Partitions know of their shard.
type Shard struct {
	*machine.Machine
	Shards int // of the node
	Image  *meta.Image
	Config *config.Broker // the owner replaces it when dynamic configs change
	Limits *limit.Ledger
}

// sliceParts is the number of partitions in one message to Partitions, and so in one step.
const sliceParts = 500

// nextSlice takes the first key, and further ones of the same shard. rest uses the memory of keys.
func (s *Shard) nextSlice(keys []meta.PartitionKey) (to int, slice, rest []meta.PartitionKey) {
	to, limit := keys[0].Shard(s.Shards), cmp.Or(s.Out.Knobs.SliceParts, sliceParts)
	rest = keys[:0]
	for _, k := range keys {
		if len(slice) < limit && k.Shard(s.Shards) == to {
			slice = append(slice, k)
		} else {
			rest = append(rest, k)
		}
	}
	return to, slice, rest
}

// inSlices iterates over shards and slices of their keys. It overwrites keys.
func (s *Shard) inSlices(keys []meta.PartitionKey) iter.Seq2[int, []meta.PartitionKey] {
	return func(yield func(int, []meta.PartitionKey) bool) {
		for len(keys) > 0 {
			to, slice, rest := s.nextSlice(keys)
			if !yield(to, slice) {
				return
			}
			keys = rest
		}
	}
}

// without removes an element from a slice.
func without[T comparable](all []T, x T) []T {
	return slices.DeleteFunc(all, func(other T) bool { return other == x })
}

// groupSettings are the configs of a share group.
type groupSettings struct {
	share.Settings
	isReadCommitted bool
	offsetReset     string
	deadLetterTopic string
	copiesRecord    bool
	letterWriter    *wire.Sender // has named deadLetterTopic; nil: no ACLs applied

	broker  *config.Broker // from which they were computed
	configs meta.ConfigSet
}

// refresh computes the settings again if configs have changed.
func (g *groupSettings) refresh(s *Shard, group string) {
	c, configs := s.Config, s.Image.Configs(meta.ResourceGroup, group)
	if g.broker == c && slices.Equal(g.configs, configs) {
		return
	}
	set := configs.Map()
	*g = groupSettings{
		Settings: share.Settings{
			LockDuration:  c.GroupDuration(config.ShareRecordLockDurationMs, set),
			DeliveryLimit: int16(c.GroupInt(config.ShareDeliveryCountLimit, set)),
			MaxLocks:      int(c.GroupInt(config.SharePartitionMaxRecordLocks, set)),
			MayRenew:      c.GroupBool(config.ShareRenewAcknowledgeEnable, set),
			IsOrdered:     c.GroupText(config.OdradekShareOrdering, set) == "key",
			Backoff:       c.GroupDuration(config.OdradekShareRetryBackoffMs, set),
			MaxBackoff:    c.GroupDuration(config.OdradekShareRetryBackoffMaxMs, set),
			MaxWaiting:    int(c.GroupInt(config.OdradekSharePartitionMaxWaitingRecords, set)),
		},
		isReadCommitted: c.GroupText(config.ShareIsolationLevel, set) == "read_committed",
		offsetReset:     c.GroupText(config.ShareAutoOffsetReset, set),
		deadLetterTopic: c.GroupText(config.DeadLetterTopicName, set),
		copiesRecord:    c.GroupBool(config.DeadLetterCopyRecordEnable, set),
		letterWriter:    configs.DeadLetterWriter(),
		broker:          c,
		configs:         slices.Clone(configs),
	}
	g.HasDeadLetters = g.deadLetterTopic != ""
}
