package wire

import (
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Parser is ParseRequest for the clients of one shard. It uses its memory again for Produce
// requests, which are more frequent than all others. It is not safe for concurrent use.
type Parser struct {
	listener Listener
	limits   Limits
	names    internedStrings
	produce  kmsg.ProduceRequest
}

// NewParser returns a Parser for the listeners of a broker.
func NewParser(limits Limits) *Parser {
	return &Parser{listener: OnBroker, limits: limits, names: internedStrings{}}
}

// Parse parses a frame. The body of a Produce request is valid until the next one is parsed.
//
// Parsing changes no state of the node, so a panic in it is only an error of this request.
func (p *Parser) Parse(frame []byte) (req Request, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("%w: panic while decoding %s: %v", ErrMalformed, KeyName(FrameKey(frame)), cause)
		}
	}()
	h, body, err := p.listener.parseHeader(frame, p.names)
	req.Header = h
	if err != nil {
		return req, err
	}
	msg := p.newBody(h.Key)
	msg.SetVersion(h.Version)
	budget := p.limits.budgetFor(frame)
	checked := walk(msg, body, budget)
	if err := checked.result(); err != nil {
		return req, fmt.Errorf("%s v%d: %w", KeyName(h.Key), h.Version, err)
	}
	if err := p.decodeBody(msg, body); err != nil {
		return req, fmt.Errorf("%w: %s v%d: %w", ErrMalformed, KeyName(h.Key), h.Version, err)
	}
	if limit := APIForKey(h.Key).limitItems; limit != nil {
		if err := limit(msg); err != nil {
			return req, fmt.Errorf("%s v%d: %w", KeyName(h.Key), h.Version, err)
		}
	}
	req.Body, req.DecodedBytes = msg, int(budget-checked.budget)
	return req, nil
}

// ClientID returns the client id of a frame, or "" if its header is malformed.
func (p *Parser) ClientID(frame []byte) string {
	h, _, _ := p.listener.parseHeader(frame, p.names) // Parse reports the error
	return h.ClientID
}

// maxKeptTopics bounds the topics of a Produce request whose memory is used again.
const maxKeptTopics = 16

// newBody returns an empty request.
func (p *Parser) newBody(key int16) kmsg.Request {
	if key != Produce {
		return NewRequest(key)
	}
	topics := p.produce.Topics[:0]
	if cap(topics) > maxKeptTopics {
		topics = nil
	}
	p.produce = kmsg.NewProduceRequest()
	p.produce.Topics = topics
	return &p.produce
}

// decodeBody decodes a body.
func (p *Parser) decodeBody(msg kmsg.Request, body []byte) error {
	req, ok := msg.(*kmsg.ProduceRequest)
	if !ok {
		return msg.ReadFrom(body)
	}
	if err := req.UnsafeReadFrom(body); err != nil {
		return err
	}
	for i := range req.Topics { // these strings refer to the frame, which is used again
		req.Topics[i].Topic = p.names.intern(req.Topics[i].Topic)
	}
	if id := req.TransactionID; id != nil {
		*id = strings.Clone(*id)
	}
	return nil
}

// internedStrings are strings of earlier requests. Each is a copy that does not refer to a frame.
type internedStrings map[string]string

// Limits for interned strings. The length is that of the longest topic name.
const (
	maxNames   = 4096
	maxNameLen = 249
)

// intern returns a copy of s, the same one each time. A nil map always returns a new copy.
func (n internedStrings) intern(s string) string {
	if known, ok := n[s]; ok {
		return known
	}
	s = strings.Clone(s)
	if n == nil || len(s) > maxNameLen {
		return s
	}
	if len(n) >= maxNames {
		clear(n)
	}
	n[s] = s
	return s
}
