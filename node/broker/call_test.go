package broker

import (
	"testing"

	"odradek/node/env"
	"odradek/node/replicas"
	"odradek/node/wire"
)

func TestAPanicOfAHandlerNamesTheRequest(t *testing.T) {
	index := wire.APIForKey(describeAll().Key()).Index()
	defer func(old func(*shard, *call)) {
		handlers[index] = old
		if got := recover(); got != `bug (while handling Metadata of principal "User:a", client id "test")` {
			t.Error(got)
		}
	}(handlers[index])
	handlers[index] = func(*shard, *call) { panic("bug") }
	s := newTestShard(1 << 30)
	s.mailbox = append(s.mailbox, env.ConnOpened{Conn: 1, Principal: "User:a"})
	s.request(1, describeAll(), 1)
	s.run()
}

func TestAPanicOfAValidationClosesTheConnection(t *testing.T) {
	s, c := newTestShard(1<<30), &conn{id: 1}
	s.Out = env.NewOutbox(1)
	k := newProduceCall()
	k.conns, k.conn, k.produce.validParts = s.conns, c, []*producePart{{}}
	c.calls.push(k)
	k.produce.Appended([]replicas.AppendResult{{HasPanicked: true, Message: "bug"}})
	if effects := s.Out.Take(); len(effects) != 1 || effects[0] != (env.CloseConn{Conn: 1, Reason: "bug"}) {
		t.Error(effects)
	}
}
