package groupmodel

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// modelMember is a member of a modelGroup. It is active only while the group changes, and reads no records.
type modelMember struct {
	client         *client.Client // its name is unique
	isClassic      bool           // it uses JoinGroup, and gives up all partitions before it joins
	isOld          bool           // it uses ConsumerGroupHeartbeat v0
	instance, rack *string
	topics         []string // sorted; they may not exist
	pattern        *topicPattern
	assignor       *string  // of the coordinator
	protocols      []string // classic: the assignors of the client, by preference
	padding        int      // classic: bytes of user data in its subscription

	id         string
	epoch      int32                     // or generation
	assigned   []kafka.Partition         // by the last response
	owned      []kafka.Partition         // assigned, or not yet reported as revoked
	assignedIn map[kafka.Partition]int32 // the epoch in which a partition was assigned, if that is known

	isRestarted    bool // it has the assignment of an earlier member, and has not received it yet
	mustJoin       bool // classic
	isJoining      bool // classic: JoinGroup or SyncGroup is in progress
	mustSendAll    bool // the next heartbeat has all fields
	mustSendOwning bool // the next heartbeat has the owned partitions
}

// topicPattern is a regular expression of a subscription.
type topicPattern struct {
	text  string
	whole *regexp.Regexp
}

var topicPatterns = compilePatterns(`gm-p.*`, `gm-(p1|v\d)`, `gm-[pv]{1,2}0`, `(?i)GM-V[0-é]`, `gm-p`, `m-p0|gm-v1`)

func compilePatterns(texts ...string) (all []*topicPattern) {
	for _, text := range texts {
		all = append(all, &topicPattern{text, regexp.MustCompile("^(?:" + text + ")$")})
	}
	return all
}

// patternDelay returns how long a coordinator may take to match regular expressions again.
func (c *modelClient) patternDelay() time.Duration {
	return cmp.Or(c.World.Knobs.RegexInterval, 10*time.Second)
}

// rebalanceLimit is the time after which a change of a group must be complete.
const rebalanceLimit = 30 * time.Second

const consumerProtocolType = "consumer"

func (m *modelMember) isSubscribedTo(topic string) bool {
	return slices.Contains(m.topics, topic) || (m.pattern != nil && m.pattern.whole.MatchString(topic))
}

func (m *modelMember) patternText() string {
	if m.pattern == nil {
		return ""
	}
	return m.pattern.text
}

func (g *modelGroup) hasPatterns() bool {
	return slices.ContainsFunc(g.members, func(m *modelMember) bool { return m.pattern != nil })
}

// changeMembers lets a member join, leave, restart or change its subscription.
func (c *modelClient) changeMembers(g *modelGroup) {
	n := c.World.Rand.IntN(10)
	if n < 4 || len(g.members) == 0 {
		c.addMember(g)
		return
	}
	switch m := world.OneOf(c.World.Rand, g.members...); {
	case n < 7:
		c.removeMember(g, m)
	case n < 9 && m.instance != nil:
		c.restartMember(g, m)
	case g.mayReturn(m) && c.OneIn(2):
		c.returnMember(g, m)
	default:
		c.changeGroup(g, func() {
			c.subscribe(g, m)
			m.mustJoin, m.mustSendAll = m.isClassic, true
		})
	}
}

// mayReturn reports whether a member can leave and join with the same id, while the group stays a consumer group.
func (g *modelGroup) mayReturn(m *modelMember) bool {
	isOtherConsumer := func(other *modelMember) bool { return other != m && !other.isClassic }
	return !m.isClassic && !m.isOld && m.instance == nil && !g.hasPatterns() &&
		slices.ContainsFunc(g.members, isOtherConsumer)
}

// returnMember lets a member leave and join again with its id, as the Java client does after it was fenced. The second
// time comes before the coordinator may compute another assignment.
func (c *modelClient) returnMember(g *modelGroup, m *modelMember) {
	c.changeGroup(g, func() {
		for range 2 {
			req := m.leaveRequest(g, -1)
			if resp := c.callAs(c.link.script, g, m, req); resp != nil && kafka.FirstErrorCode(resp) != 0 {
				g.failMember(m, req, kafka.FirstErrorCode(resp))
			}
			m.epoch, m.assigned, m.owned, m.mustSendAll = 0, nil, nil, true
			clear(m.assignedIn)
			c.pollConsumer(g, m)
		}
	})
}

