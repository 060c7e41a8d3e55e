package workload

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// probeTraffic reads the counters of "odradek cluster top" from random brokers, each time with a new client id.
func (e *environment) probeTraffic(s *script) {
	for i := 0; !e.stopped; i++ {
		c, node := e.newClient(fmt.Sprintf("top-%d", i)), e.randomNode()
		e.checkOwnTraffic(s, c, node)
		c.nodeClients[node].close()
		s.sleep(e.params.Length / 4)
	}
}

// checkOwnTraffic requests the counters several times on one connection. They must have exactly its earlier requests.
func (e *environment) checkOwnTraffic(s *script, c *client, node int) {
	for sent := range int64(4) {
		resp, err := s.call(c, node, wire.NewTrafficRequest())
		if err != nil || e.stopped { // the counters end in the gaps of a long run
			return
		}
		all, isValid := wire.TrafficOf(resp.(*kmsg.DescribeLogDirsResponse))
		got := all[wire.TrafficKey{Kind: wire.ClientTraffic, Name: c.name}]
		if !isValid || got.Requests != sent || (min(got.BytesIn, got.BytesOut) > 0) != (sent > 0) {
			e.reportError("traffic: node %d counts %+v for %s after %d requests", node, got, c.name, sent)
		}
	}
}
