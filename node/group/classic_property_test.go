package group

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"odradek/models"
	"odradek/node/env"
)

// classicHarness runs the clients of one classic group in random order. Their responses are
// checked against a model (models.Group), and the coordinator's state against that of
// another one that replays the log.
type classicHarness struct {
	*harness
	rapidT         *rapid.T
	model          *models.Group
	clients        []*classicClient
	pending        []inFlightRequest
	nameByMemberID map[string]string // of clients, by member id
	lastNotEmpty   time.Duration     // when the group was last seen with members, or rebalancing
}

// inFlightRequest is a request without a response yet.
type inFlightRequest struct {
	token      Token
	sentAt     time.Duration
	client     *classicClient
	onResponse func(resp kmsg.Response)
}

// maxWait is the longest time that a request may wait: the clients' rebalance timeout and
// one second.
const maxWait = 21 * time.Second

const testGroup = "g"

func TestClassicGroupMatchesItsSpecification(t *testing.T) { rapid.Check(t, checkClassicGroup) }

func checkClassicGroup(t *rapid.T) {
	h := &classicHarness{
		harness: newHarness(t), rapidT: t, model: models.NewGroup(), nameByMemberID: map[string]string{},
	}
	h.config.ClassicMaxSize = rapid.IntRange(2, 5).Draw(t, "max size")
	h.config.InitialRebalanceDelay = time.Duration(rapid.IntRange(0, 1).Draw(t, "delay")) * 3 * time.Second
	h.config.OffsetsRetentionCheckInterval = time.Minute
	if rapid.IntRange(0, 1).Draw(t, "short retention") == 1 {
		h.config.OffsetsRetention, h.config.OffsetsRetentionCheckInterval = 30*time.Second, time.Second
	}
	h.createTopic("t", 2)
	for i := range rapid.IntRange(1, 4).Draw(t, "clients") {
		h.clients = append(h.clients, newClassicClient(string(rune('a'+i)), i%2 == 1))
	}
	t.Repeat(map[string]func(*rapid.T){
		"act": func(t *rapid.T) { h.takeTurn(h.anyClient(t), h.anyVersion(t)) },
		"join": func(t *rapid.T) {
			h.join(h.anyClient(t), h.anyVersion(t), rapid.IntRange(0, 3).Draw(t, "news") == 0)
		},
		"sync":      func(t *rapid.T) { h.sync(h.anyClient(t)) },
		"heartbeat": func(t *rapid.T) { h.heartbeat(h.anyClient(t), int32(rapid.IntRange(0, 1).Draw(t, "age"))) },
		"commit":    h.commit,
		"leave":     func(t *rapid.T) { h.leave(h.anyClient(t)) },
		"delete":    func(*rapid.T) { h.deleteTestGroup() },
		"crash":     h.crash,
		"time":      h.advanceRandomly,
		"load":      func(*rapid.T) { h.reload() },
		"":          func(*rapid.T) { h.checkInvariants() },
	})
	h.stabilize(rapid.IntRange(0, 1).Draw(t, "half") == 1)
}

func (h *classicHarness) anyClient(t *rapid.T) *classicClient {
	return rapid.SampledFrom(h.clients).Draw(t, "client")
}
func (h *classicHarness) anyVersion(t *rapid.T) int16 {
	return rapid.SampledFrom([]int16{5, 7, 9}).Draw(t, "version")
}
func (h *classicHarness) must(err error) {
	if err != nil {
		h.rapidT.Fatal(err)
	}
}

// request sends a request, unless the client has a pending one.
func (h *classicHarness) request(from *classicClient, req kmsg.Request, take func(resp kmsg.Response)) {
	if from.busy {
		return
	}
	from.busy = true
	h.pending = append(h.pending, inFlightRequest{h.send(req), h.now.Mono, from, take})
	h.deliverResponses()
}

// deliverResponses passes the responses to the clients, in the order in which they were
// sent.
func (h *classicHarness) deliverResponses() {
	for len(h.responseOrder) > 0 {
		token := h.responseOrder[0]
		h.responseOrder = h.responseOrder[1:]
		for i, p := range h.pending {
			if p.token != token {
				continue
			}
			h.pending = append(h.pending[:i:i], h.pending[i+1:]...)
			h.deliver(p)
			break
		}
	}
}

// deliver passes a response to its client, unless that has crashed.
func (h *classicHarness) deliver(p inFlightRequest) {
	p.client.busy = false
	if joined, ok := h.responses[p.token].(*kmsg.JoinGroupResponse); ok {
		h.nameByMemberID[joined.MemberID] = p.client.name
	}
	if !p.client.crashed {
		p.onResponse(h.responses[p.token])
	}
}

// crash replaces a client by a new one without a membership.
func (h *classicHarness) crash(t *rapid.T) {
	client := h.anyClient(t)
	client.crashed = true
	for i := range h.clients {
		if h.clients[i] == client {
			h.clients[i] = newClassicClient(client.successorName(), client.isStatic)
		}
	}
}

func (h *classicHarness) advanceRandomly(t *rapid.T) {
	h.elapse(time.Duration(rapid.IntRange(1, 15_000).Draw(t, "ms")) * time.Millisecond)
}

