package hostile

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/hostile"
	"odradek/sim/workload/client"
	"odradek/sim/world"
)

// hostileTimeout is how long the hostile client waits for a response.
const hostileTimeout = 200 * time.Millisecond

// Phases returns what the clients do in a run.
func Phases(e *client.Env) client.Phases {
	return client.Phases{Start: func() { startHostileClient(e) }}
}

// hostileClient sends each request over a new connection.
type hostileClient struct {
	*client.Env
	generator *hostile.Generator
}

func startHostileClient(e *client.Env) {
	c := hostileClient{e, hostile.NewGenerator(e.World.Rand, hostile.GeneratorOptions{
		Nodes: len(e.Nodes), MaxBytes: 1 << 10, Reserved: e.AllTopics(), VictimID: e.Partitions[0].TopicID,
	})}
	e.Admin.Send(e.RandomNode(), hostile.Tenant.ACLs(), false, func(kmsg.Response, error) { c.sendNext() })
}

// sendNext sends a request, and schedules the next one when it has ended.
func (c hostileClient) sendNext() {
	if c.Stopped {
		return
	}
	r := c.generator.Next()
	from := world.Origin{Host: "hostile", Principal: "User:" + hostile.Attacker, Listener: world.Plaintext}
	if r.ToController && c.Conditions.Cluster.Controllers == 0 {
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
		c.World.After(c.World.RandomDuration(0, c.Params.Hostile.Interval), c.sendNext)
	}
	conn = c.World.DialAs(from, c.Nodes[r.Node], end, func() { end(nil) })
	for range max(r.Unread, 1) {
		conn.Send(r.Frame)
	}
	c.World.After(hostileTimeout, func() { end(nil) })
}

// observe passes the response to a request to the generator. frame is nil if there was none.
func (c hostileClient) observe(r *hostile.Request, frame []byte) {
	resp, err := r.ParseResponse(frame)
	if err != nil {
		c.ReportError("%v: %v", r, err)
	}
	c.generator.Observe(resp)
}
