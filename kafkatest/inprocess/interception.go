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
	x := &proxy.Interception{API: api, Code: code, Selects: selects, OnUse: func(r proxy.Request) {
		c.Record(fmt.Sprintf("%s (client %q, node %d)", text(), r.ClientID, r.Node))
		close(done)
	}}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.proxy.Add(x)
	c.epoch.undo = append(c.epoch.undo, func() { c.proxy.Remove(x) })
	return done, func() bool { return c.proxy.Remove(x) }
}

// interceptUntil carries out a fault of a plan, unless ctx is done before a request arrives.
func (c *Cluster) interceptUntil(ctx context.Context, f faults.Fault) error {
	api, code, err := parseInterception(f)
	if err != nil {
		return err
	}
	_, cancel := c.Intercept(api, code, nil, f.String)
	context.AfterFunc(ctx, func() { cancel() })
	return nil
}

// parseInterception returns the API and the error code that a fault names.
func parseInterception(f faults.Fault) (api kmsg.Key, code int16, _ error) {
	api = -1
	for _, served := range wire.ListedAPIs(wire.OnBroker) {
		if strings.EqualFold(served.Key.Name(), f.Name) {
			api = served.Key
		}
	}
	if api < 0 {
		return 0, 0, fmt.Errorf("%s is not an API; examples are Produce, Fetch, OffsetCommit and EndTxn", f.Name)
	}
	if f.Kind == faults.DropResponse {
		return api, 0, nil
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
