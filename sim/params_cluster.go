package sim

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"odradek/faults"
	"odradek/node/config"
)

// reserveBytes is the disk space that a node reserves in each log directory.
const reserveBytes = 65536

// ClusterParams are the settings of a run with several nodes. The node id of each node is its
// index plus one.
type ClusterParams struct {
	Shards             []int // num.shards, by broker
	Replicas           int16
	MinISR             int
	SessionTimeout     time.Duration `json:"Session"`   // broker.session.timeout.ms
	MaxReplicaLag      time.Duration `json:"Lag"`       // replica.lag.time.max.ms
	MaxFetchWait       time.Duration `json:"Wait"`      // replica.fetch.wait.max.ms
	FetchBackoff       time.Duration `json:"Backoff"`   // replica.fetch.backoff.ms
	PreferredLeaders   bool          `json:"Balancing"` // elect preferred leaders every second
	ScrubInterval      time.Duration `json:"Scrub"`     // log.scrub.interval.ms; 0: the default
	CheckpointInterval time.Duration `json:"Save"`      // replica.high.watermark.checkpoint.interval.ms; 0: the default
}

// singleNode returns the settings of a cluster with one node.
func singleNode(shards int) ClusterParams {
	return ClusterParams{Shards: []int{shards}, Replicas: 1, MinISR: 1}
}

// drawCluster draws the settings of a cluster. Half of the runs have only one node.
func drawCluster(rng *rand.Rand, k *Params) {
	k.Cluster = singleNode(k.Shards)
	if rng.IntN(2) == 0 {
		return
	}
	nodes := []int{2, 3, 3, 3, 4, 5}[rng.IntN(6)]
	c := ClusterParams{
		Replicas:         int16(nodes),
		SessionTimeout:   []time.Duration{300 * time.Millisecond, 600 * time.Millisecond, 2 * time.Second, 9 * time.Second}[rng.IntN(4)],
		MaxReplicaLag:    []time.Duration{500 * time.Millisecond, time.Second, 30 * time.Second}[rng.IntN(3)],
		MaxFetchWait:     []time.Duration{10 * time.Millisecond, 50 * time.Millisecond, 500 * time.Millisecond}[rng.IntN(3)],
		FetchBackoff:     []time.Duration{50 * time.Millisecond, time.Second}[rng.IntN(2)],
		PreferredLeaders: rng.IntN(3) == 0,
	}
	for range nodes {
		c.Shards = append(c.Shards, 1+rng.IntN(3))
	}
	if rng.IntN(3) == 0 {
		c.Replicas = 1 + int16(rng.IntN(nodes))
	}
	c.MinISR = 1 + rng.IntN(int(c.Replicas))
	k.Cluster, k.Nodes = c, nodes
	k.Admin.Replicas = c.Replicas
	k.Admin.ReassignEvery = []int{0, 1, 2, 4}[rng.IntN(4)]
	k.Length *= 2
}

// drawLayout adds up to two brokers and, in a third of the runs with several nodes, nodes that
// are only controllers.
func drawLayout(rng *rand.Rand, k *Params) {
	if k.Nodes == 1 {
		return
	}
	if rng.IntN(12) == 0 {
		k.Nodes += 1 + rng.IntN(2)
		for len(k.Cluster.Shards) < k.Nodes {
			k.Cluster.Shards = append(k.Cluster.Shards, 1+rng.IntN(3))
		}
	}
	if rng.IntN(3) == 0 {
		k.Controllers = min([]int{1, 2, 3, 3}[rng.IntN(4)], maxNodes-k.Nodes)
	}
}

// maxNodes is the largest number of nodes in a run.
const maxNodes = 7

// totalNodes returns the number of all nodes. The brokers have the lower indexes, nodes that
// are only controllers follow.
func (k Params) totalNodes() int { return k.Nodes + k.Controllers }

