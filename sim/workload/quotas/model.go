package quotas

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
	"odradek/sim/hostile"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// When the other clients have finished, the throttle times of one broker are compared with a model of Kafka's quotas.
// Each round has new users and client ids, so it begins with unused accounts:
//
//	set and remove single keys at all levels of entities -> probe three clients (probes.go)
//
// Default entities keep their quotas from round to round. The users of the other clients get quotas that are too large
// to matter. A request that fails ends its round, and a change that fails ends all rounds.

// Keys of quotas.
const (
	produceQuota    = "producer_byte_rate"
	fetchQuota      = "consumer_byte_rate"
	mutationQuota   = "controller_mutation_rate"
	requestQuota    = "request_percentage"
	connectionQuota = "connection_creation_rate"
)

const (
	defaultName   = "<default>"
	unlimitedRate = 1e9
	quotaRounds   = 3
)

// quotaEntity has "" for a component that it lacks. It also identifies an account.
type quotaEntity struct{ user, clientID, ip string }

// quotaKey is one quota of an entity, or one account.
type quotaKey struct {
	quotaEntity
	key string
}

// quotaChange sets a quota. A rate of 0 removes it.
type quotaChange struct {
	quotaKey
	rate float64
}

// quotaModel is the acknowledged quotas, and what the probes have used.
type quotaModel struct {
	*client.Env
	node      *world.Node
	partition kafka.Partition // that node leads, if possible
	rates     map[quotaKey]float64
	sent      []quotaKey // all that may be set
	version   int64      // of metadata that has all changes
	accounts  map[quotaKey]*quotaAccount
}

// quotaAccount is what the clients that share a quota have used.
type quotaAccount struct {
	amount float64
	since  time.Duration // when the first request was sent
}

// levels returns the entities that apply to a client, in Kafka's order of precedence (KIP-55).
func (e quotaEntity) levels() []quotaEntity {
	return []quotaEntity{
		{user: e.user, clientID: e.clientID}, {user: e.user, clientID: defaultName}, {user: e.user},
		{user: defaultName, clientID: e.clientID}, {user: defaultName, clientID: defaultName}, {user: defaultName},
		{clientID: e.clientID}, {clientID: defaultName},
	}
}

// find returns the rate of a client, or 0, and its account.
func (m *quotaModel) find(client quotaEntity, key string) (rate float64, account quotaKey) {
	for _, e := range client.levels() {
		rate = m.rates[quotaKey{e, key}]
		if rate > 0 {
			if e.user == "" {
				client.user = ""
			}
			if e.clientID == "" {
				client.clientID = ""
			}
			break
		}
	}
	return rate, quotaKey{client, key}
}

// checkQuotaModel runs all rounds, and removes their quotas.
func checkQuotaModel(e *client.Env) {
	m := &quotaModel{Env: e, rates: map[quotaKey]float64{}, accounts: map[quotaKey]*quotaAccount{}}
	m.chooseNode()
	m.probeInvalid()
	var exemptions []quotaChange
	for _, user := range []string{strings.TrimPrefix(wire.Anonymous, "User:"), hostile.Attacker} {
		for _, key := range []string{produceQuota, fetchQuota, mutationQuota, requestQuota} {
			exemptions = append(exemptions, quotaChange{quotaKey{quotaEntity{user: user}, key}, unlimitedRate})
		}
	}
	isKnown := m.change(exemptions) && m.probeWork()
	for n := 0; isKnown && n < quotaRounds; n++ {
		isKnown = m.runRound(n)
	}
	removals := kafka.MapEach(m.sent, func(k quotaKey) quotaChange { return quotaChange{quotaKey: k} })
	for range 20 {
		if m.alter(removals) {
			return
		}
		e.World.RunFor(time.Second)
	}
}

// chooseNode chooses the leader of a random partition.
func (m *quotaModel) chooseNode() {
	m.node, m.partition = m.Nodes[m.RandomNode()], world.OneOf(m.World.Rand, m.Partitions...)
	im := m.World.NewestImage()
	if im == nil || im.Topic(m.partition.Topic) == nil {
		return
	}
	p := im.Topic(m.partition.Topic).Partition(m.partition.Index)
	for _, n := range m.Nodes {
		if p != nil && p.Leader == int32(n.Index())+1 {
			m.node = n
		}
	}
}

