package quotas

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/access/quota"
	"odradek/node/wire"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// A probe of the model of quotas sends one request on a new connection, and closes it without waiting for the throttle
// time. That time must be the amount that its account has used, divided by the rate, less the burst and less the time
// that has passed.

const (
	quotaWindow   = time.Second
	mutationBurst = 11 * quotaWindow // by Kafka's defaults
	// usageSpread is the time after which all shards of a broker know what an account has used.
	usageSpread = 200 * time.Millisecond
)

// quotaAddresses are the addresses of the probes of connection_creation_rate. The last one has no quota of its own.
var quotaAddresses = []string{"192.0.2.1", "2001:db8:1::1", "192.0.2.2"}

// burst returns the time whose quota an unused account may take at once.
func (m *quotaModel) burst() time.Duration {
	return time.Duration(m.Params.Quotas.Windows-1) * quotaWindow
}

// probeAmounts probes the quotas of bytes, partitions and connections.
func (m *quotaModel) probeAmounts(clients []quotaEntity) {
	incarnation, isCertain := m.node.Incarnation(), true
	for i, c := range clients {
		isCertain = isCertain && m.probe(c, produceQuota, m.produce) && m.probe(c, mutationQuota, m.mutate)
		if _, account := m.find(c, fetchQuota); i > 0 && m.accounts[account] != nil {
			m.World.RunFor(usageSpread)
		}
		isCertain = isCertain && m.node.Incarnation() == incarnation && m.probe(c, fetchQuota, m.fetch)
	}
	if isCertain {
		m.Eventually(10*time.Second, m.checkConnections)
	}
}

// quotaUse is the outcome of the request of a probe.
type quotaUse struct {
	amount   float64
	throttle time.Duration
}

// probe checks the throttle time of one request. It returns false if the outcome of a request is unknown. Only a
// fetch is sent for an account that was used before: Produce would wait, and a new controller forgets what was used.
// ACLs deny the other requests, but the bytes of Produce count nevertheless.
func (m *quotaModel) probe(client quotaEntity, key string, send func(*client.Conn, bool) (quotaUse, bool)) bool {
	rate, name := m.find(client, key)
	account := m.accounts[name]
	if (account != nil && key != fetchQuota) || (m.Params.ACLs != workload.ACLParams{} && key != produceQuota) {
		return true
	}
	conn := m.connect(client)
	defer conn.Close()
	if !m.catchUp(conn) {
		return false
	}
	if account == nil {
		account = &quotaAccount{since: m.World.Now()}
	}
	use, ok := send(conn, rate > 0)
	if !ok {
		return false
	}
	want, burst := time.Duration(0), m.burst()
	if key == mutationQuota {
		burst = mutationBurst
	}
	if rate > 0 {
		m.accounts[name] = account
		account.amount += use.amount
		want = min(max(0, time.Duration(account.amount/rate*float64(time.Second))-burst), quota.MaxThrottle)
	}
	m.checkThrottle(client, key, use.throttle, want, account.since)
	return true
}

// checkThrottle compares a throttle time with the one that was due at an earlier time.
func (m *quotaModel) checkThrottle(client quotaEntity, key string, got, want, since time.Duration) {
	const rounding = 2 * time.Millisecond
	if got > want+rounding || got < want-2*(m.World.Now()-since)-rounding { // clocks drift
		rate, account := m.find(client, key)
		m.ReportError("quota-throttle: node %d throttles %+v for %v instead of %v: its account is %+v with the rate %v",
			m.node.Index(), client, got, want, account, rate)
	}
}

func (m *quotaModel) connect(entity quotaEntity) *client.Conn {
	conn := client.NewConn(m.World, m.node, entity.clientID)
	conn.From.Principal = "User:" + entity.user
	return conn
}

// call returns the response to a request, or nil if there is none, or the connection has ended before.
func (m *quotaModel) call(conn *client.Conn, req kmsg.Request) kmsg.Response {
	if conn.HasEnded() {
		return nil
	}
	return conn.Call(req)
}

// catchUp reports whether the shard of a connection has replayed all changes, after some attempts.
func (m *quotaModel) catchUp(conn *client.Conn) bool {
	for range client.SessionPolls {
		resp, ok := m.call(conn, new(kafka.APIVersionsRequest)).(*kmsg.ApiVersionsResponse)
		if !ok || resp.FinalizedFeaturesEpoch >= m.version {
			return ok
		}
		m.World.RunFor(5 * time.Millisecond)
	}
	return false
}

