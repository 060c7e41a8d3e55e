package workload

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/cluster"
)

// GroupsParams are drawn for the groups of a run.
type GroupsParams struct {
	Groups            []GroupParams
	OffsetClients     int   // clients that commit offsets without being group members
	OffsetsPartitions int32 // offsets.topic.num.partitions
	LoadBuffer        int32 // offsets.load.buffer.size; 0: the default

	Model GroupModelParams `json:",omitzero"`
}

func (GroupsParams) define() definition {
	return definition{
		help:     "consumer groups of both protocols",
		conflict: onlyWithinGuarantees,
		draw: func(k *Params, seed uint64, c Conditions, always bool) {
			if always {
				k.ensureGroups(seed)
			}
			drawModel(k, seed, c)
		},
		settings:   groupSettings,
		reductions: []Reduction{dropMember},
		simplifications: func(Params) []func(*Params) {
			return []func(*Params){
				func(k *Params) { k.Groups.Model = GroupModelParams{} },
				func(k *Params) { k.Groups.Model.MemberEvery = 0 },
				func(k *Params) { k.Groups.Model.TopicEvery = 0 },
				func(k *Params) { k.Groups.Model.Compacts = false },
			}
		},
	}
}

// HasGroups reports whether the run has consumer groups.
func (k Params) HasGroups() bool { return len(k.Groups.Groups) > 0 }

// DrawGroups adds groups to a third of the runs. Unlike other optional workloads they are drawn together with the
// cluster.
func (k *Params) DrawGroups(rng *rand.Rand) {
	if rng.IntN(3) == 0 {
		k.Groups = drawGroups(rng)
	}
}

// RemoveGroups removes the groups, and the clients that commit offsets without being members.
func (k *Params) RemoveGroups() { k.Groups = GroupsParams{} }

// ensureGroups adds groups unless the run has some.
func (k *Params) ensureGroups(seed uint64) {
	if !k.HasGroups() {
		k.Groups = drawGroups(env.RandStream(seed, 0, "groups always"))
	}
}

// drawGroups draws one or two groups, and clients that commit offsets without being members.
func drawGroups(rng *rand.Rand) GroupsParams {
	k := GroupsParams{OffsetsPartitions: 1 + rng.Int32N(4)}
	for range 1 + rng.IntN(2) {
		k.Groups = append(k.Groups, drawGroup(rng))
	}
	k.OffsetClients = rng.IntN(3)
	k.LoadBuffer = []int32{0, 0, 100, 1000}[rng.IntN(4)]
	return k
}

// GroupParams are drawn for each group.
type GroupParams struct {
	Members        []MemberParams
	SessionTimeout time.Duration
	Interval       time.Duration

	// the members commit offsets in transactions; nil: plain commits
	Transactions *TxnProducerParams `json:",omitempty"`
}

// MemberParams are drawn for each group member.
type MemberParams struct {
	ConsumerProtocol bool // use the protocol of KIP-848, not the classic one
	Cooperative      bool // classic protocol: keep the partitions while joining
	Static           bool
}

// drawGroup draws a group. A quarter of the groups use only the KIP-848 protocol, half only the
// classic one, the others may use both.
func drawGroup(rng *rand.Rand) GroupParams {
	k := GroupParams{
		SessionTimeout: time.Duration(300+rng.IntN(700)) * time.Millisecond,
		Interval:       time.Duration(2+rng.IntN(20)) * time.Millisecond,
	}
	epochs, cooperative, static := rng.IntN(4), rng.IntN(2) == 0, rng.IntN(3)
	for range 1 + rng.IntN(3) {
		m := MemberParams{
			ConsumerProtocol: epochs == 0 || (epochs == 1 && rng.IntN(2) == 0),
			Static:           static == 0 || (static == 1 && rng.IntN(2) == 0),
		}
		m.Cooperative = cooperative && !m.ConsumerProtocol
		k.Members = append(k.Members, m)
	}
	return k
}

// HasBothProtocols reports whether the group has classic members and members of KIP-848.
func (k GroupParams) HasBothProtocols() bool {
	differs := func(m MemberParams) bool { return m.ConsumerProtocol != k.Members[0].ConsumerProtocol }
	return slices.ContainsFunc(k.Members, differs)
}

// without returns the parameters of the group without one member.
func (k GroupParams) without(member int) GroupParams {
	k.Members = slices.Delete(slices.Clone(k.Members), member, member+1)
	return k
}

// groupSettings returns broker settings with short timeouts for groups.
func groupSettings(all Params, c cluster.Params) []config.Setting {
	k := all.Groups
	check := 150 * time.Millisecond
	if all.Expiry.Offsets > 0 {
		check = ExpiryCheckInterval
	}
	session := strconv.FormatInt(k.Groups[0].SessionTimeout.Milliseconds(), 10)
	settings := []config.Setting{
		{Key: "offsets.topic.num.partitions", Value: strconv.Itoa(int(k.OffsetsPartitions))},
		{Key: "offsets.topic.replication.factor", Value: strconv.Itoa(int(c.Replicas))},
		cluster.Millis("offsets.retention.check.interval.ms", check),
		{Key: "group.min.session.timeout.ms", Value: "100"},
		{Key: "group.initial.rebalance.delay.ms", Value: "20"},
		{Key: "group.consumer.min.session.timeout.ms", Value: "100"},
		{Key: "group.consumer.min.heartbeat.interval.ms", Value: "10"},
		{Key: "group.consumer.heartbeat.interval.ms", Value: "50"},
		{Key: "group.consumer.session.timeout.ms", Value: session},
	}
	if k.LoadBuffer > 0 {
		settings = append(settings, cluster.Number("offsets.load.buffer.size", int64(k.LoadBuffer)))
	}
	return append(settings, modelSettings(all)...)
}

// dropMember removes one client that commits offsets: one without a group, or a group member.
// The last member takes its group with it.
func dropMember(all *Params, i int) bool {
	k := &all.Groups
	if i < k.OffsetClients {
		k.OffsetClients--
		return true
	}
	i -= k.OffsetClients
	for j, g := range k.Groups {
		switch n := len(g.Members); {
		case i >= n:
			i -= n
		case n == 1:
			k.Groups = slices.Delete(k.Groups, j, j+1)
			return len(k.Groups) > 0 // the last group is removed with the workload
		default:
			k.Groups[j] = g.without(i)
			return true
		}
	}
	return false
}

// RebalanceTimeout is the rebalance timeout of all members with the classic protocol.
const RebalanceTimeout = 400 * time.Millisecond
