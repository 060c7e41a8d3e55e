package workload

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
)

// setting returns a period in the static configuration of the brokers.
func (d *Driver) setting(key config.DurationKey) time.Duration {
	if d.config == nil {
		c := d.conditions.Cluster
		loaded, _, err := config.Load(append(c.Settings(0), d.params.Settings(c)...), nil)
		if err != nil {
			panic("sim: " + err.Error())
		}
		d.config = loaded
	}
	return d.config.Duration(key)
}

// eventually runs the world until check returns "". After the timeout it reports the result of check as an error.
func (d *Driver) eventually(timeout time.Duration, check func() string) {
	limit := d.w.Now() + timeout
	for problem := check(); problem != ""; problem = check() {
		before := d.w.Now()
		if before >= limit {
			d.reportError("%s", problem)
			return
		}
		d.w.RunFor(timeout / 50)
		if d.w.Now() == before { // the run has failed
			return
		}
	}
}

// call is like nodeClient.call, for the node with an index.
func (c *client) call(node int, req kmsg.Request) kmsg.Response { return c.nodeClients[node].call(req) }

// call sends a request, and runs the world until it has a response. It returns nil if there is none.
func (c *nodeClient) call(req kmsg.Request) (resp kmsg.Response) {
	isDone := false
	c.send(req, false, func(got kmsg.Response, err error) {
		isDone = true
		if err == nil {
			resp = got
		}
	})
	c.w.RunUntil(phaseTimeout, func() bool { return isDone })
	return resp
}
