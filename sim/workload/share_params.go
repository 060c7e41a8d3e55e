package workload

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"odradek/checker"
	"odradek/checker/shareclient"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/cluster"
	"odradek/sim/world"
)

// ShareParams are drawn for the share group of a run.
type ShareParams struct {
	Group      checker.ShareGroup
	Members    []shareclient.Behavior
	Interval   time.Duration // between two requests of a client, at most
	LeaveEvery int           // a member closes a session, leaves or vanishes after one of so many polls
	MaxLocks   int
	MaxWaiting int

	Partitions int32
	Keys       int  // that are in use at a time
	Records    int  // per batch, at most
	Removes    bool // records are removed as in other topics of the run: by retention, DeleteRecords and compaction

	CopiesRecords bool // into their dead letters
	LargeJobs     bool // some are too large for a letter, and worth leaving out of an excerpt
	LateTopic     bool // the dead-letter topic is created after the faults, or with AutoCreates by the brokers
	AutoCreates   bool
	Administers   bool // see shareAdmin

	StatePartitions int64
}

func (ShareParams) define() definition {
	return definition{
		help:     "a share group, also with key order, backoff or dead letters",
		conflict: func(c Conditions) string { return cmp.Or(onlyWithinGuarantees(c), onlyWithAllMetadata(c)) },
		draw:     drawShareGroup,
		settings: shareSettings,
		simplifications: func(Params) []func(*Params) {
			return []func(*Params){
				func(k *Params) { k.ShareGroups.Administers = false },
				func(k *Params) { k.ShareGroups.Removes = false },
				func(k *Params) { k.ShareGroups.LargeJobs = false },
				func(k *Params) { k.ShareGroups.LeaveEvery = 0 },
				func(k *Params) { k.ShareGroups.Partitions = 1 },
				func(k *Params) { k.ShareGroups.Members = k.ShareGroups.Members[:1] },
				func(k *Params) { k.ShareGroups.Group.KeyOrder = false },
				func(k *Params) { k.ShareGroups.Group.Backoff = 0 },
				func(k *Params) { k.ShareGroups.Group.DeadLetters = false },
			}
		},
	}
}

// HasShareGroups reports whether the run has a share group.
func (k Params) HasShareGroups() bool { return len(k.ShareGroups.Members) > 0 }

// Periods of share groups.
const (
	shareLock           = time.Second // the least that Kafka allows
	ShareHeartbeat      = 200 * time.Millisecond
	shareSessionTimeout = time.Second
)

// drawShareGroup adds a share group to a quarter of the runs.
func drawShareGroup(k *Params, seed uint64, c Conditions, always bool) {
	const ms = time.Millisecond
	rng := env.RandStream(seed, 0, "share groups")
	if rng.IntN(4) > 0 && !always {
		return
	}
	half := func() bool { return rng.IntN(2) == 0 }
	k.ShareGroups = ShareParams{
		Group: checker.ShareGroup{
			Name: "workers", Lock: shareLock, DeliveryLimit: world.OneOf[int16](rng, 2, 3, 5, 7),
			Backoff: world.OneOf(rng, 0, 0, 30*ms, 150*ms), MaxBackoff: world.OneOf(rng, 100*ms, 400*ms),
			KeyOrder: half(), ReadCommitted: half(), DeadLetters: half(),
		},
		Interval: world.OneOf(rng, 30*ms, 80*ms), LeaveEvery: world.OneOf(rng, 0, 10, 50),
		MaxLocks: world.OneOf(rng, 100, 100, 2000), MaxWaiting: world.OneOf(rng, 3, 30, 10_000),
		Partitions: 1 + rng.Int32N(3), Keys: world.OneOf(rng, 2, 8, 30), Records: world.OneOf(rng, 2, 6, 20),
		Removes: rng.IntN(4) > 0, CopiesRecords: half(), LateTopic: half(), AutoCreates: half(), Administers: half(),
		StatePartitions: 1 + rng.Int64N(2),
	}
	if c.Cluster.Brokers == 1 { // such runs are short and cheap
		k.ShareGroups.Interval /= 3
	}
	for range 2 + rng.IntN(2) {
		k.ShareGroups.Members = append(k.ShareGroups.Members, drawShareMember(rng))
	}
	k.ShareGroups.LargeJobs = half()
}

