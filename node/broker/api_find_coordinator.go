package broker

// FindCoordinator, key 10, versions 0 to 6; several keys from version 4 on.
//
// The coordinator of a group is the leader of its partition of __consumer_offsets, that of a transactional
// id the leader of its partition of __transaction_state. These topics are created by the first request.
// The response is COORDINATOR_NOT_AVAILABLE until the partition has a leader that the client can reach.
// Share partitions (KIP-932, from version 6 on) have their coordinators in __share_group_state.

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

func init() { addHandler((*shard).findCoordinator) }

// findCoordinator handles a FindCoordinator request.
func (s *shard) findCoordinator(k *call, req *kmsg.FindCoordinatorRequest) {
	resp := kmsg.NewPtrFindCoordinatorResponse()
	keys := req.CoordinatorKeys
	if req.Version < 4 {
		keys = []string{req.CoordinatorKey}
	}
	for _, key := range keys {
		c := s.coordinators.coordinatorOf(k.cluster(), wire.KeyType(req.CoordinatorType), key, req.Version)
		resp.Coordinators = append(resp.Coordinators, c)
	}
	if req.Version < 4 {
		c := resp.Coordinators[0]
		resp.ErrorCode, resp.NodeID, resp.Host, resp.Port = c.ErrorCode, c.NodeID, c.Host, c.Port
		text := "NONE"
		if err := kerr.TypedErrorForCode(c.ErrorCode); err != nil {
			text = err.Description
		}
		resp.ErrorMessage = &text
	}
	k.reply(resp)
}

// shareKeysVersion is the first version with wire.ShareKey.
const shareKeysVersion = 6

// coordinatorOf returns the coordinator for one key.
func (cs *coordinators) coordinatorOf(
	v clusterView, t wire.KeyType, key string, version int16,
) kmsg.FindCoordinatorResponseCoordinator {
	c := kmsg.FindCoordinatorResponseCoordinator{Key: key, NodeID: -1, Port: -1, ErrorMessage: new(string)}
	kind := cs.kindOfKey(t)
	if kind == nil {
		c.ErrorCode = kerr.InvalidRequest.Code
		*c.ErrorMessage = fmt.Sprintf("unknown coordinator type %d", t)
		return c
	}
	if t == wire.ShareKey {
		canonical, isValid := wire.CanonicalShareStateKey(key)
		if !isValid || version < shareKeysVersion {
			c.ErrorCode = kerr.InvalidRequest.Code
			return c
		}
		key = canonical
	}
	c.ErrorCode = kerr.CoordinatorNotAvailable.Code
	p, ok := cs.topics.partitionOrCreate(kind.topic, key)
	if !ok {
		return c
	}
	if _, b, at := v.leaderOf(cs.image.TopicByID(p.Topic), p.Index); b != nil {
		c.ErrorCode, c.NodeID, c.Host, c.Port = 0, b.ID, at.Host, int32(at.Port)
	}
	return c
}
