package broker

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/machine"
	"odradek/node/meta"
)

// listRequest is a request for all coordinators of a shard whose logs are in a topic.
type listRequest struct {
	ID     uint64
	Caller coordinator.Caller
	Topic  string
	Req    kmsg.Request
}

// list sends the client's request to all coordinators of a topic on this node, and calls done
// with their responses.
func (cs *coordinators) list(k *call, topic string, done func([]kmsg.Response)) {
	responses, left := make([][]kmsg.Response, cs.router.shards), cs.router.shards
	for i := range responses {
		q := listRequest{cs.nextRequestID(), k.caller(), topic, k.req.Body}
		machine.SendPeerRequest(cs, i+1, cs.image.Version(), q, func(some []kmsg.Response) {
			responses[i] = some
			left--
			if left == 0 {
				done(slices.Concat(responses...))
			}
		})
	}
}

// Serve returns the responses of all coordinators of the shard.
func (q listRequest) Serve(cs *coordinators, from int, reply func([]kmsg.Response)) {
	var keys []meta.PartitionKey
	for _, r := range cs.replicas.All() {
		if r.Topic() == q.Topic && r.Leads() {
			keys = append(keys, r.Key())
		}
	}
	responses, left := make([]kmsg.Response, len(keys)), len(keys)
	if left == 0 {
		reply(nil)
	}
	for i, key := range keys {
		one := coordinatorRequest{Key: key, ID: q.ID, Caller: q.Caller, Req: q.Req}
		one.Serve(cs, from, func(resp kmsg.Response) {
			responses[i] = resp
			left--
			if left == 0 {
				reply(responses)
			}
		})
	}
}

// StepName returns the name of the request.
func (q listRequest) StepName() string { return kmsg.NameForKey(q.Req.Key()) + " at the coordinators" }
