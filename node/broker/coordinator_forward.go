package broker

// Requests with a coordinator key: a group or a transactional id. The table of APIs in package wire says
// which ones these are.
//
// They are handled by the leader of the partition of __consumer_offsets or __transaction_state that the
// key belongs to. Other nodes respond NOT_COORDINATOR. While the leader loads the log, it responds
// COORDINATOR_LOAD_IN_PROGRESS, and to a Heartbeat without an error. Changes are committed before the
// response. If that takes longer than offsets.commit.timeout.ms, the response is
// COORDINATOR_NOT_AVAILABLE. A JoinGroup waits for the end of the rebalance, and later requests of its
// connection wait, too.

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/wire"
)

// forward sends a request to the coordinators of its keys, and calls done with the response. If its API is
// turned off, the response is UNSUPPORTED_VERSION.
func (cs *coordinators) forward(k *call, api *wire.API, done func(kmsg.Response)) {
	req, kind := k.req.Body, cs.kindOfKey(api.KeyType)
	key, hasOneKey := api.CoordinatorKey(req)
	switch {
	case !kind.service.serves(api):
		done(wire.ErrorResponse(req, kerr.UnsupportedVersion.Code))
	case hasOneKey:
		cs.send(k, kind.topic, key, req, done)
	default:
		cs.sendToEach(k, kind.topic, api.CoordinatorSplit(req), done)
	}
}

// send sends a request to the coordinator of a key that a topic stores. If that is not on this node, the response is
// NOT_COORDINATOR.
func (cs *coordinators) send(k *call, topic, key string, req kmsg.Request, done func(kmsg.Response)) {
	p, ok := cs.topics.partition(topic, key)
	if !ok {
		done(wire.ErrorResponse(req, kerr.NotCoordinator.Code))
		return
	}
	id, to := cs.nextRequestID(), cs.router.shardOf(p)
	q := coordinatorRequest{Key: p, ID: id, Caller: k.caller(), Client: k.client(), From: k.checkedSender(), Req: req}
	k.onDisconnect = append(k.onDisconnect, func() { cs.machine.SendMessage(to, cancelCoordinatorRequest{p, id}) })
	machine.SendPeerRequest(cs, to, cs.image.Version(), q, done)
}

// sendOwn sends a request of this node to the coordinator in a partition that this node leads.
func (cs *coordinators) sendOwn(p meta.PartitionKey, req kmsg.Request, done func(kmsg.Response)) {
	q := coordinatorRequest{Key: p, ID: cs.nextRequestID(), Caller: coordinator.Caller{ClientID: "odradek"}, Req: req}
	machine.SendPeerRequest(cs, cs.router.shardOf(p), cs.image.Version(), q, done)
}

// maxDescriptionBytes is the size of a response for several keys at which it gets no further description. Otherwise a
// small request could have a response with all the state of the node, which takes seconds to encode.
const maxDescriptionBytes = 8 << 20

// sendToEach sends a part of the request to the coordinator of each key, and calls done with the merged response. Keys
// beyond maxDescriptionBytes get COORDINATOR_LOAD_IN_PROGRESS, so that the client asks for them again.
func (cs *coordinators) sendToEach(k *call, topic string, split *wire.CoordinatorSplit, done func(kmsg.Response)) {
	req, size := k.req.Body, slicePartsOf(cs.machine)
	parts, whole := split.Parts(req), req.ResponseKind()
	hasLimit := len(parts) > 1 && isDescription(k.req.Key)
	inSlices(k.conns.quotas, k.req.Key, parts, size, func(slice []wire.CoordinatorPart, next func()) {
		responses := make([]kmsg.Response, len(slice))
		oneDone := afterCalls(len(slice), func() {
			for _, resp := range responses {
				split.Merge(whole, resp)
			}
			next()
		})
		for i, part := range slice {
			partReq := part.Request()
			add := func(resp kmsg.Response) {
				if k.describedBytes >= maxDescriptionBytes {
					resp = wire.ErrorResponse(partReq, kerr.CoordinatorLoadInProgress.Code)
				} else if hasLimit {
					k.describedBytes += wire.EstimateSize(resp)
				}
				responses[i] = resp
				oneDone()
			}
			if k.describedBytes >= maxDescriptionBytes {
				add(nil)
			} else {
				cs.send(k, topic, part.Key, partReq, add)
			}
		}
	}, func() { done(whole) })
}

// nextRequestID returns the number for a request to a coordinator.
func (cs *coordinators) nextRequestID() uint64 {
	cs.lastRequest++
	return cs.lastRequest
}

// caller returns the client as Kafka shows members of groups: client id, and address after a slash.
func (k *call) caller() coordinator.Caller {
	return coordinator.Caller{ClientID: k.req.ClientID, Host: "/" + wire.HostOf(k.conn.peer)}
}
