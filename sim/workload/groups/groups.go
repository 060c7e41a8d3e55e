package groups

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"odradek/checker"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/workload/logs"
	"odradek/sim/workload/txn"
)

// group is a consumer group whose members read all partitions of the run.
type group struct {
	*client.Env
	log                *logs.Workload
	txns               *txn.Workload
	params             workload.GroupParams
	name               string
	allPartitions      []kafka.Partition
	partitionsPerTopic int32
	undisturbed        bool // only its own members can cause a rebalance
	members            []*member
	instances          map[string]*staticInstance
	lastMemberID       int
	leaving            bool          // the members leave the group
	idleSince          time.Duration // when the producers stopped
}

// staticInstance is the state of a static member (KIP-345), which survives its processes.
// mayBeTaken means that the coordinator may have another member than current: a join was not
// answered and may take effect at any time, or a later member has joined and crashed.
type staticInstance struct {
	current    *member
	replacing  bool // another member with the same instance id is about to start
	mayBeTaken bool
}

// groupWorkload runs consumer groups, and clients that commit offsets without being members.
type groupWorkload struct {
	env           *client.Env
	log           *logs.Workload
	txns          *txn.Workload
	knownEnd      func(kafka.Partition) int64
	groups        []*group
	offsetClients []*offsetClient
}

// Phases returns what the clients do in a run. Clients without a group commit offsets up to knownEnd.
func Phases(e *client.Env, log *logs.Workload, txns *txn.Workload, knownEnd func(kafka.Partition) int64) client.Phases {
	gw := &groupWorkload{env: e, log: log, txns: txns, knownEnd: knownEnd}
	log.Checks.Final = gw.checkProcessed
	return client.Phases{Start: gw.start, Finish: gw.finish}
}

// Names returns the names of the groups that commit offsets of the shared topics.
func Names(k workload.GroupsParams) (all []string) {
	for i := range k.Groups {
		all = append(all, groupName(i))
	}
	for i := range k.OffsetClients {
		all = append(all, offsetClientName(i))
	}
	return all
}

func groupName(i int) string { return "group-" + strconv.Itoa(i) }

func offsetClientName(i int) string { return "alone-" + strconv.Itoa(i) }

func (gw *groupWorkload) start() {
	gw.startGroups()
	for i := range gw.env.Params.Groups.OffsetClients {
		gw.offsetClients = append(gw.offsetClients, gw.newOffsetClient(offsetClientName(i)))
	}
}

func (gw *groupWorkload) finish() error {
	for _, c := range gw.offsetClients {
		c.StartScript(c.fetchAllOffsets)
	}
	if !gw.waitForGroups() {
		return fmt.Errorf("groups did not read and commit everything: %s", gw.incompleteGroups())
	}
	return nil
}

func (gw *groupWorkload) startGroups() {
	undisturbed := gw.env.HasStableLeaders()
	for i, k := range gw.env.Params.Groups.Groups {
		g := &group{
			Env:                gw.env,
			log:                gw.log,
			txns:               gw.txns,
			params:             k,
			name:               groupName(i),
			allPartitions:      gw.env.Partitions,
			partitionsPerTopic: gw.env.Params.Partitions,
			undisturbed:        undisturbed,
			instances:          map[string]*staticInstance{},
			lastMemberID:       gw.env.Generation << 20, // a restored group has the old members
		}
		gw.groups = append(gw.groups, g)
		for j, k := range k.Members {
			name := ""
			if k.Static {
				name = fmt.Sprintf("%s-i%d", g.name, j)
				g.instances[name] = &staticInstance{}
			}
			g.addMember(k, name)
		}
	}
}

// addMember starts a new member. instance is its group.instance.id, or "".
func (g *group) addMember(k workload.MemberParams, instance string) {
	m := g.newMember(k, instance)
	g.members = append(g.members, m)
	if instance != "" {
		g.instances[instance].current, g.instances[instance].replacing = m, false
	}
	g.StartScript(m.run)
}

// hasMemberEpochs reports whether each member has its own epoch (KIP-848). This includes groups
// with members of both protocols.
func (g *group) hasMemberEpochs() bool {
	return slices.ContainsFunc(g.params.Members, func(k workload.MemberParams) bool { return k.ConsumerProtocol })
}

// partitionsOf returns the partitions with these indexes of the topic that of selects.
func (g *group) partitionsOf(indexes []int32, matches func(kafka.Partition) bool) (all []kafka.Partition) {
	for _, t := range g.allPartitions {
		if matches(t) && slices.Contains(indexes, t.Index) {
			all = append(all, t)
		}
	}
	return all
}

// isComplete reports whether each partition has exactly one owner, all members have the same
// generation, and all records are read and committed.
func (g *group) isComplete() bool {
	owned, generation := map[kafka.Partition]bool{}, int32(-1)
	for _, m := range g.members {
		if m.ended {
			continue
		}
		if !m.isComplete() || (generation >= 0 && m.Membership.Generation != generation && !g.hasMemberEpochs()) {
			return false
		}
		for _, x := range m.owned {
			if owned[x.Partition] {
				return false // a static member that was replaced does not know it yet
			}
			owned[x.Partition] = true
		}
		generation = m.Membership.Generation
	}
	return len(owned) == len(g.allPartitions)
}

// waitForGroups waits until all groups have read and committed everything, and then until all
// members have left. It returns false after a timeout.
func (gw *groupWorkload) waitForGroups() bool {
	all := func() bool {
		return !slices.ContainsFunc(gw.groups, func(g *group) bool { return !g.isComplete() })
	}
	for _, g := range gw.groups {
		g.idleSince = gw.env.World.Now()
	}
	if !gw.env.World.RunUntil(client.PhaseTimeout, all) {
		return false
	}
	gw.env.History.Annotate(gw.env.Now(), checker.GroupsCaughtUp, "")
	for _, g := range gw.groups {
		g.leaving = true
	}
	return gw.env.World.RunUntil(client.PhaseTimeout, func() bool {
		return !slices.ContainsFunc(gw.groups, func(g *group) bool {
			return slices.ContainsFunc(g.members, func(m *member) bool { return !m.ended })
		})
	})
}

// incompleteGroups describes the state of each member, for a run that got stuck.
func (gw *groupWorkload) incompleteGroups() string {
	var b strings.Builder
	for _, g := range gw.groups {
		for _, m := range g.members {
			if m.ended {
				continue
			}
			fmt.Fprintf(&b, "\n  %s joined %v generation %d coordinator %d:",
				m.Client.Name, m.joined, m.Membership.Generation, m.Node)
			for _, x := range m.owned {
				fmt.Fprintf(&b, " %v at %d of %d committed %d;",
					x.ForChecker(), x.Position, x.HighWatermark, m.committedOffsets[x.Partition])
			}
		}
	}
	return b.String()
}
