package cluster

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"odradek/node/config"
	"odradek/sim/world"
)

// reserveBytes is the disk space that a node reserves in each log directory.
const reserveBytes = 65536

// MetadataDir is the directory of the metadata log if Params.SeparateMetadataDir is set.
const MetadataDir = "/metadata"

// Params are the layout and the settings of a cluster. The brokers have the lower indexes, nodes that are only
// controllers follow. The node id of each node is its index plus one.
type Params struct {
	Brokers     int
	Controllers int   // additional nodes that are only controllers; 0: the brokers are also controllers
	Shards      []int // num.shards, by broker
	Replicas    int16 // replication factor of all topics
	MinISR      int   // min.insync.replicas

	// These have no effect with one broker.
	LogDirTimeout      time.Duration `json:",omitzero"` // odradek.log.dir.timeout.ms; 0: the default
	SessionTimeout     time.Duration // broker.session.timeout.ms
	MaxReplicaLag      time.Duration // replica.lag.time.max.ms
	MaxFetchWait       time.Duration // replica.fetch.wait.max.ms
	FetchBackoff       time.Duration // replica.fetch.backoff.ms
	PreferredLeaders   bool          // elect preferred leaders every second
	ScrubInterval      time.Duration // log.scrub.interval.ms; 0: the default
	CheckpointInterval time.Duration // replica.high.watermark.checkpoint.interval.ms; 0: the default

	SnapshotBytes       int64 // metadata.log.max.record.bytes.between.snapshots; 0: the default
	Journal             Journal
	OpenAtStart         int64         // odradek.open.at.start plus one; 0: the default
	IdleTimeout         time.Duration // log.max.idle.ms; 0: the default, which only long runs reach
	LogDirs             int           `json:",omitzero"` // of each broker, up to three; 0: one
	SeparateMetadataDir bool          // the metadata log is in MetadataDir, and survives the loss of the log directory
}

// Journal holds the settings of the journals that each shard keeps.
type Journal struct {
	Bytes      int64 // odradek.journal.bytes; 0: no journals
	BatchBytes int64 // odradek.journal.batch.bytes
}

// Nodes returns the number of all nodes.
func (k Params) Nodes() int { return k.Brokers + k.Controllers }

// Voters returns the indexes of the nodes that are voters of the metadata quorum.
func (k Params) Voters() (indexes []int) {
	for index := range k.Nodes() {
		if k.Controllers == 0 || index >= k.Brokers {
			indexes = append(indexes, index)
		}
	}
	return indexes
}

// Dirs returns the directories that exist on a node's disk at first.
func (k Params) Dirs(node int) []string {
	if k.SeparateMetadataDir {
		return append(k.logDirs(node), MetadataDir)
	}
	return k.logDirs(node)
}

// logDirs returns log.dirs of a node.
func (k Params) logDirs(node int) []string {
	if node >= k.Brokers {
		return []string{world.DataDir}
	}
	return slices.Clone(world.LogDirs[:max(k.LogDirs, 1)])
}

// HasReserve reports whether each log directory has the space that a node reserves for a full
// disk. After a disk was full the node reserves it again.
func HasReserve(n *world.Node) bool {
	return !slices.ContainsFunc(n.Dirs(), func(dir string) bool {
		file, _ := n.Disk().Cached(dir + "/odradek-reserve")
		return len(file) < reserveBytes
	})
}

// RetentionCheckKey is the setting for the period of retention. Settings makes it short.
const RetentionCheckKey = "log.retention.check.interval.ms"

// Settings returns the configuration of the node with an index.
func (k Params) Settings(node int) []config.Setting {
	all := append(k.IdentitySettings(node), Millis(RetentionCheckKey, 70*time.Millisecond))
	if k.SeparateMetadataDir {
		all = append(all, config.Setting{Key: "metadata.log.dir", Value: MetadataDir})
	}
	if k.OpenAtStart > 0 {
		all = append(all, Number("odradek.open.at.start", k.OpenAtStart-1))
	}
	if k.LogDirTimeout > 0 {
		all = append(all, Millis("odradek.log.dir.timeout.ms", k.LogDirTimeout))
	}
	if k.IdleTimeout > 0 {
		all = append(all, Millis("log.max.idle.ms", k.IdleTimeout))
	}
	all = append(all, Number("odradek.journal.bytes", k.Journal.Bytes))
	if k.Journal.Bytes > 0 {
		all = append(all, Number("odradek.journal.batch.bytes", k.Journal.BatchBytes))
	}
	if k.SnapshotBytes > 0 {
		all = append(all, Number("metadata.log.max.record.bytes.between.snapshots", k.SnapshotBytes))
	}
	if k.SnapshotBytes >= smallSegmentsFrom { // the log has several segments between two snapshots
		all = append(all, Number("internal.metadata.log.segment.bytes", k.SnapshotBytes/2))
	}
	if k.Brokers > 1 {
		all = append(all, k.replicationSettings()...)
	}
	return all
}

