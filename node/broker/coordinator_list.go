package broker

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/group"
	"odradek/node/meta"
)

// listRequest is a request for all coordinators of a shard whose groups or transactions are stored in a
// topic.
type listRequest struct {
	ID     uint64
	Caller group.Caller
	Topic  string
	Req    kmsg.Request
}

// listFromCoordinators sends the client's request to all coordinators of a topic on this node, and calls done
// with their responses.
func (s *shard) listFromCoordinators(k *call, topic string, done func([]kmsg.Response)) {
	responses, left := make([][]kmsg.Response, s.node.shards), s.node.shards
	for i := range responses {
		s.lastCoordinatorRequest++
		sendToShard(s, i+1, listRequest{s.lastCoordinatorRequest, k.caller(), topic, k.req.Body}, func(some []kmsg.Response) {
			responses[i] = some
			if left--; left == 0 {
				done(slices.Concat(responses...))
			}
		})
	}
}

// Serve returns the responses of all coordinators of the shard.
func (q listRequest) Serve(s *shard, from int, reply func([]kmsg.Response)) {
	var keys []meta.PartitionKey
	for _, r := range s.replicas.All() {
		if r.Topic() == q.Topic && isCoordinator(r) {
			keys = append(keys, r.Key())
		}
	}
	responses, left := make([]kmsg.Response, len(keys)), len(keys)
	if left == 0 {
		reply(nil)
	}
	for i, key := range keys {
		one := coordinatorRequest{Key: key, ID: q.ID, Caller: q.Caller, Req: q.Req}
		one.Serve(s, from, func(resp kmsg.Response) {
			responses[i] = resp
			if left--; left == 0 {
				reply(responses)
			}
		})
	}
}

// StepName returns the name of the request.
func (q listRequest) StepName() string { return kmsg.NameForKey(q.Req.Key()) + " at the coordinators" }
