package broker

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// handlers has the handler of each API that the shard of the connection handles, by wire.API.Index.
var handlers = make([]func(*shard, *call), wire.APICount())

// addHandler sets the handler for the requests of type Q. The file of an API calls it in its init function.
func addHandler[Q kmsg.Request](handle func(*shard, *call, Q)) {
	var req Q
	index := wire.APIForKey(req.Key()).Index()
	if handlers[index] != nil {
		panic(fmt.Sprintf("two handlers for %T", req))
	}
	handlers[index] = func(s *shard, k *call) { handle(s, k, k.req.Body.(Q)) }
}

// dispatch authorizes a request, and passes it to the handler of its API. Without a handler it goes to
// the destination in its row. The active controller authorizes the requests that it handles.
func (s *shard) dispatch(k *call) {
	api := wire.APIForKey(k.req.Key)
	if s.authorizer != nil && api.Destination != wire.Controller && !k.authorize() {
		return
	}
	switch handle := handlers[api.Index()]; {
	case handle != nil:
		handle(s, k)
	case api.Destination == wire.Controller:
		k.forward()
	default:
		s.coordinators.forward(k, api, k.reply)
	}
}
