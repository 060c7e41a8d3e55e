package broker

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/wire"
)

// holdCalls replaces the handler of an API by one that only collects the calls.
func holdCalls(t *testing.T, req kmsg.Request) *[]*call {
	index, held := wire.APIForKey(req.Key()).Index(), new([]*call)
	old := handlers[index]
	t.Cleanup(func() { handlers[index] = old })
	handlers[index] = func(_ *shard, k *call) { *held = append(*held, k) }
	return held
}

// finishAll finishes the calls that are held, and those that start then. It returns their number.
func (s *testShard) finishAll(held *[]*call) (finished int) {
	s.Out = env.NewOutbox(1)
	for ; len(*held) > 0; finished++ {
		k := (*held)[0]
		*held = (*held)[1:]
		s.TakeTurn(0, k.replyNothing)
		for _, e := range s.Out.Take() {
			if send, ok := e.(env.Send); ok {
				s.mailbox = append(s.mailbox, env.Message{From: 1, Body: send.Body})
			}
		}
		s.run()
		s.Out = env.NewOutbox(1)
	}
	return finished
}

// padded returns the request with an unknown tagged field of 1 MiB.
func padded(req kmsg.Request, tags *kmsg.Tags) kmsg.Request {
	tags.Set(99, make([]byte, 1<<20))
	return req
}

func TestAClientGetsOnlyItsAllowanceOfRunningRequests(t *testing.T) {
	const conns = 100
	produce, fetch := &kmsg.ProduceRequest{Version: 9}, &kmsg.FetchRequest{Version: 12}
	for _, c := range []struct {
		req  kmsg.Request
		most int
	}{
		{padded(produce, &produce.UnknownTags), 34},
		{padded(fetch, &fetch.UnknownTags), 34},
		{&kmsg.DescribeProducersRequest{}, 9},
	} {
		t.Run(kmsg.NameForKey(c.req.Key()), func(t *testing.T) {
			s, held := newTestShard(1<<30), holdCalls(t, c.req)
			s.connect(conns)
			for conn := range env.ConnID(conns) {
				s.request(conn+1, c.req, 1)
			}
			s.run()
			started := len(*held)
			if started < c.most/2 || started > c.most {
				t.Fatalf("%d requests run, want at most %d", started, c.most)
			}

			for _, k := range *held {
				s.mailbox = append(s.mailbox, env.ConnClosed{Conn: k.conn.id})
			}
			s.mailbox = append(s.mailbox, env.ConnOpened{Conn: conns + 1, Principal: "User:other"})
			s.request(conns+1, c.req, 1)
			s.run()
			if len(*held) != started+1 || (*held)[started].conn.principal != "User:other" {
				t.Fatalf("%d more requests run, want only that of the other client", len(*held)-started)
			}

			if finished := s.finishAll(held); finished != conns+1 {
				t.Errorf("%d of %d requests have run", finished, conns+1)
			}
			for _, all := range []allowances{s.conns.memory, s.conns.fetchMemory, s.conns.descriptions} {
				if all.total+len(all.byClient) != 0 {
					t.Errorf("still counted: %+v", all)
				}
			}
		})
	}
}

func TestFinishedRequestsBehindAWaitingOneCountUntilTheConnectionEnds(t *testing.T) {
	produce := &kmsg.ProduceRequest{Version: 9}
	s, held := newTestShard(1<<30), holdCalls(t, produce)
	s.connect(1)
	s.request(1, padded(produce, &produce.UnknownTags), 100)
	s.run()
	first := (*held)[0]
	*held = (*held)[1:]
	if finished := s.finishAll(held); finished > 34 {
		t.Errorf("%d MiB of requests wait for the first response", finished)
	}
	s.mailbox = append(s.mailbox, env.ConnClosed{Conn: 1})
	s.run()
	s.finishAll(&[]*call{first})
	if s.conns.memory.total != 0 || first.frame != nil {
		t.Errorf("%d bytes are counted, %d are kept", s.conns.memory.total, len(first.frame))
	}
}

func TestRequestsTakeTurnsWhileTooManyResponsesAreUnread(t *testing.T) {
	const conns = 50
	s := newTestShard(100 << 10)
	s.connect(conns)
	for conn := range env.ConnID(conns) {
		s.request(conn+1, kmsg.NewPtrApiVersionsRequest(), 1) // a small last response
	}
	s.run()
	for conn := range env.ConnID(conns) {
		s.request(conn+1, describeAll(), 1)
	}
	s.run()
	if s.turns < conns-5 {
		t.Errorf("only %d of %d large responses were made in turns", s.turns, conns)
	}
}

