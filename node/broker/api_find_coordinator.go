package broker

// FindCoordinator, key 10, versions 0 to 6; several keys from version 4 on.
//
// The coordinator of a group is the leader of its partition of __consumer_offsets, that of a transactional
// id the leader of its partition of __transaction_state. These topics are created by the first request.
// The response is COORDINATOR_NOT_AVAILABLE until the partition has a leader that the client can reach. In
// a cluster with a broker whose version has no transactions, they have no coordinator.

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Types of coordinators. There are no share coordinators (KIP-932).
const (
	groupCoordinator       = 0
	transactionCoordinator = 1
	shareCoordinator       = 2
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
		resp.Coordinators = append(resp.Coordinators, s.coordinatorOf(k, req, key))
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

// coordinatorOf returns the coordinator for one key.
func (s *shard) coordinatorOf(k *call, req *kmsg.FindCoordinatorRequest, key string) kmsg.FindCoordinatorResponseCoordinator {
	c := kmsg.NewFindCoordinatorResponseCoordinator()
	c.Key, c.NodeID, c.Port, c.ErrorMessage = key, -1, -1, new(string)
	switch req.CoordinatorType {
	case groupCoordinator:
		s.findCoordinatorIn(k, offsetsTopic, &c)
	case transactionCoordinator:
		if c.ErrorCode = kerr.CoordinatorNotAvailable.Code; s.image.SupportsTransactions() {
			s.findCoordinatorIn(k, transactionsTopic, &c)
		}
	case shareCoordinator:
		c.ErrorCode = kerr.InvalidRequest.Code
	default:
		text := fmt.Sprintf("unknown coordinator type %d", req.CoordinatorType)
		c.ErrorCode, c.ErrorMessage = kerr.InvalidRequest.Code, &text
	}
	return c
}

// findCoordinatorIn sets the leader of the partition of a topic to which the key belongs.
func (s *shard) findCoordinatorIn(k *call, topic string, c *kmsg.FindCoordinatorResponseCoordinator) {
	c.ErrorCode = kerr.CoordinatorNotAvailable.Code
	key, ok := s.coordinatorPartition(topic, c.Key)
	if !ok {
		s.createCoordinatorTopic(topic)
		return
	}
	if _, b, at := s.leaderOf(s.image.TopicByID(key.Topic), key.Index, k.conn.listener); b != nil {
		c.ErrorCode, c.NodeID, c.Host, c.Port = 0, b.ID, at.Host, int32(at.Port)
	}
}
