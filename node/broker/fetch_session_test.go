package broker

import (
	"runtime"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/message"
	"odradek/node/meta"
)

// Seed 564 with groups and journals: the replica was not sent the log start offset again.
func TestAReplicaInANewLeaderEpochIsSentAllValuesAgain(t *testing.T) {
	fetched := func(epoch int32, offset, start int64) []*sessionPart {
		return []*sessionPart{{leaderEpoch: epoch, offset: offset, logStart: start, sentHighWatermark: -1}}
	}
	for _, c := range []struct {
		next []*sessionPart
		want int64
	}{
		{fetched(3, 5, 0), -1}, // it has dropped the response
		{fetched(3, 5, 2), 7},
		{fetched(3, 6, 2), 7},
		{fetched(4, 5, 0), -1},
		{fetched(3, 4, 0), -1}, // it has truncated its log
		{fetched(4, 4, -1), 7}, // a consumer, as in Kafka
	} {
		ses := &session{index: map[sessionKey]*sessionPart{}}
		ses.merge(fetched(3, 5, 0))
		ses.parts[0].sentHighWatermark = 7
		ses.merge(c.next)
		if ses.parts[0].sentHighWatermark != c.want {
			t.Errorf("%+v: %d", *c.next[0], ses.parts[0].sentHighWatermark)
		}
	}
}

func TestAFetchOfADeletedTopicDoesNotReadTheNewOneOfItsName(t *testing.T) {
	s, ids := shardWithTopics(t, 1)
	p := &sessionPart{id: ids[0]}
	if err := s.fetches.resolve(p, true); err != nil || p.key.Topic != ids[0] || p.resultError != nil {
		t.Fatal(p.key, p.resultError, err)
	}
	recreated := env.UUID{99}
	s.Replay(message.Change{First: s.image.Version() + 1, Records: []meta.Record{
		&meta.RemoveTopicRecord{TopicID: ids[0]}, &meta.TopicRecord{Name: "t0", TopicID: recreated},
		&meta.PartitionRecord{TopicID: recreated}}})
	if err := s.fetches.resolve(p, true); err != nil || p.resultError != kerr.InconsistentTopicID {
		t.Fatal(p.resultError, err)
	}
	if p.key.Topic == recreated {
		t.Fatal("a follower of the deleted topic would acknowledge records of the new one")
	}
}

func TestARefusedPartitionOfAFetchNeedsLittleMemory(t *testing.T) {
	const count, maxBytesEach = 100_000, 1000
	req := &kmsg.FetchRequest{Version: 4, Topics: []kmsg.FetchRequestTopic{{Topic: "t"}}}
	for i := range int32(count) {
		req.Topics[0].Partitions = append(req.Topics[0].Partitions, kmsg.FetchRequestTopicPartition{Partition: i})
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	refused := invalidIsolationLevel(req)
	runtime.ReadMemStats(&after)
	if each := (after.TotalAlloc - before.TotalAlloc) / count; each > maxBytesEach || len(refused.slices) != count {
		t.Errorf("%d bytes for each of %d partitions", each, len(refused.slices))
	}
}

// Seed 1718: a follower that had been unregistered never learned the log start offset, and stayed out of the ISR.
func TestAReplicaWithANewBrokerEpochIsSentAllValuesAgain(t *testing.T) {
	s, _ := shardWithTopics(t, 0)
	for epoch, want := range map[int64]int64{5: 7, 6: -1} {
		ses := &session{index: map[sessionKey]*sessionPart{}, brokerEpoch: 5}
		ses.useEntry = s.fetches.sessions.byLastUse.PushBack(ses)
		ses.merge([]*sessionPart{{sentHighWatermark: 7}})
		req := kmsg.NewPtrFetchRequest()
		req.ReplicaState.Epoch = epoch
		s.fetches.sessions.update(&fetchContext{}, ses, req)
		if got := ses.parts[0].sentHighWatermark; got != want {
			t.Errorf("broker epoch %d: the last high watermark sent is %d, want %d", epoch, got, want)
		}
	}
}
