package scenario_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

func (c *rackCluster) traffic() map[wire.TrafficKey]wire.Traffic {
	c.t.Helper()
	all, ok := wire.TrafficOf(c.request(c.leader, wire.NewTrafficRequest()).(*kmsg.DescribeLogDirsResponse))
	if !ok {
		c.t.Fatal("the response has no counters")
	}
	return all
}

func TestTrafficIsCountedByClientUserAndTopic(t *testing.T) {
	c := newQuotaCluster(t)
	req := produceRequest(idempotentBatch(t, 0, 70))
	c.setDefaultQuota("producer_byte_rate", 20_000)
	c.traffic()
	floods := c.startFloods(func() kmsg.Request { return req }, func(kmsg.Response) int { return 1 })
	c.runFor(5 * time.Second)
	all, sum := c.traffic(), int64(0)
	for _, f := range floods {
		got, size := all[wire.TrafficKey{Name: f.id}], int64(len(wire.AppendRequest(nil, 1, f.id, req)[4:]))
		inFlight := max(int(got.Requests)-f.used, f.used-int(got.Requests))
		if inFlight > f.conns || got.BytesIn != got.Requests*size || got.BytesOut == 0 || got.Throttled == 0 {
			t.Errorf("%s has sent %d requests of %d bytes: %+v", f.id, f.used, size, got)
		}
		sum += got.Requests
	}
	user := all[wire.TrafficKey{Kind: wire.UserTraffic, Name: "User:ANONYMOUS"}]
	topic := all[wire.TrafficKey{Kind: wire.TopicTraffic, Name: "t"}]
	if user.Requests != sum+1 || topic.Requests < sum || topic.Requests > sum+5 || topic.BytesOut != 0 {
		t.Errorf("after %d requests, and one for the counters: %+v", sum, all)
	}
}

func TestClientIDsTakeLimitedMemoryInTheTrafficCounters(t *testing.T) {
	c := newQuotaCluster(t)
	c.traffic()
	conn := c.w.Dial(c.w.Nodes()[c.leader], func([]byte) {}, func() {})
	for i := range 2100 {
		conn.Send(wire.AppendRequest(nil, 1, fmt.Sprint(i, strings.Repeat("x", 300)), &kmsg.ApiVersionsRequest{}))
	}
	c.runFor(5 * time.Second)
	all := c.traffic()
	others, first := wire.TrafficKey{Kind: wire.OtherClientsTraffic}, "0"+strings.Repeat("x", 199)
	if len(all) > 2010 || all[others].Requests < 100 || all[wire.TrafficKey{Name: first}].Requests != 1 {
		t.Errorf("there are %d rows, and %+v for others", len(all), all[others])
	}
	c.runFor(2 * time.Minute)
	if rows := len(c.traffic()); rows > 10 {
		t.Errorf("%d rows are left", rows)
	}
}
