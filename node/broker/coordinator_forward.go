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

	"odradek/node/group"
	"odradek/node/meta"
	"odradek/node/wire"
)

// forwardToCoordinator sends a request to the coordinators of its keys, and returns the response to the
// client. If the request needs the consumer protocol and that is turned off, the response is
// UNSUPPORTED_VERSION.
func (s *shard) forwardToCoordinator(k *call, api *wire.API) {
	req := k.req.Body
	switch key, hasOneKey := api.CoordinatorKey(req); {
	case api.ConsumerProtocol && !s.hasConsumerProtocol():
		k.reply(wire.ErrorResponse(req, kerr.UnsupportedVersion.Code))
	case hasOneKey:
		s.sendToCoordinator(k, key, req, k.reply)
	default:
		s.sendToEachCoordinator(k, api.CoordinatorSplit(req))
	}
}

// hasConsumerProtocol reports whether the consumer protocol (KIP-848) is turned on.
func (s *shard) hasConsumerProtocol() bool {
	return s.image.FeatureLevel("group.version") >= 1 && !s.groupConfig.ClassicOnly
}

// sendToCoordinator sends a request to the coordinator of a key if it is on this node. Otherwise the
// response is NOT_COORDINATOR.
func (s *shard) sendToCoordinator(k *call, key string, req kmsg.Request, done func(kmsg.Response)) {
	topic := offsetsTopic
	if wire.APIForKey(req.Key()).Transactional {
		topic = transactionsTopic
	}
	s.sendToCoordinatorIn(k, topic, key, req, done)
}

// sendToCoordinatorIn is sendToCoordinator for the keys that a topic stores.
func (s *shard) sendToCoordinatorIn(k *call, topic, key string, req kmsg.Request, done func(kmsg.Response)) {
	p, ok := s.coordinatorPartition(topic, key)
	if !ok {
		done(wire.ErrorResponse(req, kerr.NotCoordinator.Code))
		return
	}
	s.lastCoordinatorRequest++
	q := coordinatorRequest{Key: p, ID: s.lastCoordinatorRequest, Caller: k.caller(), From: k.checkedSender(), Req: req}
	to := s.node.shardOf(p)
	k.onDisconnect = append(k.onDisconnect, func() { s.SendMessage(to, cancelCoordinatorRequest{p, q.ID}) })
	sendToShard(s, to, q, done)
}

// sendOwnRequest sends a request of this node to the coordinator in a partition that this node leads.
func (s *shard) sendOwnRequest(p meta.PartitionKey, req kmsg.Request, done func(kmsg.Response)) {
	s.lastCoordinatorRequest++
	q := coordinatorRequest{Key: p, ID: s.lastCoordinatorRequest, Caller: group.Caller{ClientID: "odradek"}, Req: req}
	sendToShard(s, s.node.shardOf(p), q, done)
}

// sendToEachCoordinator sends a part of the request to the coordinator of each key, and returns the merged
// response to the client.
func (s *shard) sendToEachCoordinator(k *call, split *wire.CoordinatorSplit) {
	req := k.req.Body
	responses := []kmsg.Response{}
	inSlices(s, k.req.Key, split.Parts(req), s.sliceParts(), func(slice []wire.CoordinatorPart, next func()) {
		first, left := len(responses), len(slice)
		responses = append(responses, make([]kmsg.Response, left)...)
		for i, part := range slice {
			s.sendToCoordinator(k, part.Key, part.Req, func(resp kmsg.Response) {
				responses[first+i] = resp
				if left--; left == 0 {
					next()
				}
			})
		}
	}, func() { k.reply(split.Merge(req, responses)) })
}

// caller returns the client as Kafka shows members of groups: client id, and address after a slash.
func (k *call) caller() group.Caller {
	return group.Caller{ClientID: k.req.ClientID, Host: "/" + wire.HostOf(k.conn.peer)}
}
