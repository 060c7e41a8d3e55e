package verify

import (
	"context"
	"errors"
	"iter"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/world"
)

var (
	errDisconnected = errors.New("the connection was closed")
	errEnded        = errors.New("the simulation has ended")
)

// versions are those of the simulated client. They use the transactions of KIP-890.
var versions = map[kmsg.Key]int16{
	kmsg.Produce:         12,
	kmsg.Fetch:           12,
	kmsg.ListOffsets:     7,
	kmsg.OffsetCommit:    8,
	kmsg.OffsetFetch:     8,
	kmsg.FindCoordinator: 3,
	kmsg.JoinGroup:       7,
	kmsg.Heartbeat:       4,
	kmsg.LeaveGroup:      4,
	kmsg.SyncGroup:       4,
	kmsg.CreateTopics:    7,
	kmsg.DeleteRecords:   2,
	kmsg.InitProducerID:  4,
	kmsg.AddOffsetsToTxn: 3,
	kmsg.EndTxn:          5,
	kmsg.TxnOffsetCommit: 5,
}

// process is sequential code in a simulated world. It is a coroutine that events resume.
type process struct {
	*simulation
	conn   *world.Conn
	frame  []byte
	resume func()
	yield  func(struct{}) bool
	ended  bool
	fault  func(kmsg.Key) error // is called before each request and after its response
}

func (s *simulation) spawn(run func(*process)) {
	p := &process{simulation: s, fault: func(kmsg.Key) error { return nil }}
	next, stop := iter.Pull(func(yield func(struct{}) bool) {
		p.yield = yield
		run(p)
	})
	p.resume, s.stops = func() { next() }, append(s.stops, stop)
	s.world.After(0, p.resume)
}

func (p *process) await(done func() bool) {
	for !p.ended && !done() {
		p.ended = !p.yield(struct{}{})
	}
}

func (p *process) sleep(d time.Duration) {
	end := p.world.Now() + d
	p.world.After(d, p.resume)
	p.await(func() bool { return p.world.Now() >= end })
}

// repeat calls attempt until it succeeds.
func (p *process) repeat(attempt func() error) {
	for !p.ended && attempt() != nil {
		p.sleep(100 * time.Millisecond)
	}
}

// Request implements kmsg.Requestor.
func (p *process) Request(_ context.Context, req kmsg.Request) (kmsg.Response, error) {
	const headerLength = 5 // correlation id, and no tags
	key := kmsg.Key(req.Key())
	if err := p.fault(key); err != nil {
		return nil, err
	}
	req.SetVersion(versions[key])
	if err := p.roundTrip(kmsg.NewRequestFormatter(kmsg.FormatterClientID("streams")).AppendRequest(nil,
		req, 1)); err != nil {
		return nil, err
	}
	resp := req.ResponseKind()
	return resp, errors.Join(resp.ReadFrom(p.frame[headerLength:]), p.fault(key))
}

func (p *process) roundTrip(request []byte) error {
	if p.ended {
		return errEnded
	}
	if p.conn == nil {
		p.conn = p.world.Dial(p.broker, func(frame []byte) {
			p.frame = frame
			p.world.After(0, p.resume)
		}, func() {
			p.conn = nil
			p.world.After(0, p.resume)
		})
	}
	p.frame = nil
	p.conn.Send(request)
	p.await(func() bool { return p.frame != nil || p.conn == nil })
	if p.frame == nil {
		return errDisconnected
	}
	return nil
}