// IdentitySettings returns the settings that differ between nodes: node id, roles, listeners
// and voters.
func (k Params) IdentitySettings(node int) []config.Setting {
	var voters []string
	for _, i := range k.Voters() {
		voters = append(voters, fmt.Sprintf("%d@%s", i+1, world.Addr(i, world.Controller)))
	}
	return append(k.roles(node),
		config.Setting{Key: "node.id", Value: strconv.Itoa(node + 1)},
		config.Setting{Key: "controller.quorum.voters", Value: strings.Join(voters, ",")},
		config.Setting{Key: "controller.listener.names", Value: world.Controller},
		config.Setting{Key: "log.dirs", Value: strings.Join(k.logDirs(node), ",")},
		config.Setting{Key: "odradek.reserve.bytes", Value: strconv.Itoa(reserveBytes)},
	)
}

// roles returns the settings for the roles and listeners of a node.
func (k Params) roles(node int) []config.Setting {
	clients := world.Plaintext + "://" + world.Addr(node, world.Plaintext)
	controllers := world.Controller + "://" + world.Addr(node, world.Controller)
	roles, listeners := "broker,controller", clients+","+controllers
	switch {
	case node >= k.Brokers:
		return []config.Setting{{Key: "process.roles", Value: "controller"}, {Key: "listeners", Value: controllers}}
	case k.Controllers > 0:
		roles, listeners = "broker", clients
	}
	return []config.Setting{
		{Key: "process.roles", Value: roles}, {Key: "listeners", Value: listeners},
		{Key: "num.shards", Value: strconv.Itoa(k.Shards[node])},
	}
}

// replicationSettings returns the settings that only a cluster with several brokers needs.
func (k Params) replicationSettings() []config.Setting {
	balance := "1000000"
	if k.PreferredLeaders {
		balance = "1"
	}
	all := []config.Setting{
		Millis("broker.session.timeout.ms", k.SessionTimeout),
		Millis("broker.heartbeat.interval.ms", k.SessionTimeout/4),
		Millis("replica.lag.time.max.ms", k.MaxReplicaLag),
		Millis("replica.fetch.wait.max.ms", k.MaxFetchWait),
		Millis("replica.fetch.backoff.ms", k.FetchBackoff),
		{Key: "leader.imbalance.check.interval.seconds", Value: balance},
	}
	if k.ScrubInterval > 0 {
		all = append(all, Millis("log.scrub.interval.ms", k.ScrubInterval))
	}
	if k.CheckpointInterval > 0 {
		all = append(all, Millis("replica.high.watermark.checkpoint.interval.ms", k.CheckpointInterval))
	}
	return all
}

// Millis returns a setting whose value is a duration in milliseconds.
func Millis(key string, d time.Duration) config.Setting { return Number(key, d.Milliseconds()) }

// Number returns a setting whose value is an integer.
func Number(key string, n int64) config.Setting {
	return config.Setting{Key: key, Value: strconv.FormatInt(n, 10)}
}

// ManifestDelay is a time within which changes of a log reach the manifest.
const ManifestDelay = 2 * time.Second

// Load returns the configuration of a simulated node. It panics if a setting is invalid. A node with
// odradek.initial.version supports meta.TestLevel, so that it has a level to be upgraded to.
func Load(settings, overrides []config.Setting) *config.Broker {
	c, _, err := config.Load(settings, overrides)
	if err != nil {
		panic("sim: " + err.Error())
	}
	c.HasTestLevel = c.Int(config.OdradekInitialVersion) >= 0
	return c
}

// smallSegmentsFrom is the least SnapshotBytes with which the metadata log gets small segments.
const smallSegmentsFrom = 2000
