package broker

import (
	"runtime"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// sessionShard returns a shard with a connection and room for some sessions.
func sessionShard(slots int) *testShard {
	s := newTestShard(1 << 40)
	s.fetches.sessions.slots = slots
	s.connect(1)
	return s
}

// fetchUnknown returns a request for partitions of a topic that does not exist.
func fetchUnknown(session, epoch int32, partitions int) *kmsg.FetchRequest {
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.SessionID, req.SessionEpoch = 15, session, epoch
	req.Topics = []kmsg.FetchRequestTopic{{TopicID: [16]byte{99}}}
	for i := range int32(partitions) {
		req.Topics[0].Partitions = append(req.Topics[0].Partitions, kmsg.FetchRequestTopicPartition{Partition: i})
	}
	return req
}

// fetchSessionID sends a request, and returns the session in its response.
func (s *testShard) fetchSessionID(t *testing.T, req *kmsg.FetchRequest) int32 {
	t.Helper()
	s.last = nil
	s.request(1, req, 1)
	s.run()
	resp, _, err := wire.ParseResponse(s.last[4:], req)
	if err != nil {
		t.Fatal(err)
	}
	s.conns.byID[1].unsent, s.last = 0, nil
	return resp.(*kmsg.FetchResponse).SessionID
}

func liveHeapBytes() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

func TestRefusedPartitionsLeaveNoMemoryBehind(t *testing.T) {
	const sessions, partitions = 10, 5000
	for name, attack := range map[string]func(s *testShard){
		"added to a session": func(s *testShard) {
			s.fetchSessionID(t, fetchUnknown(s.fetchSessionID(t, fetchUnknown(0, 0, 1)), 1, partitions))
		},
		"added and forgotten at once": func(s *testShard) {
			req := fetchUnknown(s.fetchSessionID(t, fetchUnknown(0, 0, 1)), 1, partitions)
			req.ForgottenTopics = []kmsg.FetchRequestForgottenTopic{{TopicID: req.Topics[0].TopicID}}
			for i := range int32(partitions - 1) {
				req.ForgottenTopics[0].Partitions = append(req.ForgottenTopics[0].Partitions, i+1)
			}
			s.fetchSessionID(t, req)
		},
		"spread over sessions": func(s *testShard) { s.fetchSessionID(t, fetchUnknown(0, 0, 1000)) },
	} {
		s := sessionShard(1000)
		before := liveHeapBytes()
		for range sessions {
			attack(s)
		}
		if kept := liveHeapBytes() - before; kept > 1<<20 {
			t.Errorf("%s: %d bytes stay", name, kept)
		}
		runtime.KeepAlive(s)
	}
}

func TestAFollowerTakesTheSessionOfAConsumer(t *testing.T) {
	s := sessionShard(2)
	follower := fetchUnknown(0, 0, 1)
	follower.ReplicaState.ID, follower.ReplicaState.Epoch = 1, s.image.Broker(1).Epoch
	for i, step := range []struct {
		req         *kmsg.FetchRequest
		getsSession bool
	}{
		{follower, true}, {fetchUnknown(0, 0, 1), true}, {fetchUnknown(0, 0, 1), false}, {follower, true},
		{follower, false},
	} {
		if id := s.fetchSessionID(t, step.req); (id != wire.NoFetchSession) != step.getsSession {
			t.Errorf("request %d got session %d", i, id)
		}
	}
}
