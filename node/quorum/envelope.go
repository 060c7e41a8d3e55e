package quorum

import (
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kbin"
)

// envelope is a frame between voters:
//
//	int8 kind | int8 version 0 | compact string cluster id
//	int32 node id, uuid directory id (sender)
//	int32 node id, uuid directory id (receiver; zero if the sender does not know it)
//	payload: a raft message in protocol buffers (kind 1), a hello (kind 2) or a termQuery (kind 3)
type envelope struct {
	kind    int8
	cluster string
	from    Voter // without endpoints
	to      Voter
	payload []byte // format depends on kind
}

const (
	raftKind  = 1
	helloKind = 2
	termKind  = 3
)

// errFrame means that a frame of another voter is damaged or was sent in error.
var errFrame = errors.New("invalid frame of the metadata quorum")

func (e *envelope) encode() []byte {
	b := make([]byte, 0, 64+len(e.cluster)+len(e.payload))
	b = kbin.AppendCompactString(append(b, byte(e.kind), 0), e.cluster)
	for _, v := range []Voter{e.from, e.to} {
		b = kbin.AppendUuid(kbin.AppendInt32(b, v.ID), v.Dir)
	}
	return append(b, e.payload...)
}

// decodeEnvelope reads a frame. The payload is a part of it, not a copy.
func decodeEnvelope(frame []byte) (e envelope, err error) {
	r := kbin.Reader{Src: frame}
	e.kind = r.Int8()
	version := r.Int8()
	e.cluster = r.CompactString()
	e.from = Voter{ID: r.Int32(), Dir: r.Uuid()}
	e.to = Voter{ID: r.Int32(), Dir: r.Uuid()}
	e.payload = r.Src
	switch err := r.Complete(); {
	case err != nil:
		return e, fmt.Errorf("%w: %w", errFrame, err)
	case version != 0 || e.kind < raftKind || e.kind > termKind:
		return e, fmt.Errorf("%w: kind %d, version %d", errFrame, e.kind, version)
	case e.from.ID < 0 || e.to.ID < 0 || e.from.Dir.IsZero():
		return e, fmt.Errorf("%w: from %v to %v", errFrame, e.from, e.to)
	}
	return e, nil
}

// hello is what voters exchange before the quorum exists (see bootstrap.go):
//
//	int8 flags: 1 the sender wants a response, 2 the sender has no data
//	compact array of int32: the node ids of the voters in the sender's configuration
//	int32 epoch, int64 offset: the end of the sender's candidate or log; only after an adoption (bootstrap_adopted.go)
type hello struct {
	wantsReply bool    // the receiver should send a hello, too
	empty      bool    // the sender has no checkpoint
	voterIDs   []int32 // sorted
	candidate  LogEnd
}

func (h *hello) encode() []byte {
	flags := int8(0)
	if h.wantsReply {
		flags |= 1
	}
	if h.empty {
		flags |= 2
	}
	b := kbin.AppendCompactArrayLen(kbin.AppendInt8(nil, flags), len(h.voterIDs))
	for _, id := range h.voterIDs {
		b = kbin.AppendInt32(b, id)
	}
	if h.candidate != (LogEnd{}) {
		b = kbin.AppendInt64(kbin.AppendInt32(b, h.candidate.Epoch), h.candidate.Offset)
	}
	return b
}

func decodeHello(payload []byte) (h hello, err error) {
	r := kbin.Reader{Src: payload}
	flags := r.Int8()
	h.wantsReply, h.empty = flags&1 != 0, flags&2 != 0
	for n := r.CompactArrayLen(); n > 0 && r.Ok(); n-- {
		h.voterIDs = append(h.voterIDs, r.Int32())
	}
	if len(r.Src) > 0 {
		h.candidate = LogEnd{r.Int32(), r.Int64()}
	}
	if err := r.Complete(); err != nil {
		return h, fmt.Errorf("%w: hello: %w", errFrame, err)
	}
	return h, nil
}
