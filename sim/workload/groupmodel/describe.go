package groupmodel

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/metrics"
	"odradek/sim/exemption"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// inspect sends requests that must not change the group.
func (c *modelClient) inspect(g *modelGroup) {
	switch c.World.Rand.IntN(5) {
	case 0:
		c.describe(g)
	case 1:
		c.list(g)
	case 2:
		c.probeOtherBroker(g)
	default:
		c.probeMembership(g)
	}
}

// describe compares the description of a group that is not changing with its model. The coordinator may have
// matched regular expressions since the last change.
func (c *modelClient) describe(g *modelGroup) {
	if len(g.members) == 0 || g.isAbandoned {
		return
	}
	problem := c.compareMembers(g, false)
	if problem != "" && !g.hasPatterns() {
		g.fail("it was stable, but now %s", problem)
	}
}

// compareMembers reports errors in the description of a stable group. It returns what is yet to happen, or "".
func (c *modelClient) compareMembers(g *modelGroup, arePatternsDue bool) (problem string) {
	if g.isConsumer {
		problem = c.compareConsumerGroup(g)
	} else {
		problem = c.compareClassicGroup(g)
	}
	if problem != "" {
		return problem
	}
	var assigned []kafka.Partition
	for _, m := range g.members {
		assigned = append(assigned, m.assigned...)
		i := slices.IndexFunc(m.assigned, func(p kafka.Partition) bool { return !m.isSubscribedTo(p.Topic) })
		if i >= 0 {
			return fmt.Sprintf("%s has %v, but is not subscribed to it", m.client.Name, m.assigned[i].ForChecker())
		}
	}
	for _, p := range c.topics.partitions() {
		names := func(m *modelMember) bool { return slices.Contains(m.topics, p.Topic) }
		at := slices.Index(assigned, p)
		if at >= 0 {
			assigned = slices.Delete(assigned, at, at+1)
		} else if slices.ContainsFunc(g.members, names) || (arePatternsDue && g.hasSubscriber(p.Topic)) {
			return fmt.Sprintf("no member has %v", p.ForChecker())
		}
	}
	if len(assigned) > 0 {
		return fmt.Sprintf("%v has two owners, or does not exist", assigned[0].ForChecker())
	}
	return ""
}

// memberDescription is what DescribeGroups and ConsumerGroupDescribe show of a member.
type memberDescription struct {
	id, instance, clientID string
	subscription           string
	assigned               []kafka.Partition
}

func checksumOf(data []byte) string { return fmt.Sprintf("%08x", crc32.ChecksumIEEE(data)) }

func textOf(s *string) string { return *cmp.Or(s, new(string)) }

// compareDescriptions reports differences between the members and their descriptions.
func (g *modelGroup) compareDescriptions(got []memberDescription, subscriptionOf func(*modelMember) string,
) {
	report := g.fail
	if g.isChanging && !g.isConsumer {
		report = g.failUnlessReloaded
	}
	for _, m := range g.members {
		want := memberDescription{m.id, textOf(m.instance), m.client.Name, subscriptionOf(m), m.assigned}
		isEqual := func(d memberDescription) bool {
			return d.id == want.id && d.instance == want.instance && d.subscription == want.subscription &&
				(d.clientID == want.clientID || m.instance != nil) && kafka.IsPermutation(want.assigned, d.assigned)
		}
		if len(got) != len(g.members) || !slices.ContainsFunc(got, isEqual) {
			report("one of its %d members is %+v, but it is described with %+v", len(g.members), want, got)
		}
	}
}

func (c *modelClient) compareClassicGroup(g *modelGroup) (problem string) {
	req := &kmsg.DescribeGroupsRequest{Groups: []string{g.name}, IncludeAuthorizedOperations: c.OneIn(2)}
	req.Version = c.RandomVersion(req, 4)
	barriers := c.link.barriers
	got := c.link.read(req).(*kmsg.DescribeGroupsResponse).Groups[0]
	if c.Exempts(exemption.ReloadedCoordinator, g.isChanging && c.link.barriers != barriers) {
		g.isAbandoned = true // the rebalance is lost, and the coordinator has accepted all heartbeats while it loaded
		return ""
	}
	if got.State == "Dead" && c.model.SmallBatches { // the records of a downgrade may not fit into a batch
		g.isAbandoned = true
	}
	if got.State != "Stable" || got.ProtocolType != g.protocolType {
		return fmt.Sprintf("it is %s with the protocol type %q", got.State, got.ProtocolType)
	}
	var members []memberDescription
	for _, m := range got.Members {
		members = append(members, memberDescription{m.MemberID, textOf(m.InstanceID), m.ClientID,
			checksumOf(m.ProtocolMetadata), g.parseAssignment(c.topics, m.MemberAssignment)})
	}
	g.compareDescriptions(members, func(m *modelMember) string { return checksumOf(m.subscription(got.Protocol)) })
	return ""
}

