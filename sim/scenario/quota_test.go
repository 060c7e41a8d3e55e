package scenario_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/wire"
	"odradek/sim/world"
)

// newQuotaCluster returns a cluster whose partition is led by the node with three shards.
func newQuotaCluster(t *testing.T, more ...config.Setting) *rackCluster {
	c := newRackCluster(t, append(more, config.Setting{Key: "quota.window.num", Value: "2"})...)
	c.create([]int32{3, 1, 2})
	return c
}

// setDefaultQuota sets a quota for each client id. 0 removes it.
func (c *rackCluster) setDefaultQuota(key string, value float64) {
	c.t.Helper()
	req := kmsg.NewPtrAlterClientQuotasRequest()
	req.Entries = []kmsg.AlterClientQuotasRequestEntry{{
		Entity: []kmsg.AlterClientQuotasRequestEntryEntity{{Type: "client-id"}},
		Ops:    []kmsg.AlterClientQuotasRequestEntryOp{{Key: key, Value: value, Remove: value == 0}},
	}}
	if code := wire.ErrorCode(c.request(0, req)); code != 0 {
		c.t.Fatalf("error %d", code)
	}
	c.runFor(500 * time.Millisecond)
}

// flood is a client that ignores throttle times.
type flood struct {
	id         string
	conns      int
	reconnects bool // after each response
	request    func() kmsg.Request
	amount     func(kmsg.Response) int // what a response has used of the quota

	used, throttled int
}

func (f *flood) start(c *rackCluster) {
	for range f.conns {
		f.connect(c)
	}
}

func (f *flood) connect(c *rackCluster) {
	var conn *world.Conn
	req := f.request()
	conn = c.w.Dial(c.w.Nodes()[c.leader], func(frame []byte) {
		resp, _, err := wire.ParseResponse(frame, req)
		if err != nil {
			c.t.Fatal(err)
		}
		millis, _ := resp.(kmsg.ThrottleResponse).Throttle()
		f.used, f.throttled = f.used+f.amount(resp), f.throttled+min(int(millis), 1)
		c.w.After(5*time.Millisecond, func() {
			if f.reconnects {
				conn.Close()
				f.connect(c)
				return
			}
			conn.Send(wire.AppendRequest(nil, 1, f.id, f.request()))
		})
	}, func() {})
	conn.Send(wire.AppendRequest(nil, 1, f.id, req))
}

// compareRates reports a client that, after its burst, is more than a tenth from a rate per second.
func (c *rackCluster) compareRates(want float64, floods ...*flood) (wrong string) {
	c.runFor(4 * time.Second)
	for _, f := range floods {
		f.used, f.throttled = 0, 0
	}
	c.runFor(10 * time.Second)
	for _, f := range floods {
		if got := float64(f.used) / 10; got < 0.9*want || got > 1.1*want || f.throttled == 0 {
			return fmt.Sprintf("client %s has %v per second instead of %v, and %d throttle times",
				f.id, got, want, f.throttled)
		}
	}
	return ""
}

// startFloods starts clients with one connection, with one in each shard, and with new ones.
func (c *rackCluster) startFloods(request func() kmsg.Request, amount func(kmsg.Response) int) []*flood {
	all := []*flood{{id: "single", conns: 1}, {id: "spread", conns: 3}, {id: "recurs", conns: 1, reconnects: true}}
	for _, f := range all {
		f.request, f.amount = request, amount
		f.start(c)
		c.runFor(50 * time.Millisecond)
	}
	return all
}

func floodWithRecords(t *testing.T) (wrong string) {
	c := newQuotaCluster(t)
	req := produceRequest(idempotentBatch(t, 0, 70))
	size := len(wire.AppendRequest(nil, 1, "single", req))
	c.setDefaultQuota("producer_byte_rate", 20_000)
	floods := c.startFloods(func() kmsg.Request { return req }, func(kmsg.Response) int { return size })
	if wrong := c.compareRates(20_000, floods...); wrong != "" {
		return wrong
	}
	c.setDefaultQuota("producer_byte_rate", 1) // throttle times of many minutes, which the next change ends
	c.setDefaultQuota("producer_byte_rate", 30_000)
	return c.compareRates(30_000, floods...)
}

func TestProducersThatIgnoreThrottleTimesKeepToTheirQuota(t *testing.T) {
	if wrong := floodWithRecords(t); wrong != "" {
		t.Fatal(wrong)
	}
}

func TestConsumersThatIgnoreThrottleTimesKeepToTheirQuota(t *testing.T) {
	c := newQuotaCluster(t)
	c.produce(strings.Repeat("x", 1000))
	c.setDefaultQuota("consumer_byte_rate", 20_000)
	floods := c.startFloods(func() kmsg.Request { return c.fetchRequest(c.leader, 12, 0, -1, time.Second) },
		func(r kmsg.Response) int { return len(r.(*kmsg.FetchResponse).Topics[0].Partitions[0].RecordBatches) })
	if wrong := c.compareRates(20_000, floods...); wrong != "" {
		t.Fatal(wrong)
	}
}