// elapse advances the clock. The coordinator may delete the group if it is empty.
func (h *classicHarness) elapse(d time.Duration) {
	_, was := h.c.groups[testGroup]
	h.advance(d)
	h.deliverResponses()
	if _, is := h.c.groups[testGroup]; was && !is {
		h.expireOffsets()
		h.must(h.model.CheckExpired())
	}
}

// expireOffsets lets the model forget the offsets that the coordinator has deleted. That is allowed
// only if the group has been empty for offsets.retention.minutes.
func (h *classicHarness) expireOffsets() {
	if h.now.Mono-h.lastNotEmpty < h.config.OffsetsRetention {
		return
	}
	for _, index := range []int32{0, 1} {
		if h.offsetOf(testGroup, "t", index) == -1 {
			h.model.ExpireOffset(models.Partition{Topic: "t", Index: index})
		}
	}
}

// deleteTestGroup deletes the group if that is allowed.
func (h *classicHarness) deleteTestGroup() {
	if h.deleteGroup(testGroup) == nil {
		h.model.Delete()
	}
}

// reload replaces the coordinator; requests in flight are lost.
func (h *classicHarness) reload() {
	for _, p := range h.pending {
		p.client.busy = false
	}
	h.pending = nil
	h.loadCoordinator()
	h.model.CoordinatorChanged()
	h.deliverResponses()
}

// checkInvariants checks what must be true after every step.
func (h *classicHarness) checkInvariants() {
	if g, ok := h.c.groups[testGroup].(*classicGroup); ok && g.state != empty {
		h.lastNotEmpty = h.now.Mono
	}
	h.expireOffsets()
	req := kmsg.NewPtrOffsetFetchRequest()
	req.Version, req.Group, req.Topics = 5, testGroup, nil
	req.Topics = []kmsg.OffsetFetchRequestTopic{{Topic: "t", Partitions: []int32{0, 1}}}
	for _, p := range roundTrip[*kmsg.OffsetFetchResponse](h.harness, req).Topics[0].Partitions {
		h.must(h.model.CheckFetch(models.Partition{Topic: "t", Index: p.Partition}, p.Offset))
	}
	h.responseOrder = nil
	h.must(h.checkReplay())
	for _, p := range h.pending {
		if h.now.Mono-p.sentAt > maxWait {
			h.rapidT.Fatalf("%s waits for %v", p.client.name, h.now.Mono-p.sentAt)
		}
	}
}

// checkReplay checks that a coordinator that replays the log gets the same offsets, and the
// last complete generation of each group.
func (h *harness) checkReplay() error {
	other := New(&h.config, h.topics, env.RandStream(1, 1, "other"))
	if err := h.replayLog(other); err != nil {
		return err
	}
	if !reflect.DeepEqual(h.c.offsets, other.offsets) {
		return fmt.Errorf("offsets %v become %v", h.c.offsets, other.offsets)
	}
	if !reflect.DeepEqual(h.c.groupIDs(), other.groupIDs()) {
		return fmt.Errorf("groups %v become %v", h.c.groupIDs(), other.groupIDs())
	}
	for _, id := range h.c.groupIDs() {
		if a, ok := h.c.groups[id].(*consumerGroup); ok {
			if x, y := a.durableState(), other.groups[id].(*consumerGroup).durableState(); !reflect.DeepEqual(x, y) {
				return fmt.Errorf("%+v becomes %+v", x, y)
			}
			continue
		}
		a := h.c.groups[id].(*classicGroup)
		b := other.groups[id].(*classicGroup)
		switch {
		case a.state == empty || a.state == stable:
			if x, y := durableClassicState(a), durableClassicState(b); !reflect.DeepEqual(x, y) {
				return fmt.Errorf("%+v becomes %+v", x, y)
			}
		case b.generation > a.generation || (b.state != empty && b.state != stable):
			return fmt.Errorf("generation %d becomes %d", a.generation, b.generation)
		}
	}
	return h.checkCompactedReplay(other)
}

// durableClassicState returns the state that a coordinator must get from the log.
func durableClassicState(g *classicGroup) any {
	row := g.describe()
	for i := range row.Members {
		if len(row.Members[i].MemberAssignment) == 0 {
			row.Members[i].MemberAssignment = nil
		}
	}
	return []any{row, g.generation, g.leader, g.stateSince, g.subscribedTopics}
}

// stabilize lets the clients run until the group is stable. With half, the first client
// sends heartbeats but never a SyncGroup; the others must form a group without it.
func (h *classicHarness) stabilize(half bool) {
	for range 150 {
		for i, client := range h.clients {
			if half && i == 0 && client.generation >= 0 {
				h.heartbeat(client, 0)
				continue
			}
			h.takeTurn(client, 9)
		}
		h.elapse(time.Second)
		h.checkInvariants()
	}
	if half && len(h.clients) == 1 {
		return
	}
	g, ok := h.c.groups[testGroup].(*classicGroup)
	if !ok || (g.state != stable && !half) {
		h.rapidT.Fatalf("the group is not stable: %+v", g)
	}
	for i, client := range h.clients {
		in := g.members[client.id] != nil && client.synced
		if !in && !(half && i == 0) && len(g.members) < h.config.ClassicMaxSize && !half {
			h.rapidT.Fatalf("%s is not in the group", client.name)
		}
	}
	if half && g.generation == 0 {
		h.rapidT.Fatal("no generation ever came")
	}
}
