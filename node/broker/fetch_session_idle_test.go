package broker

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/wire"
)

// shardWithTopics returns a shard that has partition 0 of a number of topics, and the ids of the topics.
func shardWithTopics(t *testing.T, topics int) (s *shard, ids []env.UUID) {
	t.Helper()
	settings, _, err := config.Load(nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	s = newShard(&node{config: settings, shards: 1, limits: wire.DefaultLimits}, 1, rand.New(rand.NewPCG(0, 0)))
	s.Out = env.NewOutbox(1)
	b := &logdir.Startup{Dirs: []*logdir.Dir{{Path: "d"}}}
	for i := range topics {
		id := env.UUID{byte(i + 1)}
		ids = append(ids, id)
		b.Records = append(b.Records, &meta.TopicRecord{Name: fmt.Sprint("t", i), TopicID: id},
			&meta.PartitionRecord{
				TopicID: id, Replicas: []int32{settings.NodeID}, ISR: []int32{settings.NodeID}, Leader: settings.NodeID,
			})
	}
	b.Version = int64(len(b.Records))
	s.startUp(b)
	return s, ids
}

func TestIdlePartitionsAreReadWhenTheyHaveChanged(t *testing.T) {
	s, ids := shardWithTopics(t, 3)
	ses := &session{index: map[sessionKey]*sessionPart{}}
	var parts []*sessionPart
	for i, id := range ids {
		parts = append(parts, &sessionPart{index: int32(i), replica: s.replicas.Get(meta.PartitionKey{Topic: id})})
	}
	ses.merge(parts)
	wantActive := func(want ...int32) {
		t.Helper()
		var got []int32
		for _, p := range ses.activeParts() {
			got = append(got, p.index)
		}
		if fmt.Sprint(got) != fmt.Sprint(want) {
			t.Fatalf("%v, want %v", got, want)
		}
	}
	wantActive(0, 1, 2)
	for _, p := range parts[:2] {
		p.mustRead = false
		p.setIdle(true)
	}
	wantActive(2)
	s.Replay(message.Change{
		First: s.image.Version() + 1, Records: []meta.Record{&meta.RemoveTopicRecord{TopicID: ids[1]}},
	})
	wantActive(1, 2)
	if !parts[1].mustRead || parts[0].mustRead {
		t.Fatal("a partition that has changed must be read before it is idle again")
	}
	ses.moveToEnd(parts[1])
	wantActive(2, 1)
	ses.remove(parts[2])
	wantActive(1)
	ses.activateAll()
	wantActive(0, 1)
	if ses.idle.idleCount != 0 {
		t.Fatal(ses.idle.idleCount, "partitions are still idle")
	}
}

// From seed 1601: nothing watched the idle partitions of an evicted session, so its fetch missed new records.
func TestAWaitingFetchIsWokenWhenItsSessionEnds(t *testing.T) {
	s, ids := shardWithTopics(t, 1)
	ses := &session{index: map[sessionKey]*sessionPart{}}
	ses.useEntry = s.fetches.sessions.byLastUse.PushBack(ses)
	part := &sessionPart{replica: s.replicas.Get(meta.PartitionKey{Topic: ids[0]})}
	ses.merge([]*sessionPart{part})
	part.setIdle(false)
	ses.idle.fetch = &fetch{all: s.fetches, id: 7}
	s.fetches.sessions.end(ses)
	if !ses.idle.notified {
		t.Error("the fetch is not woken")
	}
}
