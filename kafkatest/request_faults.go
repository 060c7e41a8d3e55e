package kafkatest

import (
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/kafkatest/internal/proxy"
)

// Request is a request of a client.
type Request struct {
	Node     int // that it is sent to
	ClientID string
	Topics   []string     // that it names, also by their ids. A Fetch within a session names only those that changed
	Body     kmsg.Request // for example a *kmsg.ProduceRequest; it must not be modified
}

// Filter selects requests. It is called from many goroutines.
type Filter func(Request) bool

// ForTopic selects the requests that name a topic.
func ForTopic(topic string) Filter {
	return func(r Request) bool { return slices.Contains(r.Topics, topic) }
}

// FromClient selects the requests of the clients with a client.id.
func FromClient(id string) Filter {
	return func(r Request) bool { return r.ClientID == id }
}

// FailRequest responds with an error to the next request of an API that passes all filters. The request is not
// carried out. Each call applies to one request. The channel is closed when that has come.
//
// The test fails if no such request comes before its end, unless Heal was called.
func (c *Cluster) FailRequest(api kmsg.Key, err *kerr.Error, filters ...Filter) <-chan struct{} {
	c.t.Helper()
	if err == nil || err.Code == 0 {
		c.check("FailRequest", errors.New("give an error, such as kerr.NotEnoughReplicas"))
	}
	return c.intercept(api, err.Code, "api "+api.Name()+" fail "+err.Message, filters)
}

// DropResponse lets the next request of an API that passes all filters be carried out, and resets its connection in
// place of the response. The client cannot know the result. Requests that the node refuses do not count.
// Otherwise it is like FailRequest.
func (c *Cluster) DropResponse(api kmsg.Key, filters ...Filter) <-chan struct{} {
	return c.intercept(api, 0, "api "+api.Name()+" drop-response", filters)
}

// interception is a fault that waits for a request.
type interception struct {
	fault  string
	cancel func() (wasPending bool)
}

func (c *Cluster) intercept(api kmsg.Key, code int16, fault string, filters []Filter) <-chan struct{} {
	selects := func(r proxy.Request) bool {
		return !slices.ContainsFunc(filters, func(passes Filter) bool { return !passes(Request(r)) })
	}
	if len(filters) == 0 {
		selects = nil
	}
	used, cancel := c.nodes.Intercept(api, code, selects, func() string { return c.timed(fault) })
	c.interceptions = append(c.interceptions, interception{fault, cancel})
	return used
}

// reportUnusedInterceptions fails a test that has passed only because its fault did not happen.
func (c *Cluster) reportUnusedInterceptions() {
	for _, x := range c.interceptions {
		if x.cancel() && !c.t.Failed() && !c.t.Skipped() {
			c.t.Errorf("kafkatest: the fault %q did not happen: no request came. Call Heal if that is fine", x.fault)
		}
	}
}