// changeGroup changes the model, and lets the members work until the coordinator agrees with it. Meanwhile offsets
// may expire by the old or by the new subscriptions.
func (c *modelClient) changeGroup(g *modelGroup, change func()) {
	if g.isAbandoned {
		return
	}
	c.link.connect()
	g.isChanging = true
	before, began := *g, c.World.Now()
	before.members = nil
	for _, m := range g.members {
		before.members = append(before.members, &modelMember{topics: m.topics})
	}
	change()
	g.updateType(c.model, len(before.members) > 0, began)
	c.rebalance(g)
	c.noteExpiry(&before) // it shares the offsets
	c.noteExpiry(g)
	g.isChanging, g.changedAt = false, c.World.Now()
	if len(before.members) == 0 && (before.epoch == 0 || before.isConsumer != g.isConsumer) {
		g.epoch = 0
	}
	hasGrown := len(g.members) > len(before.members)
	g.checkEpochs(hasGrown && (!g.isConsumer || len(g.members[len(g.members)-1].topics) > 0))
}

// keepGroup lets all members send heartbeats. Only a regular expression that finds new topics may cause a rebalance.
func (c *modelClient) keepGroup(g *modelGroup) {
	epoch, changedAt := g.epoch, g.changedAt
	c.changeGroup(g, func() {})
	g.changedAt = changedAt
	if len(g.members) > 0 && !g.hasPatterns() && g.epoch != epoch {
		g.fail("it has moved from epoch %d to %d without a change", epoch, g.epoch)
	}
}

// updateType sets the type of a group whose members have changed.
func (g *modelGroup) updateType(k workload.GroupModelParams, hadMembers bool, since time.Duration) {
	switch {
	case len(g.members) > 0:
		hasConsumer := slices.ContainsFunc(g.members, func(m *modelMember) bool { return !m.isClassic })
		g.isConsumer = hasConsumer || (hadMembers && g.isConsumer && !k.AllowsMigration("downgrade"))
		g.isAbsent, g.emptySince = false, 0
	case hadMembers && !g.isConsumer:
		g.emptySince = since
	}
}

// checkEpochs checks that all members have the same epoch, and that it has not gone back.
func (g *modelGroup) checkEpochs(mustBeNew bool) {
	for _, m := range g.members {
		if m.epoch != g.members[0].epoch || m.epoch < g.epoch || (mustBeNew && m.epoch == g.epoch) {
			g.fail("%s is in epoch %d and %s in %d, after the group was in %d",
				m.client.Name, m.epoch, g.members[0].client.Name, g.members[0].epoch, g.epoch)
		}
	}
	if len(g.members) > 0 {
		g.epoch = g.members[0].epoch
	}
}

// rebalance lets all members send heartbeats and join, until each partition has its owner.
func (c *modelClient) rebalance(g *modelGroup) {
	began, barriers, problem := c.World.Now(), c.link.barriers, "its members are joining"
	isBusy := func(m *modelMember) bool { return m.mustJoin || m.isJoining || m.mustSendOwning }
	for pause := time.Millisecond; len(g.members) > 0 && !g.isAbandoned; pause = min(2*pause, 200*time.Millisecond) {
		wasBusy := slices.ContainsFunc(g.members, isBusy)
		for _, i := range c.World.Rand.Perm(len(g.members)) {
			if m := g.members[i]; m.isClassic {
				c.pollClassic(g, m)
			} else {
				c.pollConsumer(g, m)
			}
		}
		if !wasBusy && !slices.ContainsFunc(g.members, isBusy) {
			problem = c.compareMembers(g, began >= g.patternsDue)
		}
		g.isAbandoned = g.isAbandoned || c.link.barriers != barriers
		if problem == "" {
			return
		}
		if c.World.Now() > began+rebalanceLimit {
			g.fail("%v after a change, %s", c.World.Now()-began, problem)
		}
		c.link.sleep(pause)
	}
}

// callAs sends a member's request. If the coordinator does not handle it, the group is abandoned and the result is nil.
func (c *modelClient) callAs(s *client.Script, g *modelGroup, m *modelMember, req kmsg.Request) kmsg.Response {
	if g.isAbandoned || !c.link.isConnected() {
		g.isAbandoned = true
		return nil
	}
	resp, err := s.Call(m.client, c.link.node, req)
	switch {
	case g.isAbandoned:
	case err != nil && c.HasStableLeaders():
		g.failUnlessReloaded("%s of %s: %v", kmsg.NameForKey(req.Key()), m.client.Name, err)
	case err == nil && !slices.ContainsFunc(kafka.ErrorCodes(resp), isUnavailable):
		return resp
	}
	c.link.checkServerError(req, resp, err)
	g.isAbandoned = true
	c.link.disconnect()
	return nil
}

