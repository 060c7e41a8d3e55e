package scaling

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
	"odradek/sim/workload/client"
)

// probeTraffic reads the counters of "odradek cluster top" from random brokers, each time with a new client id.
func probeTraffic(e *client.Env, s *client.Script) {
	for i := 0; !e.Stopped; i++ {
		c, node := e.NewClient(fmt.Sprintf("top-%d", i)), e.RandomNode()
		checkOwnTraffic(e, s, c, node)
		c.NodeClients[node].Close()
		s.Sleep(e.Params.Length / 4)
	}
}

// checkOwnTraffic requests the counters several times on one connection. They must have exactly its earlier requests.
func checkOwnTraffic(e *client.Env, s *client.Script, c *client.Client, node int) {
	for sent := range int64(4) {
		resp, err := s.Call(c, node, wire.NewTrafficRequest())
		if err != nil || e.Stopped { // the counters end in the gaps of a long run
			return
		}
		all, isValid := wire.TrafficOf(resp.(*kmsg.DescribeLogDirsResponse))
		got := all[wire.TrafficKey{Kind: wire.ClientTraffic, Name: c.Name}]
		if !isValid || got.Requests != sent || (min(got.BytesIn, got.BytesOut) > 0) != (sent > 0) {
			e.ReportError("traffic: node %d counts %+v for %s after %d requests", node, got, c.Name, sent)
		}
	}
}