// runRound changes quotas and probes them. It returns false if the outcome of a change is unknown. Only the last round
// has request_percentage, which would delay all other probes.
func (m *quotaModel) runRound(n int) bool {
	client := quotaEntity{user: fmt.Sprintf("model-%d", n), clientID: fmt.Sprintf("model-%d", n)}
	clients := []quotaEntity{client, client, client}
	clients[1].user += "x"
	clients[2].clientID += "x"
	keys, probe := []string{produceQuota, fetchQuota, mutationQuota}, m.probeAmounts
	if n == quotaRounds-1 {
		keys, probe = append(keys, requestQuota), m.probeRequests
	}
	levels := client.levels()
	isKnown := m.change(m.drawChanges(levels, keys, 2, 0)) && m.change(m.drawChanges(levels, keys, 6, 3))
	if isKnown {
		probe(clients)
	}
	return isKnown
}

// drawChanges sets each quota with a probability of 1/sets, and removes each other one with 1/removals; 0: never.
// It also changes the quotas of addresses.
func (m *quotaModel) drawChanges(entities []quotaEntity, keys []string, sets, removals int) (all []quotaChange) {
	add := func(k quotaKey) {
		if m.World.Rand.IntN(sets) == 0 {
			all = append(all, quotaChange{k, m.drawRate(k.key)})
		} else if removals > 0 && m.World.Rand.IntN(removals) == 0 {
			all = append(all, quotaChange{quotaKey: k})
		}
	}
	for _, e := range entities[m.World.Rand.IntN(len(entities)):] { // otherwise the first levels would hide the others
		for _, key := range keys {
			add(quotaKey{e, key})
		}
	}
	for _, ip := range []string{defaultName, quotaAddresses[0], quotaAddresses[1]} {
		add(quotaKey{quotaEntity{ip: ip}, connectionQuota})
	}
	return all
}

// drawRate returns a rate that one probe exceeds.
func (m *quotaModel) drawRate(key string) float64 {
	switch key {
	case mutationQuota:
		return float64(1+m.World.Rand.IntN(20)) / 1000
	case requestQuota:
		return world.OneOf(m.World.Rand, 1e-9, unlimitedRate)
	}
	return float64(1 + m.World.Rand.IntN(30))
}

// change is alter, unless a controller may decide with old quotas.
func (m *quotaModel) change(changes []quotaChange) bool {
	return !m.World.HasStaleController(m.World.MetadataVersion()) && m.alter(changes)
}

// alter sends changes in one request. It returns false unless all are acknowledged.
func (m *quotaModel) alter(changes []quotaChange) bool {
	req := &kmsg.AlterClientQuotasRequest{Version: 1}
	entries := map[quotaEntity]int{}
	for _, c := range changes {
		if _, ok := entries[c.quotaEntity]; !ok {
			entries[c.quotaEntity] = len(req.Entries)
			req.Entries = append(req.Entries, kmsg.AlterClientQuotasRequestEntry{Entity: c.components()})
		}
		entry := &req.Entries[entries[c.quotaEntity]]
		op := kmsg.AlterClientQuotasRequestEntryOp{Key: c.key, Value: c.rate, Remove: c.rate == 0}
		entry.Ops = append(entry.Ops, op)
		if !slices.Contains(m.sent, c.quotaKey) {
			m.sent = append(m.sent, c.quotaKey)
		}
	}
	if len(changes) == 0 {
		return true
	}
	resp, _ := m.Admin.Call(m.RandomNode(), req).(*kmsg.AlterClientQuotasResponse)
	isRefused := func(e kmsg.AlterClientQuotasResponseEntry) bool { return e.ErrorCode != 0 }
	if resp == nil || slices.ContainsFunc(resp.Entries, isRefused) {
		return false
	}
	for _, c := range changes {
		m.rates[c.quotaKey] = c.rate
	}
	m.version = m.World.MetadataVersion()
	return true
}

func (e quotaEntity) components() (all []kmsg.AlterClientQuotasRequestEntryEntity) {
	names := map[string]string{"user": e.user, "client-id": e.clientID, "ip": e.ip}
	for _, kind := range slices.Sorted(maps.Keys(names)) {
		if name := names[kind]; name == defaultName {
			all = append(all, kmsg.AlterClientQuotasRequestEntryEntity{Type: kind})
		} else if name != "" {
			all = append(all, kmsg.AlterClientQuotasRequestEntryEntity{Type: kind, Name: &name})
		}
	}
	return all
}
