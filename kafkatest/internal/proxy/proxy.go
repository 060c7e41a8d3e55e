package proxy

import (
	"maps"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
)

// Request is a request of a client.
type Request struct {
	Node     int
	ClientID string
	Topics   []string
	Body     kmsg.Request
}

// Interception applies to one request.
type Interception struct {
	API     kmsg.Key
	Code    int16              // of the error in the response; 0: drop the first response that has no error
	Selects func(Request) bool // nil: any request of the API
	OnUse   func(Request)      // called before the client notices; the request has no Topics
}

// Partition is a partition as Produce names it: with the name of its topic, or with the id.
type Partition struct {
	Topic   string
	TopicID [16]byte
	Index   int32
}

// Proxy is what the connections of all clients share.
type Proxy struct {
	topicName func(id [16]byte) string
	exempt    []string // client ids

	mu           sync.Mutex
	pending      []*Interception
	triggers     []*Trigger
	delays       map[kmsg.Key]time.Duration
	refusals     int // calls of RefuseWrites that have not ended
	generation   int // calls of RefuseWrites that have ended
	acknowledged map[Partition]int64
	lastRequests map[destination]time.Time
}

// New returns a proxy. topicName returns the name of a topic, or "" if there is none with the id. The requests
// of the exempt client ids are never intercepted, and trigger nothing.
func New(topicName func(id [16]byte) string, exempt []string) *Proxy {
	return &Proxy{
		topicName: topicName, exempt: exempt, delays: map[kmsg.Key]time.Duration{},
		acknowledged: map[Partition]int64{}, lastRequests: map[destination]time.Time{},
	}
}

// Add adds an interception. If several select a request, the oldest is used.
func (p *Proxy) Add(x *Interception) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.pending = append(p.pending, x)
}

// Remove removes an interception, and reports whether it was pending.
func (p *Proxy) Remove(x *Interception) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.Index(p.pending, x)
	if i >= 0 {
		p.pending = slices.Delete(p.pending, i, i+1)
	}
	return i >= 0
}

// Delay holds each request of an API for a time before it is passed on, until end is called. Delays add up.
func (p *Proxy) Delay(api kmsg.Key, d time.Duration) (end func()) {
	add := func(d time.Duration) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.delays[api] += d
	}
	add(d)
	return func() { add(-d) }
}

func (p *Proxy) delayOf(api kmsg.Key) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.delays[api]
}

// selecting returns the pending interceptions that select a request.
func (p *Proxy) selecting(r Request) (found []*Interception) {
	p.mu.Lock()
	pending := slices.Clone(p.pending)
	p.mu.Unlock()
	for _, x := range pending {
		if x.API.Int16() != r.Body.Key() {
			continue
		}
		if x.Selects != nil && r.Topics == nil {
			r.Topics = p.appendTopics(nil, reflect.ValueOf(r.Body))
		}
		if x.Selects == nil || x.Selects(r) {
			found = append(found, x)
		}
	}
	return found
}

// use removes an interception for a request. It returns false if another request was faster.
func (p *Proxy) use(x *Interception, r Request) bool {
	isUsed := p.Remove(x)
	if isUsed {
		x.OnUse(r)
	}
	return isUsed
}

// appendTopics appends the topics in a part of a request. Package kmsg has them in fields named
// Topic and TopicID.
func (p *Proxy) appendTopics(topics []string, v reflect.Value) []string {
	v = reflect.Indirect(v)
	if v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Struct {
		for i := range v.Len() {
			topics = p.appendTopics(topics, v.Index(i))
		}
	}
	if v.Kind() != reflect.Struct {
		return topics
	}
	for field, value := range v.Fields() {
		name := ""
		value = reflect.Indirect(value)
		switch {
		case !field.IsExported() || !value.IsValid() || value.IsZero():
		case field.Name == "Topic" && value.Kind() == reflect.String:
			name = value.String()
		case field.Name == "TopicID" && value.Type() == reflect.TypeFor[[16]byte]():
			name = p.topicName(value.Interface().([16]byte))
		default:
			topics = p.appendTopics(topics, value)
		}
		if name != "" && !slices.Contains(topics, name) {
			topics = append(topics, name)
		}
	}
	return topics
}

// Acknowledged returns for each partition the offset after the last record that a node has acknowledged.
func (p *Proxy) Acknowledged() map[Partition]int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return maps.Clone(p.acknowledged)
}

func (p *Proxy) noteAcknowledged(req *kmsg.ProduceRequest, resp *kmsg.ProduceResponse) {
	counts := map[Partition]int64{}
	for _, t := range req.Topics {
		for _, part := range t.Partitions {
			if len(part.Records) >= record.HeaderSize {
				counts[Partition{t.Topic, t.TopicID, part.Partition}] = int64(record.Batch(part.Records).Count())
			}
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, t := range resp.Topics {
		for _, part := range t.Partitions {
			if part.ErrorCode == 0 {
				key := Partition{t.Topic, t.TopicID, part.Partition}
				p.acknowledged[key] = max(p.acknowledged[key], part.BaseOffset+counts[key])
			}
		}
	}
}
