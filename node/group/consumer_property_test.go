package group

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"odradek/node/env"
	"odradek/node/group/assign"
)

// consumerHarness runs the clients of one group; some speak the classic protocol. Responses
// are lost, clients crash, topics are created and deleted, and coordinators change.
type consumerHarness struct {
	*harness
	consumers   []*testConsumer
	created     int
	lastGroup   *consumerGroup // in the last step, with lastEpochs
	lastEpochs  [2]int32
	pending     []inFlightConsumerRequest
	lateCommits []*lateCommit
}

// lateCommit is a commit in flight.
type lateCommit struct {
	*kmsg.OffsetCommitRequest
	fenced bool // the sender was removed since
}

// inFlightConsumerRequest is a request without a response yet.
type inFlightConsumerRequest struct {
	token      Token
	onResponse func(resp kmsg.Response)
}

func TestNoPartitionOfAConsumerGroupHasTwoOwners(t *testing.T) { rapid.Check(t, checkConsumerGroup) }

func checkConsumerGroup(t *rapid.T) {
	h := &consumerHarness{harness: newHarness(t)}
	h.timing.AssignmentInterval = rapid.SampledFrom([]time.Duration{0, time.Second, 5 * time.Second}).Draw(t,
		"assignment interval")
	h.config.InitialRebalanceDelay = 0
	h.config.MigrationPolicy = rapid.SampledFrom([]string{
		"bidirectional", "bidirectional", "upgrade", "downgrade", "disabled",
	}).Draw(t, "policy")
	h.config.ConsumerAssignors = rapid.Permutation([]string{"uniform", "range"}).Draw(t, "assignors")
	h.createTopic("t0", 3)
	t.Repeat(map[string]func(*rapid.T){
		"comes":      func(t *rapid.T) { h.addConsumer(t) },
		"acts":       func(t *rapid.T) { h.anyConsumer(t).takeTurn() },
		"acts again": func(t *rapid.T) { h.anyConsumer(t).takeTurn() },
		"is deaf":    func(t *rapid.T) { h.anyConsumer(t).losesResponse = true },
		"is slow":    func(t *rapid.T) { h.anyConsumer(t).revokesLate = true },
		"is stuck":   func(t *rapid.T) { h.anyConsumer(t).neverRevokes = true },
		"says":       func(t *rapid.T) { h.anyConsumer(t).changeSubscription(t) },
		"leaves":     func(t *rapid.T) { h.anyConsumer(t).leave(rapid.Bool().Draw(t, "for a while")) },
		"returns":    func(t *rapid.T) { h.anyConsumer(t).leaveAndRejoin() },
		"dies":       func(t *rapid.T) { h.removeConsumer(h.anyConsumer(t)) },
		"commits":    func(t *rapid.T) { h.anyConsumer(t).checkCommit(t) },
		"sends":      func(t *rapid.T) { h.anyConsumer(t).sendLateCommit() },
		"arrives":    h.deliverLateCommit,
		"topic":      h.changeTopic,
		"time": func(t *rapid.T) {
			h.advanceAndDeliver(time.Duration(rapid.IntRange(0, 4000).Draw(t, "ms")) * time.Millisecond)
		},
		"sleep":  func(t *rapid.T) { h.advanceAndDeliver(50 * time.Second) },
		"reload": func(*rapid.T) { h.reload() },
		"":       func(t *rapid.T) { h.checkInvariants() },
	})
	h.stabilize()
}

func (h *consumerHarness) anyConsumer(t *rapid.T) *testConsumer {
	if len(h.consumers) == 0 {
		h.addConsumer(t)
	}
	return rapid.SampledFrom(h.consumers).Draw(t, "who")
}

// addConsumer adds a client. A static one may replace another with the same instance id.
func (h *consumerHarness) addConsumer(t *rapid.T) {
	h.created++
	consumer := &testConsumer{
		harness: h, id: fmt.Sprint("m", h.created), topics: []string{"t0"}, isClassic: rapid.Bool().Draw(t, "classic"),
	}
	if rapid.Bool().Draw(t, "static") {
		name := rapid.SampledFrom([]string{"i", "j"}).Draw(t, "instance")
		consumer.instanceID = &name
		for _, other := range h.consumers {
			if deref(other.instanceID) == name {
				h.removeConsumer(other) // only one client at a time has an instance id
				break
			}
		}
	}
	consumer.reset()
	h.consumers = append(h.consumers, consumer)
}

