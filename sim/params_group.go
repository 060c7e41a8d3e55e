package sim

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"odradek/node/config"
)

// groupParams are drawn for each group.
type groupParams struct {
	Members        []memberParams
	SessionTimeout time.Duration `json:"Session"`
	Interval       time.Duration `json:"Pause"`

	Transactions *txnProducerParams `json:",omitempty"` // the members commit offsets in transactions; nil: plain commits
}

// memberParams are drawn for each group member.
type memberParams struct {
	ConsumerProtocol bool `json:"Epochs"` // use the protocol of KIP-848, not the classic one
	Cooperative      bool // classic protocol: keep the partitions while joining
	Static           bool
}

// drawGroups adds groups to a third of the runs.
func drawGroups(rng *rand.Rand, k *Params) {
	if rng.IntN(3) == 0 {
		addGroups(rng, k)
	}
}

// addGroups draws one or two groups, and clients that commit offsets without being members.
func addGroups(rng *rand.Rand, k *Params) {
	k.OffsetsPartitions = 1 + rng.Int32N(4)
	for range 1 + rng.IntN(2) {
		k.Groups = append(k.Groups, drawGroup(rng))
	}
	k.OffsetClients = rng.IntN(3)
	k.LoadBuffer = []int32{0, 0, 100, 1000}[rng.IntN(4)]
}

// drawGroup draws a group. A quarter of the groups use only the KIP-848 protocol, half only the
// classic one, the others may use both.
func drawGroup(rng *rand.Rand) groupParams {
	k := groupParams{
		SessionTimeout: time.Duration(300+rng.IntN(700)) * time.Millisecond,
		Interval:       time.Duration(2+rng.IntN(20)) * time.Millisecond,
	}
	epochs, cooperative, static := rng.IntN(4), rng.IntN(2) == 0, rng.IntN(3)
	for range 1 + rng.IntN(3) {
		m := memberParams{ConsumerProtocol: epochs == 0 || epochs == 1 && rng.IntN(2) == 0, Static: static == 0 || static == 1 && rng.IntN(2) == 0}
		m.Cooperative = cooperative && !m.ConsumerProtocol
		k.Members = append(k.Members, m)
	}
	return k
}

// withoutGroups removes the groups and the clients that commit offsets without being members.
func (k *Params) withoutGroups() {
	k.Groups, k.OffsetClients, k.OffsetsPartitions, k.LoadBuffer = nil, 0, 0, 0
}

// without returns the parameters of the group without one member.
func (k groupParams) without(member int) groupParams {
	k.Members = slices.Delete(slices.Clone(k.Members), member, member+1)
	return k
}

// groupSettings returns broker settings with short timeouts for groups.
func (k Params) groupSettings() []config.Setting {
	if len(k.Groups) == 0 {
		return nil
	}
	check := 150 * time.Millisecond
	if k.Expiry.Offsets > 0 {
		check = expiryCheckInterval
	}
	session := strconv.FormatInt(k.Groups[0].SessionTimeout.Milliseconds(), 10)
	all := []config.Setting{
		{Key: "offsets.topic.num.partitions", Value: strconv.Itoa(int(k.OffsetsPartitions))},
		{Key: "offsets.topic.replication.factor", Value: strconv.Itoa(int(k.Admin.Replicas))},
		millisSetting("offsets.retention.check.interval.ms", check),
		{Key: "group.min.session.timeout.ms", Value: "100"},
		{Key: "group.initial.rebalance.delay.ms", Value: "20"},
		{Key: "group.consumer.min.session.timeout.ms", Value: "100"},
		{Key: "group.consumer.min.heartbeat.interval.ms", Value: "10"},
		{Key: "group.consumer.heartbeat.interval.ms", Value: "50"},
		{Key: "group.consumer.session.timeout.ms", Value: session},
	}
	if k.LoadBuffer > 0 {
		all = append(all, config.Setting{Key: "offsets.load.buffer.size", Value: strconv.Itoa(int(k.LoadBuffer))})
	}
	return all
}