func TestSmallRequestsCountAsRequestTime(t *testing.T) {
	c := newQuotaCluster(t)
	c.setDefaultQuota("request_percentage", 0.04) // 20 requests of 20 µs
	floods := c.startFloods(func() kmsg.Request { return &kmsg.MetadataRequest{Version: 12} }, func(kmsg.Response) int {
		return 1
	})
	if wrong := c.compareRates(20, floods...); wrong != "" {
		t.Fatal(wrong)
	}
}

func TestOldAndNewClientsKeepToTheirMutationQuota(t *testing.T) {
	for _, version := range []int16{4, 7} {
		c := newQuotaCluster(t, config.Setting{Key: "controller.quota.window.num", Value: "1"})
		c.setDefaultQuota("controller_mutation_rate", 10)
		req := &kmsg.CreateTopicsRequest{Version: version, TimeoutMillis: 5000, ValidateOnly: true,
			Topics: []kmsg.CreateTopicsRequestTopic{{Topic: "new", NumPartitions: 2, ReplicationFactor: 1}}}
		floods := c.startFloods(func() kmsg.Request { return req }, func(r kmsg.Response) int {
			return map[int16]int{0: 2}[wire.ErrorCode(r)]
		})
		if wrong := c.compareRates(10, floods...); wrong != "" {
			t.Errorf("version %d: %s", version, wrong)
		}
	}
}

func TestQuotasDoNotSlowReplication(t *testing.T) {
	c := newQuotaCluster(t)
	c.setDefaultQuota("consumer_byte_rate", 1)
	start := c.w.Now()
	for range 5 {
		c.produce(strings.Repeat("x", 1000))
	}
	if took := c.w.Now() - start; took > time.Second {
		t.Errorf("five records took %v", took)
	}
}

// An empty response of a session must not make its partition idle.
func TestAThrottledSessionGetsItsRecordsLater(t *testing.T) {
	c := newQuotaCluster(t)
	c.produce(strings.Repeat("x", 3000))
	c.setDefaultQuota("consumer_byte_rate", 1000)
	first := c.fetchRequest(c.leader, 12, 0, -1, time.Second)
	c.fetchLater(c.leader, first)
	c.runFor(500 * time.Millisecond)
	first.SessionEpoch = 0
	resp := c.request(c.leader, first).(*kmsg.FetchResponse)
	if resp.ThrottleMillis < 1000 || len(resp.Topics[0].Partitions[0].RecordBatches) > 0 {
		t.Fatalf("above the quota: %+v", resp)
	}
	resp = c.request(c.leader, continueSession(first, resp, 1, time.Second)).(*kmsg.FetchResponse)
	if len(resp.Topics) == 0 || len(resp.Topics[0].Partitions[0].RecordBatches) < 3000 {
		t.Fatalf("after the throttle time: %+v", resp)
	}
}

// Found by seed 322.
func TestAFetchThatWaitsWhileQuotasChangeIsCounted(t *testing.T) {
	for _, change := range []struct {
		key         string
		rate        float64
		isThrottled bool
	}{
		{"producer_byte_rate", 1e9, true},
		{"consumer_byte_rate", 500, true},
		{"consumer_byte_rate", 1e9, false},
		{"consumer_byte_rate", 0, false},
	} {
		c := newQuotaCluster(t)
		c.setDefaultQuota("consumer_byte_rate", 100)
		f := flood{id: "waiting", conns: 1, amount: func(kmsg.Response) int { return 1 }}
		f.request = func() kmsg.Request { return c.fetchRequest(c.leader, 12, int64(f.used), -1, time.Minute) }
		f.start(c)
		c.runFor(100 * time.Millisecond)
		c.setDefaultQuota(change.key, change.rate)
		c.produce(strings.Repeat("x", 3000))
		c.runFor(100 * time.Millisecond)
		if f.used != 1 || (f.throttled > 0) != change.isThrottled {
			t.Errorf("%+v: %d responses, %d with a throttle time", change, f.used, f.throttled)
		}
	}
}

func TestTheClientIDOfBrokersLiftsNoQuotaOfBytes(t *testing.T) {
	c := newQuotaCluster(t)
	c.setDefaultQuota("producer_byte_rate", 1000)
	c.setDefaultQuota("consumer_byte_rate", 1000)
	for _, req := range []kmsg.Request{
		produceRequest(idempotentBatch(t, 0, 70)), c.fetchRequest(c.leader, 12, 0, -1, 0),
	} {
		f := flood{
			id:      wire.NodeClientID,
			conns:   1,
			request: func() kmsg.Request { return req },
			amount:  func(kmsg.Response) int { return 1 },
		}
		f.start(c)
		c.runFor(2 * time.Second)
		if f.used == 0 || f.used > 5 {
			t.Errorf("%T: %d responses in 2 s", req, f.used)
		}
	}
}
