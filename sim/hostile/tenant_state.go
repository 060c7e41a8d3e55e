package hostile

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// stateKind is a kind of state that a node keeps for a client.
type stateKind struct {
	name    string
	steps   []step
	names   []string // the values of a session that are new for each copy of the state
	payload string   // a value of the session that may be large; "": none
	list    string   // the field of the last step that may have many items; "": none
}

var (
	withoutTxn = session{"TransactionalID": absent}
	ownMember  = session{"Generation": int64(0)}

	stateKinds = []stateKind{
		{"topics", []step{createTopic}, []string{"Topic"}, "", "Topics"},
		{"partitions", []step{createTopic, {kmsg.CreatePartitions, 3, nil}}, []string{"Topic"}, "Count", ""},
		{"topic configs", []step{createTopic, {kmsg.AlterConfigs, 2, nil}}, []string{"Topic"}, "Value", ""},
		{"group configs", []step{{kmsg.AlterConfigs, 2, setGroupConfig.values}},
			[]string{"ResourceName"}, "", "Resources"},
		{"offsets", []step{commitOffset}, []string{"Group"}, "Metadata", "Partitions"},
		{"classic groups", []step{joinClassicGroup, syncGroup}, []string{"Group"}, "MemberAssignment", ""},
		{"classic members", []step{joinClassicGroup}, []string{"ClientID"}, "JoinGroup.Metadata", "Protocols"},
		{"pending members", []step{{kmsg.JoinGroup, 9, joinClassicGroup.values}}, []string{"ClientID"}, "", ""},
		{"consumer groups", []step{joinConsumerGroup}, []string{"Group"}, "SubscribedTopicRegex",
			"SubscribedTopicNames"},
		{"consumers", []step{{kmsg.ConsumerGroupHeartbeat, 1, ownMember}}, []string{"MemberID", "InstanceID", "Rack"},
			"SubscribedTopicRegex", "SubscribedTopicNames"},
		{"share groups", []step{joinShareGroup, fetchShared}, []string{"Group"}, "", "Partitions"},
		{"share members", []step{{kmsg.ShareGroupHeartbeat, 1, ownMember}}, []string{"MemberID", "Rack"}, "",
			"SubscribedTopicNames"},
		{"share offsets", []step{{kmsg.AlterShareGroupOffsets, 0, nil}}, []string{"Group"}, "", "Partitions"},
		{"transactions", []step{initProducer, addPartition}, []string{"TransactionalID"}, "", "Partitions"},
		{"pending offsets", []step{initProducer, addOffsets, commitInTxn}, []string{"TransactionalID", "Group"},
			"Metadata", "Partitions"},
		{"producer ids", []step{initProducer.with(withoutTxn), produce.with(withoutTxn)}, nil, "", "Partitions"},
		{"fetch sessions", []step{{kmsg.Fetch, 12, nil}}, []string{"ClientID"}, "", "Partitions"},
	}
)

// stateScene stores ever more state of one kind. When that is refused, it continues with smaller pieces, so that
// nothing of a limit is left.
type stateScene struct {
	stateKind
	rng     *rand.Rand
	prefix  string
	configs configs // of a group
	budget  int     // bytes of requests that are left

	nameBytes, payloadBytes, items int
	copies                         int // so far
}

// statePartitions is the size of the topic that the state refers to.
const statePartitions = 20

func drawStateScene(rng *rand.Rand, name string, maxBytes int) *stateScene {
	_, groups := configTables()
	return &stateScene{
		stateKind: pick(rng, stateKinds), rng: rng, prefix: name, configs: groups.draw(rng, name), budget: maxBytes,
		nameBytes:    pick(rng, []int{0, 240, 32_000, 32_000}),
		payloadBytes: pick(rng, []int{1, 4000, 32_000, 900_000}),
		items:        pick(rng, []int{1, statePartitions, statePartitions, 5000}),
	}
}

func (c *stateScene) String() string {
	return fmt.Sprintf("%s: names of %d bytes, %d items, %d bytes of payload", c.name, c.nameBytes, c.items,
		c.payloadBytes)
}

func (c *stateScene) play(a *actor) {
	s := newSession(c.rng, c.prefix).with(session{
		"Partition": int64(0), "NumPartitions": int64(statePartitions), "TransactionTimeoutMillis": int64(900_000),
		"Name": "leader.replication.throttled.replicas",
	})
	_ = a.callAll(s, createTopic, step{kmsg.ListOffsets, 7, nil}, step{kmsg.DescribeGroups, 5, nil})
	s["NumPartitions"] = int64(1)
	node := a.nodes[routeOfKey(int16(c.steps[len(c.steps)-1].key))]
	for wave := 1; c.budget > 0 && !a.isStopped; wave++ {
		stored := c.storeWave(a, node, s)
		switch {
		case len(stored) == 0 && !c.shrink():
			return
		case len(stored) > 0 && wave%4 == 0:
			lookUp(a, c.rng, stored[0])
		}
		a.sleep(tick)
	}
}

