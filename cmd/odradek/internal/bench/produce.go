package bench

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Produce sends raw batches, which are encoded once for each connection and partition.
func Produce(ctx context.Context, l *Load) (*Result, error) {
	return l.produce(ctx, "produce raw", false)
}

// produce sends over all connections. With stampEach, every batch is encoded anew and carries the
// time at which it was due.
func (l *Load) produce(ctx context.Context, name string, fresh bool) (*Result, error) {
	start := l.measurementStart()
	ctx, cancel := l.withDeadline(ctx, start)
	defer cancel()
	var left atomic.Int64
	left.Store(l.Bytes)
	plans := l.planConnections()
	meters := make([]*meter, len(plans))
	err := parallel(ctx, len(plans), func(ctx context.Context, i int) error {
		meters[i] = &meter{start: start}
		p := &producer{
			connPlan:  plans[i],
			load:      l,
			builder:   newRequestBuilder(l),
			stampEach: fresh,
			bytesLeft: &left,
			meter:     meters[i],
			pacer:     l.newPacer(time.Now(), start, i, len(plans)),
			inFlight:  make(chan struct{}, l.InFlight),
			pending:   make(chan pendingRequest, l.InFlight),
		}
		return p.run(ctx)
	})
	return mergeMeters(name, time.Since(start), meters), err
}

// producer sends over one connection.
type producer struct {
	connPlan
	load      *Load
	builder   *requestBuilder
	stampEach bool
	bytesLeft *atomic.Int64 // shared by all producers
	meter     *meter
	pacer     *pacer

	conn     *conn
	inFlight chan struct{} // one element for each unanswered request
	pending  chan pendingRequest
	requests []encodedRequest // by index in partitions
}

// pendingRequest is a request that waits for its response.
type pendingRequest struct {
	due time.Time
	encodedRequest
	correlationID int32
	req           *kmsg.ProduceRequest // its version determines the format of the response
}

func (p *producer) run(ctx context.Context) (err error) {
	p.conn, err = dial(ctx, p.addr, p.load)
	if err != nil {
		return err
	}
	defer p.conn.Close()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	read := make(chan error, 1)
	go func() {
		err := p.readResponses()
		if err != nil {
			cancel()
			p.conn.Close() // unblocks a write
			for range p.pending {
				<-p.inFlight // unblocks a wait for a slot
			}
		}
		read <- err
	}()
	wrote := errors.Join(p.writeRequests(ctx), p.conn.out.Flush())
	close(p.pending)
	if err := <-read; err != nil {
		return err
	}
	p.meter.countMissed(p.pacer.countMissed(ctx))
	return wrote
}

func (p *producer) writeRequests(ctx context.Context) error {
	req := p.builder.produceRequest(0, nil)
	for n := 0; ; n++ {
		due, ok := p.pacer.wait(ctx)
		if !ok {
			return nil
		}
		s, err := p.nextRequest(n%len(p.partitions), due)
		if err != nil {
			return err
		}
		if p.load.Bytes > 0 && p.bytesLeft.Add(-int64(s.bytes)) < -int64(s.bytes) {
			return nil
		}
		if err := p.send(ctx, pendingRequest{due, s, int32(n), req}); err != nil || ctx.Err() != nil {
			return err
		}
	}
}

// nextRequest returns the request for the i-th partition: a cached one, or with stampEach a new
// one.
func (p *producer) nextRequest(i int, due time.Time) (encodedRequest, error) {
	if p.stampEach {
		return p.builder.encode(p.partitions[i], due)
	}
	for len(p.requests) <= i {
		s, err := p.builder.encode(p.partitions[len(p.requests)], due)
		if err != nil {
			return s, err
		}
		p.requests = append(p.requests, s)
	}
	return p.requests[i], nil
}

// send waits for a free slot and writes the request. Without a rate, requests are buffered until
// no slot is free: fewer system calls of the load generator leave more CPU to the broker on the
// same machine.
func (p *producer) send(ctx context.Context, s pendingRequest) error {
	select {
	case p.inFlight <- struct{}{}:
	default:
		if err := p.conn.out.Flush(); err != nil {
			return err
		}
		select {
		case p.inFlight <- struct{}{}:
		case <-ctx.Done():
			p.pacer.next = s.due // it was not sent
			return nil
		}
	}
	if p.load.Rate <= 0 {
		s.due = time.Now() // the wait for a slot does not count as latency
	}
	s.correlationID &= 1<<30 - 1
	s.encodedRequest.setCorrelationID(s.correlationID)
	p.pending <- s
	_, err := p.conn.out.Write(s.frame)
	if p.load.Rate > 0 {
		err = errors.Join(err, p.conn.out.Flush())
	}
	return err
}

// readResponses reads the responses in order.
func (p *producer) readResponses() error {
	for s := range p.pending {
		if p.load.Acks == 0 {
			p.meter.countUntimed(s.due, s.records, s.bytes)
		} else if err := p.handleResponse(s); err != nil {
			return err
		}
		<-p.inFlight
	}
	return nil
}

func (p *producer) handleResponse(s pendingRequest) error {
	resp, err := p.conn.readResponse(s.correlationID, s.req)
	if err != nil {
		return fmt.Errorf("produce: %w", err)
	}
	for _, t := range resp.(*kmsg.ProduceResponse).Topics {
		for _, part := range t.Partitions {
			if err := kerr.ErrorForCode(part.ErrorCode); err != nil {
				p.meter.countError(s.due, err)
				return nil
			}
		}
	}
	p.meter.countRequest(s.due, s.records, s.bytes)
	return nil
}
