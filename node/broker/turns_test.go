package broker

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/wire"
)

// testShard is a shard with a mailbox, whose clients read no responses.
type testShard struct {
	*shard
	mailbox []env.Event
	replies []env.ConnID // connections to which responses were sent, in order
	bytes   map[env.ConnID]int
	last    []byte // the last response
	turns   int    // number of turns that were taken
}

// newTestShard returns a shard with a topic whose description is heavy.
func newTestShard(unreadBytes int) *testShard {
	s := &testShard{
		shard: newShard(&node{config: &config.Broker{}, shards: 1, limits: wire.DefaultLimits,
			unreadBytes: unreadBytes}, 1, rand.New(rand.NewPCG(0, 0))),
		bytes: map[env.ConnID]int{},
	}
	register(s.shard, 1, false, "PLAINTEXT")
	id := env.UUID{1}
	s.image.MustReplay(s.image.Version()+1, &meta.TopicRecord{Name: "large", TopicID: id})
	for i := range int32(2000) {
		s.image.MustReplay(s.image.Version()+1,
			&meta.PartitionRecord{TopicID: id, PartitionID: i, Replicas: []int32{1}, ISR: []int32{1}, Leader: 1})
	}
	return s
}

// connect opens connections with the numbers 1 to n.
func (s *testShard) connect(n int) {
	for i := range n {
		s.mailbox = append(s.mailbox, env.ConnOpened{Conn: env.ConnID(i + 1), Listener: "PLAINTEXT"})
	}
}

func (s *testShard) request(conn env.ConnID, req kmsg.Request, times int) {
	for range times {
		s.mailbox = append(s.mailbox, &env.Request{Conn: conn, Frame: wire.AppendRequest(nil, 1, "test", req)[4:]})
	}
}

// run handles events until the mailbox is empty.
func (s *testShard) run() {
	out := env.NewOutbox(1)
	for len(s.mailbox) > 0 {
		ev := s.mailbox[0]
		s.mailbox = s.mailbox[1:]
		if m, ok := ev.(env.Message); ok {
			if _, ok := m.Body.(machine.NextTurn); ok {
				s.turns++
			}
		}
		s.Step(env.Time{}, ev, out)
		for _, e := range out.Take() {
			switch e := e.(type) {
			case env.Send:
				s.mailbox = append(s.mailbox, env.Message{From: 1, Body: e.Body})
			case *env.Reply:
				s.replies = append(s.replies, e.Conn)
				size, _ := e.Size()
				s.bytes[e.Conn] += size
				s.last = nil
				for _, p := range e.Parts {
					s.last = append(s.last, p.Bytes...)
				}
			}
		}
	}
}

// describeAll returns a Metadata request for all topics.
func describeAll() *kmsg.MetadataRequest {
	req := kmsg.NewPtrMetadataRequest()
	req.Version = 12
	return req
}

func TestAClientThatDoesNotReadIsNotServedWhileOthersAre(t *testing.T) {
	const limit = 4 << 20
	s := newTestShard(limit)
	s.connect(20)
	for conn := range env.ConnID(19) {
		s.request(conn+1, describeAll(), 100)
	}
	s.run()
	all := 0
	for conn, n := range s.bytes {
		all += n
		if n < limit/40 || n > limit/5 {
			t.Errorf("connection %d got %d bytes", conn, n)
		}
	}
	if all > limit {
		t.Errorf("%d bytes are unread, and the limit is %d", all, limit)
	}
	s.request(20, describeAll(), 1)
	if s.bytes[20] > 0 {
		t.Fatal("it is too early")
	}
	s.run()
	if s.bytes[20] == 0 {
		t.Error("another client gets no response")
	}
	first := s.bytes[1]
	s.mailbox = append(s.mailbox, env.Sent{Conn: 1, Size: first, Memory: first})
	s.run()
	if s.bytes[1] == first {
		t.Error("a client that has read its responses gets no more")
	}
	for conn := range env.ConnID(20) {
		s.mailbox = append(s.mailbox, env.ConnClosed{Conn: conn + 1})
	}
	s.run()
	if s.conns.unread != 0 {
		t.Errorf("%d bytes are counted without any connection", s.conns.unread)
	}
}

func TestHeavyRequestsOfAllClientsTakeTurns(t *testing.T) {
	s := newTestShard(1 << 30)
	s.connect(4)
	for conn := range env.ConnID(3) {
		s.request(conn+1, describeAll(), 5)
	}
	s.request(4, kmsg.NewPtrApiVersionsRequest(), 3)
	s.run()
	light := 0
	for i, conn := range s.replies {
		if conn == 4 {
			light = i
		}
	}
	if len(s.replies) != 18 || light > 3+1 {
		t.Errorf("responses were sent to the connections %v", s.replies)
	}
}

func TestLargeRequestsAreCarriedOutInSlices(t *testing.T) {
	const slices = 5
	groups := kmsg.NewPtrDescribeGroupsRequest()
	offsets := kmsg.NewPtrListOffsetsRequest()
	offsets.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: "large"}}
	for i := range slices * sliceParts {
		groups.Groups = append(groups.Groups, fmt.Sprint(i))
		offsets.Topics[0].Partitions = append(offsets.Topics[0].Partitions,
			kmsg.ListOffsetsRequestTopicPartition{Partition: int32(i), Timestamp: -1})
	}
	configs := kmsg.NewPtrDescribeConfigsRequest()
	configs.Resources = make([]kmsg.DescribeConfigsRequestResource, slices*sliceConfigs)
	for i := range configs.Resources {
		configs.Resources[i].ResourceName = fmt.Sprint(i)
	}
	for _, req := range []kmsg.Request{groups, offsets, configs} {
		s := newTestShard(1 << 30)
		s.connect(1)
		req.SetVersion(4)
		s.request(1, req, 1)
		s.run()
		if s.turns < slices-1 || len(s.replies) != 1 {
			t.Errorf("%T: %d turns, %d responses", req, s.turns, len(s.replies))
		}
	}
}

func TestACachedMetadataResponseIsTheSame(t *testing.T) {
	s := newTestShard(1 << 30)
	s.connect(1)
	s.request(1, describeAll(), 1)
	s.run()
	first := s.last
	s.mailbox = append(s.mailbox, &env.Request{Conn: 1, Frame: wire.AppendRequest(nil, 7, "test", describeAll())[4:]})
	s.run()
	if s.metadataCache.resp == nil || len(s.last) != len(first) || s.last[7] != 7 ||
		!bytes.Equal(s.last[8:], first[8:]) {
		t.Error("the responses differ")
	}
	register(s.shard, 2, false, "PLAINTEXT")
	s.request(1, describeAll(), 1)
	s.run()
	if len(s.last) <= len(first) {
		t.Error("the response lacks the new broker")
	}
}

// A request for the metadata of one topic with 2,000 partitions, named 10,000 times, took half a second.
func TestDuplicateTopicsAreLookedAtOnce(t *testing.T) {
	s := newTestShard(1 << 30)
	name, req := "large", kmsg.NewPtrMetadataRequest()
	for range 100 {
		req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	visits := 0
	(&metadataWait{all: s.metadataWaits, topics: uniqueTopics(req)}).leaders(func(int32) { visits++ })
	if visits != 2000 {
		t.Errorf("%d visits of 2,000 partitions", visits)
	}
}