// removeConsumer ends a client without leaving the group.
func (h *consumerHarness) removeConsumer(consumer *testConsumer) {
	h.consumers = slices.DeleteFunc(h.consumers, func(o *testConsumer) bool { return o == consumer })
	consumer.dead = true
}

func (h *consumerHarness) changeTopic(t *rapid.T) {
	name := rapid.SampledFrom([]string{"t0", "t1", "u"}).Draw(t, "topic")
	old, found := h.topics[name]
	switch {
	case !found:
		h.createTopic(name, rapid.Int32Range(1, 4).Draw(t, "partitions"))
	case old.partitions < 5 && rapid.Bool().Draw(t, "grows"):
		h.topics[name] = testTopic{old.id, old.partitions + 1}
		h.notifyTopicsChanged()
	default:
		delete(h.topics, name)
		h.notifyTopicsChanged()
	}
	h.deliverResponses()
}

// advanceAndDeliver moves the clock forward, and delivers the responses that are complete.
func (h *consumerHarness) advanceAndDeliver(d time.Duration) {
	h.advance(d)
	h.deliverResponses()
}

func (h *consumerHarness) reload() {
	h.pending = nil
	for _, consumer := range h.consumers {
		consumer.subscriptionChanged = consumer.subscriptionChanged || consumer.busy
		consumer.busy = false
	}
	h.loadCoordinator()
	h.deliverResponses()
}

// request sends a request. take gets the response, unless that is lost or the consumer has ended.
func (h *consumerHarness) request(consumer *testConsumer, req kmsg.Request, take func(resp kmsg.Response)) {
	consumer.busy = true
	losesResponse := consumer.losesResponse
	consumer.losesResponse = false
	h.pending = append(h.pending, inFlightConsumerRequest{h.send(req), func(resp kmsg.Response) {
		consumer.busy = false
		switch {
		case losesResponse:
			// after a lost response, clients send all fields, to get the whole assignment
			consumer.subscriptionChanged = true
		case !consumer.dead:
			take(resp)
		}
	}})
	h.deliverResponses()
}

func (h *consumerHarness) deliverResponses() {
	for again := true; again; {
		again = false
		for i, w := range h.pending {
			if resp := h.responses[w.token]; resp != nil {
				h.pending = slices.Delete(h.pending, i, i+1)
				w.onResponse(resp)
				again = true
				break
			}
		}
	}
}

func (h *consumerHarness) group() *consumerGroup {
	g, _ := h.c.groups[testGroup].(*consumerGroup)
	return g
}

// checkInvariants checks what must be true after every step.
func (h *consumerHarness) checkInvariants() {
	h.t.Helper()
	if err := h.checkReplay(); err != nil {
		h.t.Fatal(err)
	}
	g := h.group()
	if g == nil {
		h.lateCommits = nil // a new group may have the same epochs
		return
	}
	for _, c := range h.lateCommits {
		c.fenced = c.fenced || g.members[c.MemberID] == nil
	}
	if err := g.checkConsistency(); err != nil {
		h.t.Fatal(err)
	}
	epochs := [2]int32{g.metadata.epoch, g.target.epoch}
	if g == h.lastGroup && (epochs[0] < h.lastEpochs[0] || epochs[1] < h.lastEpochs[1]) {
		h.t.Fatalf("the group went back from %v to %v", h.lastEpochs, epochs)
	}
	h.lastGroup, h.lastEpochs = g, epochs
	h.checkOwners(g)
}

// checkOwners checks that a client only consumes partitions that the group counts as its
// own. Clients that the group does not know cannot commit.
func (h *consumerHarness) checkOwners(g *consumerGroup) {
	for _, consumer := range h.consumers {
		m := g.members[consumer.id]
		if m == nil || consumer.epoch < 0 || m.current.epoch == staticLeaveEpoch ||
			(consumer.isClassic && consumer.epoch != m.current.epoch) {
			continue
		}
		for _, p := range consumer.owned {
			_, exists := h.topics.Name(p.topicID)
			if exists && !m.current.assigned.contains(p) && !m.current.revoking.contains(p) {
				h.t.Fatalf("%s reads %v in epoch %d, and has %+v", consumer.id, p, consumer.epoch, m.current)
			}
		}
	}
}