func (c *modelClient) compareConsumerGroup(g *modelGroup) (problem string) {
	req := &kmsg.ConsumerGroupDescribeRequest{Version: 1, Groups: []string{g.name}}
	req.IncludeAuthorizedOperations = c.OneIn(2)
	got := c.link.read(req).(*kmsg.ConsumerGroupDescribeResponse).Groups[0]
	if got.ErrorCode != 0 {
		g.fail("ConsumerGroupDescribe got %s", kafka.CodeName(got.ErrorCode))
	}
	if got.State != "Stable" {
		return "it is " + got.State
	}
	const format = "topics %q, pattern %q, rack %q, classic: %v, epoch %d"
	var members []memberDescription
	for _, m := range got.Members {
		d := memberDescription{id: m.MemberID, instance: textOf(m.InstanceID), clientID: m.ClientID}
		d.subscription = fmt.Sprintf(format,
			m.SubscribedTopics, textOf(m.SubscribedTopicRegex), textOf(m.RackID), m.MemberType == 0, m.MemberEpoch)
		d.assigned = describedPartitions(m.Assignment)
		members = append(members, d)
		hasTarget := kafka.IsPermutation(describedPartitions(m.TargetAssignment), d.assigned)
		if !hasTarget && textOf(m.SubscribedTopicRegex) != "" { // a new pattern raises the epoch once it is resolved
			return fmt.Sprintf("the member %s with a pattern lacks its target assignment", m.MemberID)
		}
		if m.MemberEpoch != got.Epoch || !hasTarget {
			g.fail("it is stable in epoch %d, but has the member %+v", got.Epoch, m)
		}
	}
	g.compareDescriptions(members, func(m *modelMember) string {
		return fmt.Sprintf(format, m.topics, m.patternText(), textOf(m.rack), m.isClassic, m.epoch)
	})
	g.checkAssignor(got.AssignorName)
	return ""
}

func describedPartitions(a kmsg.Assignment) (all []kafka.Partition) {
	for _, t := range a.TopicPartitions {
		for _, index := range t.Partitions {
			all = append(all, kafka.Partition{Topic: t.Topic, TopicID: t.TopicID, Index: index})
		}
	}
	return all
}

// checkAssignor checks that the coordinator uses the assignor which most members prefer, and that it shares evenly:
// range each topic among its subscribers, uniform all partitions if the subscriptions are equal.
func (g *modelGroup) checkAssignor(name string) {
	votes := map[string]int{}
	for _, m := range g.members {
		votes[textOf(m.assignor)]++
	}
	if (name == "range") != (votes["range"] > votes["uniform"]) {
		g.fail("its assignor is %s, but the votes are %v", name, votes)
	}
	for _, a := range g.members {
		for _, b := range g.members {
			if !g.hasPatterns() && !isBalanced(name, a, b) {
				g.fail("with the assignor %s, %s has %v and %s has %v",
					name, a.client.Name, a.assigned, b.client.Name, b.assigned)
			}
		}
	}
}

// isBalanced reports whether a has at most one partition more than b, of those that both could have.
func isBalanced(assignor string, a, b *modelMember) bool {
	if assignor == "uniform" {
		return !slices.Equal(a.topics, b.topics) || len(a.assigned) <= len(b.assigned)+1
	}
	surplus := map[string]int{}
	for _, p := range a.assigned {
		surplus[p.Topic]++
	}
	for _, p := range b.assigned {
		surplus[p.Topic]--
	}
	return !slices.ContainsFunc(b.topics, func(topic string) bool { return surplus[topic] > 1 })
}

// exists reports whether the coordinator has a group of either type.
func (c *modelClient) exists(g *modelGroup) bool {
	return kafka.FirstErrorCode(c.link.read(&kmsg.DescribeGroupsRequest{Version: 6, Groups: []string{g.name}})) == 0 ||
		kafka.FirstErrorCode(c.link.read(&kmsg.ConsumerGroupDescribeRequest{Groups: []string{g.name}})) == 0
}

// listed returns the rows of a group in ListGroups. A node that has just lost the partition has none, and no error
// either. So an expected group is requested several times.
func (c *modelClient) listed(
	g *modelGroup, req *kmsg.ListGroupsRequest, isExpected bool,
) (rows []kmsg.ListGroupsResponseGroup) {
	for range 5 {
		rows = c.link.read(req).(*kmsg.ListGroupsResponse).Groups
		rows = slices.DeleteFunc(rows, func(row kmsg.ListGroupsResponseGroup) bool { return row.Group != g.name })
		c.noteExpiry(g)
		if len(rows) > 0 || !isExpected || !g.mustExist() {
			break
		}
		c.link.reconnect()
	}
	return rows
}