func throttleOf(resp kmsg.ThrottleResponse) time.Duration {
	millis, _ := resp.Throttle()
	return time.Duration(millis) * time.Millisecond
}

// missingTopicRequest returns a request whose bytes count although their topic does not exist.
func missingTopicRequest() *kmsg.ProduceRequest {
	return &kmsg.ProduceRequest{Version: 9, Acks: 1, Topics: []kmsg.ProduceRequestTopic{
		{Topic: "missing", Partitions: []kmsg.ProduceRequestTopicPartition{{Records: make([]byte, probeBytes)}}}}}
}

// produce sends bytes.
func (m *quotaModel) produce(conn *client.Conn, _ bool) (quotaUse, bool) {
	req := missingTopicRequest()
	resp, ok := m.call(conn, req).(*kmsg.ProduceResponse)
	if !ok {
		return quotaUse{}, false
	}
	const sizeField = 4
	return quotaUse{float64(len(wire.AppendRequest(nil, 0, conn.Name, req)) - sizeField), throttleOf(resp)}, true
}

// fetch reads the beginning of the partition.
func (m *quotaModel) fetch(conn *client.Conn, _ bool) (quotaUse, bool) {
	list := kafka.ListOffsetsRequest(m.partition, -1, checker.Earliest)
	list.Version = 2
	start, ok := m.call(conn, list).(*kmsg.ListOffsetsResponse)
	if !ok || start.Topics[0].Partitions[0].ErrorCode != 0 {
		return quotaUse{}, false
	}
	req := &kmsg.FetchRequest{Version: 6, ReplicaID: -1, MaxBytes: 1 << 20, Topics: []kmsg.FetchRequestTopic{{
		Topic: m.partition.Topic,
		Partitions: []kmsg.FetchRequestTopicPartition{{
			Partition: m.partition.Index, FetchOffset: start.Topics[0].Partitions[0].Offset, PartitionMaxBytes: 1000,
		}},
	}}}
	resp, ok := m.call(conn, req).(*kmsg.FetchResponse)
	if !ok || len(resp.Topics) == 0 || resp.Topics[0].Partitions[0].ErrorCode != 0 {
		return quotaUse{}, false
	}
	return quotaUse{float64(len(resp.Topics[0].Partitions[0].RecordBatches)), throttleOf(resp)}, true
}

// mutate validates two new topics, which counts as their creation. From version 6 on the second one is refused if the
// first one exceeds the quota (KIP-599).
func (m *quotaModel) mutate(conn *client.Conn, isLimited bool) (quotaUse, bool) {
	req := &kmsg.CreateTopicsRequest{Version: 5 + int16(m.World.Rand.IntN(3)), TimeoutMillis: 5000, ValidateOnly: true}
	partitions := 1 + m.World.Rand.Int32N(3)
	for _, name := range []string{"quota-a", "quota-b"} {
		req.Topics = append(req.Topics,
			kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: partitions, ReplicationFactor: 1})
	}
	wasStale := m.World.HasStaleController(m.version)
	resp, ok := m.call(conn, req).(*kmsg.CreateTopicsResponse)
	if !ok || wasStale {
		return quotaUse{}, false
	}
	codes := kafka.MapEach(resp.Topics, func(t kmsg.CreateTopicsResponseTopic) int16 { return t.ErrorCode })
	refused := kerr.ThrottlingQuotaExceeded.Code
	if slices.ContainsFunc(codes, func(code int16) bool { return code != 0 && code != refused }) {
		return quotaUse{}, false
	}
	mustRefuse := isLimited && req.Version >= 6
	if isRefused := slices.Contains(codes, refused); (isRefused && !isLimited) || (mustRefuse && !isRefused) {
		m.ReportError("quota-mutation: CreateTopics v%d of %s has the errors %v; it has a quota: %t",
			req.Version, conn.From.Principal, codes, isLimited)
	}
	if !mustRefuse {
		partitions *= 2
	}
	return quotaUse{float64(partitions), throttleOf(resp)}, true
}