// checkConsistency returns an error if an invariant of consumerGroup is violated.
func (g *consumerGroup) checkConsistency() error {
	owners := map[topicIDPartition]string{}
	if g.target.epoch > g.metadata.epoch {
		return fmt.Errorf("targets of epoch %d in epoch %d", g.target.epoch, g.metadata.epoch)
	}
	for _, id := range g.memberIDs() {
		m := g.members[id]
		if m.current.epoch > g.target.epoch {
			return fmt.Errorf("%s is of epoch %d, the targets are of %d", id, m.current.epoch, g.target.epoch)
		}
		for _, p := range slices.Concat(m.current.assigned, m.current.revoking) {
			if other, owned := owners[p.topicIDPartition]; owned {
				return fmt.Errorf("%s and %s have %v", other, id, p.topicIDPartition)
			}
			owners[p.topicIDPartition] = id
			if p.epoch > m.current.epoch && m.current.epoch != staticLeaveEpoch && m.current.epoch != joinEpoch {
				return fmt.Errorf("%s has %v since %d, and is of epoch %d",
					id, p.topicIDPartition, p.epoch, m.current.epoch)
			}
		}
	}
	counted := newMemberCounts()
	for _, m := range g.sortedMembers() {
		counted.add(&m.metadata, 1)
	}
	if !reflect.DeepEqual(counted, g.subscriptions.counts) {
		return fmt.Errorf("subscriptions are %v, known as %v", counted, g.subscriptions.counts)
	}
	if !maps.Equal(owners, g.owners) {
		return fmt.Errorf("owners are %v, known as %v", owners, g.owners)
	}
	return nil
}

// durableState returns the state that a coordinator must get from the log.
func (g *consumerGroup) durableState() any {
	return []any{
		g.id, g.metadata, g.target, g.targetAssignments, g.members, g.staticMembers, g.owners, g.subscriptions.resolved,
		g.hasPartitionMetadataRecord,
	}
}

// stabilize lets all clients run for more than two session timeouts. The group must then be
// stable, and each client must have what the assignor computes.
func (h *consumerHarness) stabilize() {
	for range 80 {
		for _, consumer := range slices.Clone(h.consumers) {
			consumer.takeTurn()
		}
		h.advanceAndDeliver(2 * time.Second)
		h.checkInvariants()
	}
	g := h.group()
	if g == nil {
		return
	}
	if len(g.members) > 0 && g.stateName() != "Stable" {
		h.t.Fatalf("the group is %s", g.stateName())
	}
	for _, regex := range g.subscriptions.regexesInUse() {
		if want := h.matchingTopics(regex); !slices.Equal(want, g.subscriptions.resolved[regex].topics) {
			h.t.Fatalf("%s matches %v, known as %v", regex, want, g.subscriptions.resolved[regex].topics)
		}
	}
	var members []assign.Member
	for _, m := range g.sortedMembers() {
		members = append(members, assign.Member{
			ID:         m.id,
			InstanceID: deref(m.metadata.instanceID),
			Topics:     g.subscriptions.subscribedIDs(m),
			Current:    g.targetAssignments[m.id],
		})
	}
	assignor, _ := assign.ByName(g.assignorName())
	for i, want := range assignor(members, h.topics.Partitions) {
		m := g.members[members[i].ID]
		if !reflect.DeepEqual(partitionsOf(want), partitionsOf(m.current.assigned.assignment())) {
			h.t.Fatalf("%s shall have %v, and has %v", m.id, want, m.current.assigned)
		}
		consumer := h.consumerByID(m.id)
		if consumer != nil && !reflect.DeepEqual(partitionsOf(want), sortedPartitions(consumer.owned)) {
			h.t.Fatalf("%s shall have %v, and reads %v", m.id, want, consumer.owned)
		}
	}
}

// matchingTopics returns the topics that the regular expression matches as a whole.
func (h *harness) matchingTopics(regex string) (names []string) {
	whole := regexp.MustCompile("^(?:" + regex + ")$")
	for name := range h.topics.Names() {
		if whole.MatchString(name) {
			names = append(names, name)
		}
	}
	return names
}

func sortedPartitions(partitions []topicIDPartition) []topicIDPartition {
	return slices.SortedFunc(slices.Values(partitions), topicIDPartition.compare)
}

func (h *consumerHarness) consumerByID(id string) *testConsumer {
	for _, consumer := range h.consumers {
		if consumer.id == id {
			return consumer
		}
	}
	return nil
}

func topicUUID(name string, h *harness) env.UUID { return h.topics[name].id }
