package workload

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"odradek/checker"
)

// group is a consumer group whose members read all partitions of the run.
type group struct {
	*environment
	params             groupParams
	name               string
	allPartitions      []topicPartition
	partitionsPerTopic int32
	undisturbed        bool // only its own members can cause a rebalance
	coordinatorReloads bool // the coordinator loads the group again after the restart at the end of the run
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
	env           *environment
	offsetClients []*offsetClient
}

func groupPhases(e *environment) phases {
	gw := &groupWorkload{env: e}
	p := phases{start: gw.start, beforeRestart: gw.beforeRestart, finish: gw.finish}
	if c := e.newModelClient(); c != nil {
		return c.addTo(p)
	}
	return p
}

func (gw *groupWorkload) start() {
	gw.startGroups()
	for i := range gw.env.params.Groups.OffsetClients {
		gw.offsetClients = append(gw.offsetClients, gw.env.newOffsetClient("alone-"+strconv.Itoa(i)))
	}
}

func (gw *groupWorkload) beforeRestart() error {
	for _, g := range gw.env.groups {
		g.coordinatorReloads = gw.env.conditions.Restarts
	}
	return nil
}

func (gw *groupWorkload) finish() error {
	for _, c := range gw.offsetClients {
		c.fetchAllOffsets()
	}
	if !gw.waitForGroups() {
		return fmt.Errorf("groups did not read and commit everything: %s", gw.incompleteGroups())
	}
	return nil
}

func (gw *groupWorkload) startGroups() {
	undisturbed := gw.env.undisturbed()
	for i, k := range gw.env.params.Groups.Groups {
		g := &group{
			environment:        gw.env,
			params:             k,
			name:               "group-" + strconv.Itoa(i),
			allPartitions:      gw.env.partitions,
			partitionsPerTopic: gw.env.params.Partitions,
			undisturbed:        undisturbed,
			instances:          map[string]*staticInstance{},
		}
		gw.env.groups = append(gw.env.groups, g)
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
func (g *group) addMember(k memberParams, instance string) {
	m := g.newMember(k, instance)
	g.members = append(g.members, m)
	if instance != "" {
		g.instances[instance].current, g.instances[instance].replacing = m, false
	}
	m.schedule(g.w.RandomDuration(0, g.params.SessionTimeout))
}

// hasMemberEpochs reports whether each member has its own epoch (KIP-848). This includes groups
// with members of both protocols.
func (g *group) hasMemberEpochs() bool {
	return slices.ContainsFunc(g.params.Members, func(k memberParams) bool { return k.ConsumerProtocol })
}

// partitionsOf returns the partitions with these indexes of the topic that of selects.
func (g *group) partitionsOf(indexes []int32, matches func(topicPartition) bool) (all []topicPartition) {
	for _, t := range g.allPartitions {
		if matches(t) && slices.Contains(indexes, t.index) {
			all = append(all, t)
		}
	}
	return all
}

// isComplete reports whether each partition has exactly one owner, all members have the same
// generation, and all records are read and committed.
func (g *group) isComplete() bool {
	owned, generation := map[topicPartition]bool{}, int32(-1)
	for _, m := range g.members {
		if m.ended {
			continue
		}
		if !m.isComplete() || (generation >= 0 && m.membership.Generation != generation && !g.hasMemberEpochs()) {
			return false
		}
		for _, x := range m.owned {
			if owned[x.topicPartition] {
				return false // a static member that was replaced does not know it yet
			}
			owned[x.topicPartition] = true
		}
		generation = m.membership.Generation
	}
	return len(owned) == len(g.allPartitions)
}

// waitForGroups waits until all groups have read and committed everything, and then until all
// members have left. It returns false after a timeout.
func (gw *groupWorkload) waitForGroups() bool {
	all := func() bool {
		return !slices.ContainsFunc(gw.env.groups, func(g *group) bool { return !g.isComplete() })
	}
	for _, g := range gw.env.groups {
		g.idleSince = gw.env.w.Now()
	}
	if !gw.env.w.RunUntil(phaseTimeout, all) {
		return false
	}
	gw.env.history.Annotate(gw.env.now(), checker.GroupsCaughtUp, "")
	for _, g := range gw.env.groups {
		g.leaving = true
	}
	return gw.env.w.RunUntil(phaseTimeout, func() bool {
		return !slices.ContainsFunc(gw.env.groups, func(g *group) bool {
			return slices.ContainsFunc(g.members, func(m *member) bool { return !m.ended })
		})
	})
}

// incompleteGroups describes the state of each member, for a run that got stuck.
func (gw *groupWorkload) incompleteGroups() string {
	var b strings.Builder
	for _, g := range gw.env.groups {
		for _, m := range g.members {
			if m.ended {
				continue
			}
			fmt.Fprintf(&b, "\n  %s joined %v generation %d coordinator %d:",
				m.client.name, m.joined, m.membership.Generation, m.node)
			for _, x := range m.owned {
				fmt.Fprintf(&b, " %v at %d of %d committed %d;",
					x.forChecker(), x.position, x.highWatermark, m.committedOffsets[x.topicPartition])
			}
		}
	}
	return b.String()
}
