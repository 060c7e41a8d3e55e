package inprocess

import (
	"context"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/kafkatest/internal/proxy"
	"odradek/node/wire"
)

// Intercept applies a fault to the next request of an API that selects accepts; nil accepts all. code is the
// error in the response; with 0 the request is carried out, and its response is dropped. text is for the history.
// used is closed when the fault has happened. cancel reports whether it was pending; Heal cancels it, too.
func (c *Cluster) Intercept(
	api kmsg.Key, code int16, selects func(proxy.Request) bool, text func() string,
) (used <-chan struct{}, cancel func() bool) {
	done := make(chan struct{})
	return done, c.intercept(api, code, selects, text, func() { close(done) })
}

func (c *Cluster) intercept(
	api kmsg.Key, code int16, selects func(proxy.Request) bool, text func() string, onUse func(),
) (cancel func() bool) {
	x := &proxy.Interception{API: api, Code: code, Selects: selects, OnUse: func(r proxy.Request) {
		c.Record(text() + describeRequest(r))
		onUse()
	}}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.proxy.Add(x)
	c.epoch.undo = append(c.epoch.undo, func() { c.proxy.Remove(x) })
	return func() bool { return c.proxy.Remove(x) }
}

func describeRequest(r proxy.Request) string {
	return fmt.Sprintf(" (client %q, node %d)", r.ClientID, r.Node)
}

// interceptUntil carries out a fault of a plan, unless ctx is done before a request arrives.
func (c *Cluster) interceptUntil(ctx context.Context, f faults.Fault, onUse func()) error {
	api, code, err := parseInterception(f)
	if err != nil {
		return err
	}
	cancel := c.intercept(api, code, nil, f.String, onUse)
	context.AfterFunc(ctx, func() { cancel() })
	return nil
}

// parseAPI returns the API with a name.
func parseAPI(name string) (kmsg.Key, error) {
	for _, served := range wire.ListedAPIs(wire.OnBroker) {
		if strings.EqualFold(served.Key.Name(), name) {
			return served.Key, nil
		}
	}
	return 0, fmt.Errorf("%s is not an API; examples are Produce, Fetch, OffsetCommit and EndTxn", name)
}

// parseInterception returns the API and the error code that a fault names.
func parseInterception(f faults.Fault) (api kmsg.Key, code int16, _ error) {
	api, err := parseAPI(f.Name)
	if err != nil || f.Kind != faults.FailRequest {
		return api, 0, err
	}
	if strings.EqualFold(f.Error, "NOT_LEADER_OR_FOLLOWER") { // package kerr has the name before Kafka 2.6
		return api, kerr.NotLeaderForPartition.Code, nil
	}
	const maxErrorCode = 1000
	for code := range int16(maxErrorCode) { // for a code that it does not know, kerr returns UNKNOWN_SERVER_ERROR
		if e := kerr.TypedErrorForCode(code); e != nil && strings.EqualFold(e.Message, f.Error) {
			return api, e.Code, nil
		}
	}
	return 0, 0, fmt.Errorf("%s is not an error of Kafka; an example is NOT_ENOUGH_REPLICAS", f.Error)
}