// shrink makes the pieces smaller, and reports false if they are the smallest.
func (c *stateScene) shrink() bool {
	switch {
	case c.list != "" && c.items > 1:
		c.items = max(1, c.items/16)
	case c.payload != "" && c.payloadBytes > 1:
		c.payloadBytes = max(1, c.payloadBytes/16)
	case c.nameBytes > 0:
		c.nameBytes /= 16
	default:
		return false
	}
	return true
}

// storeWave stores many copies at once, and returns the sessions of those that were accepted.
func (c *stateScene) storeWave(a *actor, node int, base session) (stored []session) {
	const waveBytes, maxCopies = 4 << 20, 300
	size := len(c.request(c.newCopy(base), len(c.steps)-1).AppendTo(nil)) + c.nameBytes + 1
	for range min(max(min(waveBytes, c.budget)/size, 1), maxCopies) {
		stored = append(stored, c.newCopy(base))
		c.budget -= size
	}
	for i := 0; i < len(c.steps) && len(stored) > 0; i++ {
		var requests []kmsg.Request
		for _, s := range stored {
			requests = append(requests, c.request(s, i))
		}
		var accepted []session
		for at, resp := range exchange(a, node, stored[0], requests) {
			if resp != nil {
				stored[at].learn(resp)
				accepted = append(accepted, stored[at])
			}
		}
		stored = accepted
	}
	return stored
}

// newCopy returns a session with new names and a payload.
func (c *stateScene) newCopy(base session) session {
	c.copies++
	s, name := base.with(nil), fmt.Sprintf("%s-%d-", c.prefix, c.copies)
	for _, key := range c.names {
		length := c.nameBytes
		if key == "Topic" {
			length = min(length, 240)
		}
		s[key] = padString(name, "a", max(length, len(name)))
	}
	switch text := min(c.payloadBytes, wire.MaxStringBytes); c.payload {
	case "":
	case "Count":
		s[c.payload] = int64(1 + c.payloadBytes)
	case "Value":
		s[c.payload] = strings.Repeat("1:1,", text/4) + "1:1"
	case "Metadata", "SubscribedTopicRegex":
		s[c.payload] = padString(name, pick(c.rng, longStringUnits), text)
	default:
		s[c.payload] = make([]byte, c.payloadBytes)
	}
	return s
}

// request returns the request for the step with an index.
func (c *stateScene) request(s session, i int) kmsg.Request {
	r := c.steps[i]
	if r.key == kmsg.Produce {
		r = r.with(session{"Records": batchOf(s.with(r.values).newBuilder(nil), validRecord(""), 1)})
	}
	req := s.request(r)
	if alter, ok := req.(*kmsg.AlterConfigsRequest); ok && c.list != "" {
		alter.Resources = c.configs.request(alter.Resources[0].ResourceType, alter.Resources[0].ResourceName).Resources
	}
	if i < len(c.steps)-1 {
		return req
	}
	const requestBytes = 2 << 20
	itemBytes := len(req.AppendTo(nil))
	for _, t := range targetsIn(reflect.ValueOf(req).Elem(), "") {
		if t.name == c.list && isList(t.value) && t.value.Len() == 1 {
			first := t.value.Index(0)
			for n := 1; n < min(c.items, requestBytes/itemBytes); n++ {
				t.value.Set(reflect.Append(t.value, first))
				number(t.value.Index(n), n)
			}
			break
		}
	}
	return req
}

// exchange sends requests to a node at once, and returns their responses. That of a refused request is nil.
func exchange(a *actor, node int, s session, requests []kmsg.Request) []kmsg.Response {
	a.send(node, s["ClientID"].(string), requests)
	responses, deadline := make([]kmsg.Response, len(requests)), a.cluster.Now().Add(a.timeout/2)
	for i, req := range requests {
		resp, err := a.receive(node, i, req, deadline)
		if err == nil || errors.Is(err, kerr.MemberIDRequired) {
			responses[i] = resp
		}
	}
	return responses
}

// readingAPI matches the names of the APIs that change nothing.
var readingAPI = regexp.MustCompile(`Describe|^List|^Metadata|^OffsetF`)

// lookUp sends some requests that read the state of a session, or all state. It does not read the responses.
func lookUp(a *actor, rng *rand.Rand, s session) {
	apis := slices.DeleteFunc(slices.Clone(wire.ListedAPIs(wire.OnBroker)), func(api *wire.API) bool {
		return !readingAPI.MatchString(api.Key.Name())
	})
	everything := session{"Topics": absent, "StatesFilter": absent, "TypesFilter": absent, "StateFilters": absent,
		"ProducerIDFilters": absent, "ResourceTypes": absent}
	var requests []kmsg.Request
	for range actorConns {
		api := pick(rng, apis)
		requests = append(requests, s.request(step{api.Key, api.Max, pick(rng, []session{nil, everything})}))
	}
	requests = slices.Repeat(requests, pick(rng, []int{1, 20}))
	for node := range a.cluster.Nodes() {
		a.send(node, s["ClientID"].(string), requests)
	}
	a.sleep(time.Second)
	a.disconnect()
}
