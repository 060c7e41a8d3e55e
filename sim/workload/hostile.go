package workload

import (
	"cmp"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/sim/hostile"
	"odradek/sim/world"
)

// In a run with a hostile client, a tenant sends the requests of hostile.Generator, and also tries the names of
// the other clients' topics. The checks are those of every run: no node may stop, and the histories of the
// other clients must stay valid, whatever the faults are.

// hostileTimeout is how long the hostile client waits for a response.
const hostileTimeout = 200 * time.Millisecond

// hostileParams are drawn for the hostile client of a run.
type hostileParams struct {
	Interval time.Duration // between two requests, at most
}

func (hostileParams) define() definition {
	return definition{
		help:     "a tenant who sends extreme and malformed requests",
		conflict: func(c Conditions) string { return cmp.Or(onlyWithinGuarantees(c), onlyWithAllMetadata(c)) },
		draw:     drawHostile,
		settings: aclSettings,
		phases:   func(e *environment) phases { return phases{start: e.startHostileClient} },
	}
}

// drawHostile adds a hostile client to a tenth of the runs.
func drawHostile(k *Params, seed uint64, _ Conditions, always bool) {
	rng := env.RandStream(seed, 0, "hostile client")
	if rng.IntN(10) == 0 || always {
		k.Hostile.Interval = time.Duration(2+rng.IntN(20)) * time.Millisecond
	}
}

// hostileClient sends each request over a new connection.
type hostileClient struct {
	*environment
	generator *hostile.Generator
}

func (e *environment) startHostileClient() {
	c := hostileClient{e, hostile.NewGenerator(e.w.Rand, hostile.GeneratorOptions{
		Nodes: len(e.nodes), MaxBytes: 1 << 10, Reserved: e.allTopics(), VictimID: e.partitions[0].topicID,
	})}
	e.admin.client.send(e.admin.randomNode(), hostile.Tenant.ACLs(), false, func(kmsg.Response, error) { c.sendNext() })
}

// sendNext sends a request, and schedules the next one when it has ended.
func (c hostileClient) sendNext() {
	if c.stopped {
		return
	}
	r := c.generator.Next()
	from := world.Origin{Host: "hostile", Principal: "User:" + hostile.Attacker, Listener: world.Plaintext}
	if r.ToController && c.conditions.Cluster.Controllers == 0 {
		from.Listener = world.Controller
	}
	var conn *world.Conn
	hasEnded := false
	end := func(frame []byte) {
		if hasEnded {
			return
		}
		hasEnded = true
		conn.Close()
		c.observe(r, frame)
		c.w.After(c.w.RandomDuration(0, c.params.Hostile.Interval), c.sendNext)
	}
	conn = c.w.DialAs(from, c.nodes[r.Node], end, func() { end(nil) })
	for range max(r.Unread, 1) {
		conn.Send(r.Frame)
	}
	c.w.After(hostileTimeout, func() { end(nil) })
}

// observe passes the response to a request to the generator. frame is nil if there was none.
func (c hostileClient) observe(r *hostile.Request, frame []byte) {
	resp, err := r.ParseResponse(frame)
	if err != nil {
		c.reportError("%v: %v", r, err)
	}
	c.generator.Observe(resp)
}