// Settings returns the configuration of the node with an index.
func (k Params) Settings(node int) []config.Setting {
	all := k.IdentitySettings(node)
	if !k.Small || k.Retention > 0 {
		all = append(all, config.Setting{Key: "log.retention.check.interval.ms", Value: "70"})
	}
	all = append(all, k.groupSettings()...)
	all = append(all, k.transactionSettings()...)
	all = append(all, k.ACLs.settings()...)
	all = append(all, k.Quotas.settings()...)
	all = append(all, k.Compaction.settings()...)
	if k.Losses.SeparateMetadataDir {
		all = append(all, config.Setting{Key: "metadata.log.dir", Value: MetadataDir})
	}
	if k.Losses.DamagedFiles {
		all = append(all, config.Setting{Key: "odradek.storage.mark.ms", Value: "100"},
			config.Setting{Key: "min.insync.replicas", Value: strconv.Itoa(k.Cluster.MinISR)})
	}
	if k.OpenAtStart > 0 {
		all = append(all, config.Setting{Key: "odradek.open.at.start", Value: strconv.FormatInt(k.OpenAtStart-1, 10)})
	}
	if k.IdleTimeout > 0 {
		all = append(all, config.Setting{Key: "odradek.rest.ms", Value: strconv.FormatInt(k.IdleTimeout.Milliseconds(), 10)})
	}
	all = append(all, k.Expiry.settings()...)
	all = append(all, k.Journal.settings()...)
	if k.SnapshotBytes > 0 {
		all = append(all, config.Setting{Key: "metadata.log.max.record.bytes.between.snapshots", Value: strconv.FormatInt(k.SnapshotBytes, 10)})
	}
	if k.Nodes > 1 {
		all = append(all, k.Cluster.settings()...)
	}
	return all
}

// IdentitySettings returns the settings that differ between nodes: node id, roles, listeners
// and voters.
func (k Params) IdentitySettings(node int) []config.Setting {
	first := k.Nodes // index of the first controller
	if k.Controllers == 0 {
		first = 0
	}
	var voters []string
	for i := first; i < k.totalNodes(); i++ {
		voters = append(voters, fmt.Sprintf("%d@%s", i+1, (&Node{index: i}).Addr(Controller)))
	}
	return append(k.roles(node),
		config.Setting{Key: "node.id", Value: strconv.Itoa(node + 1)},
		config.Setting{Key: "controller.quorum.voters", Value: strings.Join(voters, ",")},
		config.Setting{Key: "controller.listener.names", Value: Controller},
		config.Setting{Key: "log.dirs", Value: DataDir},
		config.Setting{Key: "odradek.reserve.bytes", Value: strconv.Itoa(reserveBytes)},
	)
}

// roles returns the settings for the roles and listeners of a node.
func (k Params) roles(node int) []config.Setting {
	n := &Node{index: node}
	clients := Plaintext + "://" + n.Addr(Plaintext)
	controllers := Controller + "://" + n.Addr(Controller)
	roles, listeners := "broker,controller", clients+","+controllers
	switch {
	case node >= k.Nodes:
		return []config.Setting{{Key: "process.roles", Value: "controller"}, {Key: "listeners", Value: controllers}}
	case k.Controllers > 0:
		roles, listeners = "broker", clients
	}
	return []config.Setting{
		{Key: "process.roles", Value: roles}, {Key: "listeners", Value: listeners},
		{Key: "num.shards", Value: strconv.Itoa(k.Cluster.Shards[node])},
	}
}

// settings returns the parameters as properties of a broker.
func (c ClusterParams) settings() []config.Setting {
	ms := millisSetting
	balance := "1000000"
	if c.PreferredLeaders {
		balance = "1"
	}
	all := []config.Setting{
		ms("broker.session.timeout.ms", c.SessionTimeout), ms("broker.heartbeat.interval.ms", c.SessionTimeout/4),
		ms("replica.lag.time.max.ms", c.MaxReplicaLag), ms("replica.fetch.wait.max.ms", c.MaxFetchWait), ms("replica.fetch.backoff.ms", c.FetchBackoff),
		{Key: "leader.imbalance.check.interval.seconds", Value: balance},
	}
	if c.ScrubInterval > 0 {
		all = append(all, ms("log.scrub.interval.ms", c.ScrubInterval))
	}
	if c.CheckpointInterval > 0 {
		all = append(all, ms("replica.high.watermark.checkpoint.interval.ms", c.CheckpointInterval))
	}
	return all
}

// clusterBudget returns the faults that guarantee T1 covers: no storage is lost, but any other
// fault may happen to any number of nodes.
func clusterBudget(k Params) faults.Budget {
	n := k.totalNodes()
	return faults.Budget{
		Nodes: n, Conns: 40, DiskOps: 3000, Horizon: k.Length, MaxDowntime: time.Second, MaxDuration: k.Length / 2,
		Max: map[faults.Kind]int{
			faults.PowerCut: 2 * n, faults.Crash: 2 * n, faults.Stop: n, faults.Pause: n,
			faults.EIOSync: 1, faults.EIOWrite: 1, faults.EIORead: 1, faults.FlipIndex: 40, faults.DiskFull: 2, faults.DiskSlow: 2,
			faults.Clock: 1, faults.Drift: 2, faults.Reset: 6,
			faults.Partition: 3, faults.Block: 3, faults.DelayLink: 2, faults.ClogLink: 2,
		},
	}
}