// list compares the result of ListGroups with the model.
func (c *modelClient) list(g *modelGroup) {
	state, kind := "Stable", "classic"
	if g.isConsumer {
		kind = "consumer"
	}
	if len(g.members) == 0 {
		state, kind = "Empty", ""
	} else if g.hasPatterns() {
		state = ""
	}
	req := &kmsg.ListGroupsRequest{Version: 5}
	isFilteredOut := false
	if state != "" && !g.isAbsent && c.OneIn(2) {
		req.StatesFilter = []string{world.OneOf(c.World.Rand, "stable", "EMPTY"), "Dead", "a", "b", "c", "d", "e"}
		req.StatesFilter = req.StatesFilter[:1+c.World.Rand.IntN(len(req.StatesFilter))]
		isFilteredOut = !strings.EqualFold(req.StatesFilter[0], state)
	}
	if kind != "" && c.OneIn(2) {
		req.TypesFilter = []string{world.OneOf(c.World.Rand, "Classic", "consumer")}
		isFilteredOut = isFilteredOut || !strings.EqualFold(req.TypesFilter[0], kind)
	}
	rows := c.listed(g, req, !isFilteredOut)
	isRight := len(rows) == 0 && (isFilteredOut || !g.mustExist())
	if len(rows) == 1 && !isFilteredOut && !g.isAbsent {
		got := rows[0]
		isRight = cmp.Or(state, got.GroupState) == got.GroupState && cmp.Or(kind, got.GroupType) == got.GroupType
	}
	if !isRight {
		g.fail("it has %d members and %d offsets, but ListGroups with the filters %v and %v has %+v",
			len(g.members), len(g.offsets), req.StatesFilter, req.TypesFilter, rows)
	}
}

// checkMetrics compares the series that the coordinator has for the groups with their models.
func (c *modelClient) checkMetrics() {
	if !c.link.isConnected() || !c.OneIn(3) {
		return
	}
	for _, x := range c.Nodes[c.link.node].Metrics() {
		i := slices.IndexFunc(c.groups, func(g *modelGroup) bool { return g.name == x.Values[0] })
		if i < 0 {
			continue
		}
		g := c.groups[i]
		partition, _ := strconv.Atoi(x.Values[2])
		offsets := g.offsets[checker.TP{Topic: x.Values[1], Partition: int32(partition)}]
		if (x.Family == metrics.GroupMembers && int(x.Value) != len(g.members)) ||
			(x.Family == metrics.GroupOffset && (offsets == nil || int64(x.Value) != offsets[0].offset)) {
			g.fail("the metric %s%q is %v", x.Name, x.Values, x.Value)
		}
	}
}

// invalidPatterns are not regular expressions of RE2, or exceed a limit.
var invalidPatterns = []string{
	`gm-(`, `a{900}b{900}c{900}`, `(?i)[\x{100}-\x{10FFFF}0-\101]`,
	strings.Repeat(`\pL`, 21), strings.Repeat("a", 2001),
}

// probeMembership sends a request that the group must refuse, in the name of a member or of one that was removed.
func (c *modelClient) probeMembership(g *modelGroup) {
	if len(g.members) == 0 {
		return
	}
	m := *world.OneOf(c.World.Rand, g.members...)
	wrongEpoch := []*kerr.Error{kerr.FencedMemberEpoch, kerr.IllegalGeneration, kerr.StaleMemberEpoch}
	switch n := c.World.Rand.IntN(5); {
	case n == 0 && g.removed != nil:
		c.expectRefusal(g, "of a removed member", g.requestOf(g.removed),
			kerr.UnknownMemberID, kerr.FencedInstanceID, kerr.GroupIDNotFound, kerr.GroupMaxSizeReached)
	case n <= 1:
		m.epoch++
		c.expectRefusal(g, "in a future epoch", g.requestOf(&m), wrongEpoch...)
	case n == 2 && m.isClassic && m.epoch > 0 && (!g.isConsumer || c.OneIn(2)):
		m.epoch--
		c.expectRefusal(g, "in an old generation", g.requestOf(&m), wrongEpoch...)
	case n == 2 && g.isConsumer:
		req := newOffsetFetch([]*modelGroup{g}, nil, 9)
		req.Groups[0].MemberID, req.Groups[0].MemberEpoch = &m.id, m.epoch-1
		c.expectRefusal(g, "in an old epoch", req, wrongEpoch...)
	case m.isClassic && n == 3:
		req := c.joinRequest(g, &m)
		req.SessionTimeoutMillis = world.OneOf(c.World.Rand, 1, req.SessionTimeoutMillis+1)
		c.expectRefusal(g, "with a session timeout beyond the limits", req, kerr.InvalidSessionTimeout)
	case m.isClassic:
		m.protocols = []string{"sticky"}
		c.expectRefusal(g, "with another protocol", c.joinRequest(g, &m), kerr.InconsistentGroupProtocol)
	case n == 3:
		m.mustSendAll, m.assignor = true, new("sticky")
		c.expectRefusal(g, "with an unknown assignor", m.heartbeat(g), kerr.UnsupportedAssignor)
	default:
		m.mustSendAll, m.isOld = true, false
		m.pattern = &topicPattern{text: world.OneOf(c.World.Rand, invalidPatterns...)}
		c.expectRefusal(g, "with an invalid pattern", m.heartbeat(g), kerr.InvalidRegularExpression)
	}
}

// requestOf returns a request that needs the member and its epoch. Heartbeat is none while the log is being loaded.
func (g *modelGroup) requestOf(m *modelMember) kmsg.Request {
	if m.isClassic {
		return &kmsg.SyncGroupRequest{
			Version: 3, Group: g.name, MemberID: m.id, InstanceID: m.instance, Generation: m.epoch,
		}
	}
	return m.heartbeat(g)
}