func TestLargeResponsesTakeTurnsWhileTooManyAreUnread(t *testing.T) {
	const conns = 20
	join := &kmsg.JoinGroupRequest{}
	s, held := newTestShard(100<<10), holdCalls(t, join)
	s.connect(conns)
	for conn := range env.ConnID(conns) {
		s.request(conn+1, join, 1)
	}
	s.run()
	s.Out = env.NewOutbox(1)
	members := []kmsg.JoinGroupResponseMember{{ProtocolMetadata: make([]byte, 1<<20)}}
	for _, k := range *held {
		k.reply(&kmsg.JoinGroupResponse{Members: members})
	}
	if s.conns.unread > 2<<20 {
		t.Errorf("%d bytes were encoded in one step", s.conns.unread)
	}
	s.mailbox = append(s.mailbox, env.Message{From: 1, Body: machine.NextTurn{}})
	s.run()
	if len(s.replies) != conns-1 {
		t.Errorf("%d responses follow in turns", len(s.replies))
	}
}

func TestAFetchWaitsOnlyBrieflyWhileMemoryIsScarce(t *testing.T) {
	for used, want := range map[int]int32{0: 60000, minRunningBytes / 2: maxScarceWaitMillis} {
		s := newTestShard(1 << 30)
		s.Out, s.conns.fetchMemory.total = env.NewOutbox(1), used
		req := &kmsg.FetchRequest{Version: 12, MaxWaitMillis: 60000}
		s.handleFetch(&call{conns: s.conns, conn: &conn{closed: true}, req: wire.Request{Body: req}}, req)
		if req.MaxWaitMillis != want {
			t.Errorf("%d bytes are used: it waits for %d ms, want %d", used, req.MaxWaitMillis, want)
		}
	}
}

// From seed 1216: the last member of a group waited for the memory of the others, which waited for that member.
func TestRequestsThatWaitForOtherMembersCountAsMemoryOfTheirConnections(t *testing.T) {
	const conns = 50
	join, sync := &kmsg.JoinGroupRequest{Version: 6}, &kmsg.SyncGroupRequest{Version: 4}
	for _, req := range []kmsg.Request{padded(join, &join.UnknownTags), padded(sync, &sync.UnknownTags)} {
		t.Run(kmsg.NameForKey(req.Key()), func(t *testing.T) {
			s, held := newTestShard(1<<30), holdCalls(t, req)
			s.connect(conns)
			for conn := range env.ConnID(conns) {
				s.request(conn+1, req, 1)
			}
			s.run()
			if len(*held) != conns {
				t.Fatalf("the requests of %d of %d members have started", len(*held), conns)
			}
			counted := func() int {
				bytes := s.conns.memory.total
				for conn := range env.ConnID(conns) {
					bytes += s.conns.byID[conn+1].heldBytes
				}
				return bytes
			}
			if counted() < conns<<20 {
				t.Errorf("only %d bytes are counted", counted())
			}
			s.finishAll(held)
			if counted() != 0 {
				t.Errorf("%d bytes are still counted", counted())
			}
		})
	}
}

// From seed 915 with --share-groups: a dead letter was never written.
func TestTheFetchesOfAFollowerDoNotStarveAProduceOfItsNode(t *testing.T) {
	const fetchers = 40
	produce, fetch := &kmsg.ProduceRequest{Version: 9}, &kmsg.FetchRequest{Version: 12}
	s, fetches, produces := newTestShard(1<<30), holdCalls(t, fetch), holdCalls(t, produce)
	s.connect(fetchers + 1)
	s.run()
	for conn := range env.ConnID(fetchers) {
		s.conns.byID[conn+1].budget = env.NodeBudget
		s.request(conn+1, padded(fetch, &fetch.UnknownTags), 1)
	}
	s.run()
	s.conns.byID[fetchers+1].budget = env.ForwardingBudget
	s.request(fetchers+1, produce, 1)
	s.run()
	if len(*fetches) != fetchers || len(*produces) != 1 {
		t.Errorf("%d fetches and %d produces run", len(*fetches), len(*produces))
	}
}