// failMember reports an error code that a member must not get. Only a classic rebalance is lost in a reload.
func (g *modelGroup) failMember(m *modelMember, req kmsg.Request, code int16) {
	report := g.fail
	if m.isClassic && req.Key() != kmsg.Heartbeat.Int16() {
		report = g.failUnlessReloaded
	}
	report("%s v%d of %s got %s", kmsg.NameForKey(req.Key()), req.GetVersion(), m.client.Name, kafka.CodeName(code))
}

// newMember returns a member without a subscription.
func (c *modelClient) newMember(isClassic bool) *modelMember {
	c.serial++
	name := "gm-m" + strconv.Itoa(c.serial)
	m := &modelMember{
		client: c.NewClient(name), isClassic: isClassic, isOld: c.OneIn(5), mustJoin: isClassic, mustSendAll: true,
		protocols: []string{"range", "roundrobin"}, assignedIn: map[kafka.Partition]int32{},
	}
	if !isClassic && !m.isOld {
		m.id = name
	}
	if c.OneIn(2) {
		slices.Reverse(m.protocols)
	}
	if c.OneIn(12) {
		m.padding = world.OneOf(c.World.Rand, 3000, 33_000)
	}
	return m
}

// subscribe draws a subscription. It is often that of another member.
func (c *modelClient) subscribe(g *modelGroup, m *modelMember) {
	m.topics = slices.DeleteFunc(slices.Clone(modelTopicNames), func(string) bool { return c.OneIn(2) })
	if len(g.members) > 0 && c.OneIn(2) {
		m.topics = g.members[0].topics
	}
	if m.isClassic {
		return
	}
	if c.OneIn(2) {
		m.assignor = new(world.OneOf(c.World.Rand, "range", "uniform"))
	}
	m.pattern = nil
	if m.isOld || !c.OneIn(3) {
		return
	}
	pattern := world.OneOf(c.World.Rand, topicPatterns...)
	if !g.hasPatterns() {
		g.patternsDue = 0
	} else if !slices.ContainsFunc(g.members, func(other *modelMember) bool { return other.pattern == pattern }) {
		g.patternsDue = c.World.Now() + c.patternDelay()
	}
	m.pattern = pattern
}

// addMember lets a new member join, or checks that the group refuses it.
func (c *modelClient) addMember(g *modelGroup) {
	isClassic := c.OneIn(2)
	if len(g.members) > 0 && !c.OneIn(3) {
		isClassic = g.members[0].isClassic
	}
	m := c.newMember(isClassic)
	if c.OneIn(3) {
		m.instance = new(m.client.Name + "-instance")
	}
	if c.OneIn(2) {
		m.rack = new("rack-" + strconv.Itoa(c.World.Rand.IntN(2)))
	}
	if refusal := g.refusalOf(c.model, m); refusal != nil {
		m.topics = modelTopicNames
		req := kmsg.Request(m.heartbeat(g))
		if m.isClassic {
			req = c.joinRequest(g, m)
		}
		c.expectRefusal(g, "of a new member", req, refusal...)
		return
	}
	c.changeGroup(g, func() {
		if len(g.members) == 0 {
			g.protocolType = consumerProtocolType
			if m.isClassic && c.OneIn(6) {
				g.protocolType = "connect"
			}
		}
		c.subscribe(g, m)
		g.members = append(g.members, m)
	})
}

// refusalOf returns the errors of which a new member must get one, or nil if it may join.
func (g *modelGroup) refusalOf(k workload.GroupModelParams, m *modelMember) (all []*kerr.Error) {
	if len(g.members) == 0 {
		return nil
	}
	if !m.isClassic && !g.isConsumer && (!k.AllowsMigration("upgrade") || g.protocolType != consumerProtocolType) {
		all = append(all, kerr.GroupIDNotFound)
	}
	if m.isClassic && g.isConsumer && k.MigrationPolicy == "disabled" {
		all = append(all, kerr.InconsistentGroupProtocol)
	}
	if len(g.members) == workload.ModelMaxMembers {
		all = append(all, kerr.GroupMaxSizeReached)
	}
	return all
}

