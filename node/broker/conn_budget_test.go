package broker

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/wire"
)

// largeFetch returns a heavy request of a replica for unknown partitions.
func largeFetch(replica int32, epoch int64) *kmsg.FetchRequest {
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.SessionEpoch = 15, wire.FinalFetchEpoch
	req.ReplicaState.ID, req.ReplicaState.Epoch = replica, epoch
	req.Topics = []kmsg.FetchRequestTopic{{TopicID: [16]byte{9}}}
	for i := range int32(2500) {
		req.Topics[0].Partitions = append(req.Topics[0].Partitions, kmsg.FetchRequestTopicPartition{Partition: i})
	}
	return req
}

func TestOnlyFollowersAreServedWithoutTurnsAndWithoutTheMemoryOfClients(t *testing.T) {
	for name, c := range map[string]struct {
		clientID, listener string
		wrongEpoch         int64
		want               env.Budget
		replies, turns     int
	}{
		"follower":       {wire.NodeClientID, "PLAINTEXT", 0, env.NodeBudget, 3, 1},
		"wrong epoch":    {wire.NodeClientID, "PLAINTEXT", 1, env.ForwardingBudget, 3, 3},
		"other listener": {wire.NodeClientID, "OUTSIDE", 0, env.ClientBudget, 1, 1},
		"other client":   {"test", "PLAINTEXT", 0, env.ClientBudget, 1, 1},
	} {
		s := newTestShard(0)
		s.node.config.InterBrokerListener = "PLAINTEXT"
		s.mailbox = append(s.mailbox, env.ConnOpened{Conn: 1, Listener: c.listener})
		frame := wire.AppendRequest(nil, 1, c.clientID, largeFetch(1, s.image.Broker(1).Epoch+c.wrongEpoch))[4:]
		for range 3 {
			s.mailbox = append(s.mailbox, &env.Request{Conn: 1, Frame: frame})
		}
		s.run()
		if got := s.conns.byID[1].budget; got != c.want || len(s.replies) != c.replies || s.turns != c.turns {
			t.Errorf("%s: budget %d, %d responses, %d turns", name, got, len(s.replies), s.turns)
		}
	}
}

func TestAClientThatClaimsAReplicaIDGetsNoSessionOfAFollower(t *testing.T) {
	for wrongEpoch := range int64(2) {
		s := newTestShard(1 << 30)
		s.connect(1)
		req := largeFetch(1, s.image.Broker(1).Epoch+wrongEpoch)
		req.SessionEpoch, req.Topics[0].Partitions = wire.FirstFetchEpoch, req.Topics[0].Partitions[:1]
		s.request(1, req, 1)
		s.run()
		if got := s.fetches.sessions.byLastUse.Front().Value.(*session).isNode; got != (wrongEpoch == 0) {
			t.Errorf("epoch wrong by %d: the session is a follower's: %v", wrongEpoch, got)
		}
	}
}
