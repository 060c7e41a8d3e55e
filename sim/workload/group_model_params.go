package workload

import (
	"slices"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/sim/cluster"
	"odradek/sim/world"
)

// GroupModelParams are drawn for the modelClient of a run.
type GroupModelParams struct {
	Interval           time.Duration // between two changes, at most
	Partitions         int32         // of the largest topic
	MemberEvery        int           // one change in this many is one of members; 0: none
	TopicEvery         int           // one change in this many is one of topics; 0: none
	AssignmentInterval time.Duration // consumer.assignment.interval.ms of the groups
	MigrationPolicy    string        // group.consumer.migration.policy
	Codec              record.Codec  // offsets.topic.compression.codec
	SmallBatches       bool          // group ids are long, and few records fit into a batch of __consumer_offsets
	Compacts           bool          // __consumer_offsets is compacted often, and soon loses its tombstones
}

// Limits that the brokers or the groups get as settings.
const (
	ModelMaxMembers    = 5
	ModelMetadataBytes = 40
	ModelBatchBytes    = 8192
	ModelHeartbeat     = 77 * time.Millisecond
	ModelTimeout       = 24 * Day // of sessions and rebalances: no member is removed by a timer
)

// drawModel adds a modelClient to a third of the runs with groups.
func drawModel(k *Params, seed uint64, c Conditions) {
	rng := env.RandStream(seed, 0, "group model")
	if rng.IntN(3) > 0 || !k.HasGroups() || onlyWithAllMetadata(c) != "" || k.HasRestores() {
		return
	}
	m := GroupModelParams{
		Interval:           time.Duration(8+rng.IntN(30)) * time.Millisecond,
		Partitions:         world.OneOf[int32](rng, 2, 4, 7),
		MemberEvery:        world.OneOf(rng, 0, 2, 2, 3, 6),
		TopicEvery:         world.OneOf(rng, 0, 12, 25),
		AssignmentInterval: world.OneOf(rng, 0, 0, 20*time.Millisecond),
		MigrationPolicy:    world.OneOf(rng, "bidirectional", "bidirectional", "upgrade", "downgrade", "disabled"),
		Codec:              world.OneOf(rng, record.None, record.None, record.Snappy, record.LZ4),
		SmallBatches:       rng.IntN(4) == 0,
		Compacts:           rng.IntN(3) == 0,
	}
	if slices.ContainsFunc(k.Groups.Groups, GroupParams.HasBothProtocols) {
		m.MigrationPolicy = "bidirectional"
	}
	if m.SmallBatches {
		m.Partitions = 12
	}
	k.Groups.Model = m
}

func modelSettings(all Params) (settings []config.Setting) {
	k := all.Groups.Model
	if k == (GroupModelParams{}) {
		return nil
	}
	if k.Compacts && len(all.Compaction.Writers) == 0 {
		settings = append(settings, cluster.Millis("log.cleaner.backoff.ms", 200*time.Millisecond))
	}
	return append(settings,
		cluster.Number("group.max.size", ModelMaxMembers),
		cluster.Number("group.consumer.max.size", ModelMaxMembers),
		cluster.Number("offset.metadata.max.bytes", ModelMetadataBytes),
		cluster.Number("offsets.topic.compression.codec", int64(k.Codec)),
		cluster.Millis("group.max.session.timeout.ms", ModelTimeout),
		cluster.Millis("group.consumer.max.session.timeout.ms", ModelTimeout),
		config.Setting{Key: "group.consumer.migration.policy", Value: k.MigrationPolicy},
	)
}

// AllowsMigration reports whether groups may change their protocol in a direction: "upgrade" or "downgrade".
func (k GroupModelParams) AllowsMigration(direction string) bool {
	return k.MigrationPolicy == direction || k.MigrationPolicy == "bidirectional"
}