// removeMember lets a member leave. A static one may be removed by its instance id, as by an administrator.
func (c *modelClient) removeMember(g *modelGroup, m *modelMember) {
	leave := &kmsg.LeaveGroupRequest{Group: g.name, MemberID: m.id,
		Members: []kmsg.LeaveGroupRequestMember{{MemberID: m.id, InstanceID: m.instance}}}
	leave.Version = c.RandomVersion(leave, 0)
	req := kmsg.Request(leave)
	if m.instance != nil && c.OneIn(2) {
		leave.Version, leave.Members[0].MemberID = max(leave.Version, 3), ""
	} else if !m.isClassic {
		req = m.leaveRequest(g, -1)
	}
	c.changeGroup(g, func() {
		c.sendLeave(g, m, req)
		g.members = slices.DeleteFunc(g.members, func(other *modelMember) bool { return other == m })
		if len(g.members) == 0 && !c.link.isConnected() {
			g.isAbandoned = true
		}
	})
}

func (c *modelClient) sendLeave(g *modelGroup, m *modelMember, req kmsg.Request) {
	resp := c.callAs(c.link.script, g, m, req)
	if resp != nil && kafka.FirstErrorCode(resp) != 0 {
		g.failMember(m, req, kafka.FirstErrorCode(resp))
	}
	g.removed = m
}

// restartMember replaces a static member by another process, perhaps with the other protocol. With the same one it
// must get its partitions back without a rebalance (KIP-345).
func (c *modelClient) restartMember(g *modelGroup, old *modelMember) {
	mayMigrate := c.model.MigrationPolicy == "bidirectional" && g.protocolType == consumerProtocolType
	migrates := mayMigrate && old.pattern == nil && old.assignor == nil && c.OneIn(3)
	m := c.newMember(old.isClassic != migrates)
	m.instance, m.rack, m.topics, m.assignor = old.instance, old.rack, old.topics, old.assignor
	m.protocols, m.pattern, m.isRestarted = old.protocols, old.pattern, true
	if m.isClassic && len(g.members) == workload.ModelMaxMembers {
		return // a full classic group refuses it, as in Kafka
	}
	if m.pattern != nil {
		m.id, m.isOld = m.client.Name, false
	}
	if !old.isClassic && !m.isClassic {
		c.expectRefusal(g, "with an instance id in use", m.heartbeat(g), kerr.UnreleasedInstanceID)
	}
	c.changeGroup(g, func() {
		if !old.isClassic {
			c.sendLeave(g, old, old.leaveRequest(g, -2))
		}
		g.members[slices.Index(g.members, old)], g.removed = m, old
	})
	if !migrates && !g.hasPatterns() && (m.epoch != old.epoch || !kafka.IsPermutation(old.assigned, m.assigned)) {
		g.failUnlessReloaded("the static member %s had %v in epoch %d, and has %v in %d after its restart",
			m.client.Name, old.assigned, old.epoch, m.assigned, m.epoch)
	}
}

// setID takes the id from a response. A new one must not have been given out before.
func (c *modelClient) setID(g *modelGroup, m *modelMember, id string) {
	if id != m.id && (m.id != "" || id == "" || c.memberIDs[id]) {
		g.fail("%s with the id %q got the id %q, which is not new", m.client.Name, m.id, id)
	}
	m.id, c.memberIDs[id] = id, true
}

// assign takes an assignment. The member must be subscribed to its new partitions, and no other may own them.
func (g *modelGroup) assign(m *modelMember, epoch int32, partitions []kafka.Partition) {
	if epoch < m.epoch {
		g.fail("%s was in epoch %d, and is now in %d", m.client.Name, m.epoch, epoch)
	}
	for _, p := range partitions {
		if slices.Contains(m.owned, p) {
			continue
		}
		if !m.isSubscribedTo(p.Topic) {
			g.fail("%s got %v, but is not subscribed to it", m.client.Name, p.ForChecker())
		}
		for _, other := range g.members {
			if slices.Contains(other.owned, p) {
				g.fail("%s got %v, which %s owns", m.client.Name, p.ForChecker(), other.client.Name)
			}
		}
		m.owned = append(m.owned, p)
	}
	m.epoch, m.assigned = epoch, partitions
}