// probeRequests probes request_percentage. Its rate is either unlimited, or so low that the first request is throttled
// for the longest time: one window.
func (m *quotaModel) probeRequests(clients []quotaEntity) {
	m.World.RunFor(10 * time.Millisecond) // a second request would wait, so the shards should have the changes by now
	for _, c := range clients {
		rate, account := m.find(c, requestQuota)
		if m.accounts[account] != nil {
			continue
		}
		m.accounts[account] = &quotaAccount{since: m.World.Now()}
		conn := m.connect(c)
		resp, ok := m.call(conn, new(kafka.APIVersionsRequest)).(*kmsg.ApiVersionsResponse)
		conn.Close()
		if !ok || resp.FinalizedFeaturesEpoch < m.version {
			return
		}
		want := time.Duration(0)
		if rate > 0 && rate < unlimitedRate {
			want = quotaWindow
		}
		m.checkThrottle(c, requestQuota, throttleOf(resp), want, m.accounts[account].since)
	}
}

// checkConnections applies the limits that the node has given to its host, and returns what is wrong. An address may
// open the connections of a burst at once, and exceed its quota by one.
func (m *quotaModel) checkConnections() string {
	const attempts = 40
	var rates quota.ConnectionRates
	rates.Configure(m.node.ConnectionLimits())
	rateOf := func(ip string) float64 { return m.rates[quotaKey{quotaEntity{ip: ip}, connectionQuota}] }
	for _, ip := range quotaAddresses {
		want, got := attempts, 0
		if rate := cmp.Or(rateOf(ip), rateOf(defaultName)); rate > 0 {
			want = 1 + int(rate*m.burst().Seconds())
		}
		for range attempts {
			if _, ok := rates.Admit(0, world.Plaintext, netip.MustParseAddr(ip)); ok {
				got++
			}
		}
		if got != want && m.node.Up() {
			return fmt.Sprintf("quota-connections: node %d admits %d of %d connections from %s instead of %d",
				m.node.Index(), got, attempts, ip, want)
		}
	}
	return ""
}

// probeInvalid sends quotas and a filter that must be refused.
func (m *quotaModel) probeInvalid() {
	type component = kmsg.AlterClientQuotasRequestEntryEntity
	user, address := component{Type: "user", Name: new("invalid")}, component{Type: "ip", Name: new("192.0.2.9")}
	alter := &kmsg.AlterClientQuotasRequest{Version: 1}
	add := func(key string, value float64, entity ...component) {
		alter.Entries = append(alter.Entries, kmsg.AlterClientQuotasRequestEntry{Entity: entity,
			Ops: []kmsg.AlterClientQuotasRequestEntryOp{{Key: key, Value: value}}})
	}
	add(produceQuota, 1, component{Type: "group", Name: user.Name})
	add(produceQuota, 1, component{Type: "user", Name: new("")})
	add(produceQuota, 1, address)
	add(connectionQuota, 1, user, address)
	add(connectionQuota, 1, component{Type: "ip", Name: user.Name})
	add(connectionQuota, 1, component{Type: "client-id", Name: user.Name})
	add(produceQuota, 1, user) // named twice
	add(fetchQuota, 1, user)
	resp, _ := m.Admin.Call(m.RandomNode(), alter).(*kmsg.AlterClientQuotasResponse)
	isAccepted := func(e kmsg.AlterClientQuotasResponseEntry) bool { return e.ErrorCode == 0 }
	if resp != nil && slices.ContainsFunc(resp.Entries, isAccepted) {
		m.ReportError("quota-invalid: an invalid quota is accepted: %s", kafka.AsJSON(resp))
	}

	type filter = []kmsg.DescribeClientQuotasRequestComponent
	const anyName = kmsg.QuotasMatchTypeAny
	describe := &kmsg.DescribeClientQuotasRequest{Components: world.OneOf(m.World.Rand,
		filter{{MatchType: anyName}},
		filter{{EntityType: "group", MatchType: anyName}},
		filter{{EntityType: "user", MatchType: 3}},
		filter{{EntityType: "user", MatchType: kmsg.QuotasMatchTypeExact}},
		filter{{EntityType: "user", MatchType: anyName}, {EntityType: "user", MatchType: anyName}},
		filter{{EntityType: "user", MatchType: anyName}, {EntityType: "ip", MatchType: anyName}})}
	described := m.Admin.Call(m.RandomNode(), describe)
	if described != nil && wire.ErrorCode(described) == 0 {
		m.ReportError("quota-invalid: the filter %s is accepted", kafka.AsJSON(describe))
	}
}