func drawShareMember(rng *rand.Rand) shareclient.Behavior {
	return shareclient.Behavior{
		Version: world.OneOf[int16](rng, 1, 2, 2, 2), RecordLimit: rng.IntN(2) == 0,
		MaxRecords: world.OneOf[int32](rng, 1, 5, 500), MinBytes: world.OneOf[int32](rng, 0, 1, 1, 500),
		MaxBytes:     world.OneOf[int32](rng, 1, 400, 1<<20, 1<<20),
		MaxWait:      world.OneOf[time.Duration](rng, 0, 30, 150) * time.Millisecond,
		ReleaseEvery: world.OneOf(rng, 0, 3, 10), RejectEvery: world.OneOf(rng, 0, 5, 20),
		PoisonEvery: world.OneOf(rng, 0, 13, 13), RepeatEvery: world.OneOf(rng, 0, 0, 20),
		StallEvery: world.OneOf(rng, 0, 8, 40), MaxStall: 2 * shareLock,
	}
}

func shareSettings(all Params, c cluster.Params) []config.Setting {
	k := all.ShareGroups
	return append(smallCoordinatorTopics(all, c),
		cluster.Number("share.coordinator.state.topic.num.partitions", k.StatePartitions),
		cluster.Number("share.coordinator.state.topic.replication.factor", int64(c.Replicas)),
		cluster.Number("share.coordinator.state.topic.min.isr", int64(max(c.MinISR, 1))),
		cluster.Millis("group.share.min.record.lock.duration.ms", shareLock),
		cluster.Millis("group.share.record.lock.duration.ms", shareLock),
		cluster.Millis("group.share.min.heartbeat.interval.ms", ShareHeartbeat),
		cluster.Millis("group.share.heartbeat.interval.ms", ShareHeartbeat),
		cluster.Millis("group.share.min.session.timeout.ms", shareSessionTimeout),
		cluster.Millis("group.share.session.timeout.ms", shareSessionTimeout),
		cluster.Millis("group.share.assignment.interval.ms", k.Interval),
		config.Setting{Key: "errors.deadletterqueue.auto.create.topics.enable", Value: fmt.Sprint(k.AutoCreates)})
}

// GroupConfigs returns the configs that the checker does not know: names and values in turn.
func (k ShareParams) GroupConfigs() []string {
	all := []string{
		"share.partition.max.record.locks", strconv.Itoa(k.MaxLocks),
		"odradek.share.partition.max.waiting.records", strconv.Itoa(k.MaxWaiting),
	}
	if k.Group.DeadLetters {
		all = append(all, DeadLetterNameConfig, DeadLetterTopic,
			"errors.deadletterqueue.copy.record.enable", strconv.FormatBool(k.CopiesRecords))
	}
	return all
}

// CompactsQueue reports whether the topic of the share group is compacted.
func (k Params) CompactsQueue() bool { return k.ShareGroups.Removes && len(k.Compaction.Writers) > 0 }

// ExpiresQueue reports whether retention deletes records in the topic of the share group.
func (k Params) ExpiresQueue() bool {
	return k.ShareGroups.Removes && k.Retention > 0 && !k.CompactsQueue()
}

// QueueConfigs returns the configuration of the queue: names and values in turn.
func (k Params) QueueConfigs(c cluster.Params) []string {
	switch {
	case k.CompactsQueue():
		return k.CompactedTopicConfigs(c)
	case k.ExpiresQueue():
		return slices.Concat(k.TopicConfigs(c), k.TieredConfigs())
	}
	return slices.Concat(k.ConfigsWithoutRetention(c), k.TieredConfigs())
}

// ConfigsWithoutRetention is like TopicConfigs, for a topic that keeps all records.
func (k Params) ConfigsWithoutRetention(c cluster.Params) []string {
	k.Retention = 0
	return append(k.TopicConfigs(c), "retention.ms", "-1")
}

// The topics of the share group, and the config that names the second.
const (
	QueueTopic      = "queue"
	DeadLetterTopic = "dlq.queue"

	DeadLetterNameConfig = "errors.deadletterqueue.topic.name"
)
