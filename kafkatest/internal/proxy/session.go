package proxy

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/kafkatest/internal/network"
	"odradek/node/wire"
)

const (
	sizeBytes   = 4 // before each frame
	maxInFlight = 256
)

// errIntercepted ends a connection in place of a response.
var errIntercepted = errors.New("intercepted")

// Connection is a client's connection with its continuation to a node.
type Connection struct {
	Client, Node net.Conn
	NodeID       int
}

// session passes on the frames of one connection, with a goroutine for each direction.
type session struct {
	Connection
	proxy    *Proxy
	inFlight chan *exchange // in the order of the requests, which is that of the responses
	last     *exchange      // nil: none yet
	ended    chan struct{}  // closed when no more responses are passed on

	generation int // of the proxy, when the connection was opened
}

// exchange is a request that waits for the response of the node.
type exchange struct {
	request Request       // Body is nil if it is malformed
	drop    *Interception // nil: none
	done    chan struct{} // closed when the client has the response
}

// isExempt reports whether no fault applies to a request.
func (p *Proxy) isExempt(r Request) bool {
	return r.Body == nil || slices.Contains(p.exempt, r.ClientID)
}

func (r Request) api() kmsg.Key { return kmsg.Key(r.Body.Key()) }

// Serve passes on requests and responses until the connection ends, and closes both its parts.
func (p *Proxy) Serve(c Connection) {
	s := &session{Connection: c, proxy: p, inFlight: make(chan *exchange, maxInFlight), ended: make(chan struct{})}
	s.generation, _ = p.writeState()
	var requests sync.WaitGroup
	requests.Go(func() { s.end(repeat(s.passRequest)) })
	s.end(repeat(s.passResponse))
	close(s.ended)
	requests.Wait()
}

func repeat(step func() error) error {
	for {
		if err := step(); err != nil {
			return err
		}
	}
}

// end closes the connection. The node still reads the requests that it was sent.
func (s *session) end(reason error) {
	if reason != io.EOF {
		Reset(s.Client)
	}
	_ = s.Client.Close() // nothing is buffered
	_ = s.Node.Close()
}

// Reset closes a connection so that its peer reads ECONNRESET. Clients take an early EOF for a
// wrong security setting, and do not retry.
func Reset(c net.Conn) {
	switch c := c.(type) {
	case *network.Conn:
		c.Reset()
	case *net.TCPConn:
		_ = c.SetLinger(0) // it may be closed
		_ = c.Close()
	}
}

// passRequest passes on one request, or responds to it.
func (s *session) passRequest() error {
	frame, err := readFrame(s.Client)
	if err != nil {
		return err
	}
	parsed, _ := wire.ParseRequest(frame[sizeBytes:], wire.DefaultLimits) // the node deals with a malformed one
	e := &exchange{done: make(chan struct{})}
	e.request = Request{Node: s.NodeID, ClientID: parsed.ClientID, Body: parsed.Body}
	if !s.proxy.isExempt(e.request) {
		code, err := s.applyFaults(e)
		if err != nil {
			return err
		}
		if code != 0 {
			return s.fail(parsed, code)
		}
	}
	if hasResponse(parsed.Body) {
		select {
		case s.inFlight <- e:
			s.last = e
		case <-s.ended:
			return net.ErrClosed
		}
	}
	_, err = s.Node.Write(frame)
	if err == nil && !hasResponse(parsed.Body) && !s.proxy.isExempt(e.request) {
		s.proxy.fire(AckEvent(kmsg.Produce), e.request) // the client takes it for written
	}
	if err == nil && e.drop != nil {
		return s.awaitResponses() // so that later requests are not carried out, too
	}
	return err
}

// applyFaults applies the faults that come before a request reaches its node. It returns the error code with which
// the request fails, or 0.
func (s *session) applyFaults(e *exchange) (code int16, _ error) {
	api := e.request.api()
	s.proxy.noteRequest(e.request)
	if delay := s.proxy.delayOf(api); delay > 0 {
		select {
		case <-time.After(delay):
		case <-s.ended:
			return 0, net.ErrClosed
		}
	}
	code, err := s.refusal(api)
	if code != 0 || err != nil {
		return code, err
	}
	for _, x := range s.proxy.selecting(e.request) {
		if x.Code == 0 {
			e.drop = x
			break
		}
		if s.proxy.use(x, e.request) {
			return x.Code, nil
		}
	}
	s.proxy.fire(RequestEvent(api), e.request)
	return s.refusal(api) // the trigger may have killed the application
}

func hasResponse(req kmsg.Request) bool {
	produce, isProduce := req.(*kmsg.ProduceRequest)
	return !isProduce || produce.Acks != 0
}

// fail responds with an error. As in Kafka, the error of a request without a response closes the connection.
func (s *session) fail(req wire.Request, code int16) error {
	err := s.awaitResponses()
	if err != nil {
		return err
	}
	resp := wire.ErrorResponse(req.Body, code)
	if resp == nil || !hasResponse(req.Body) {
		return errIntercepted
	}
	_, err = s.Client.Write(wire.AppendResponse(nil, req.CorrelationID, resp))
	return err
}

// awaitResponses waits until no request is in flight.
func (s *session) awaitResponses() error {
	if s.last == nil {
		return nil
	}
	select {
	case <-s.last.done:
		return nil
	case <-s.ended:
		return net.ErrClosed
	}
}

// passResponse passes on one response, or drops it.
func (s *session) passResponse() error {
	frame, err := readFrame(s.Node)
	if err != nil {
		return err
	}
	var e *exchange
	select {
	case e = <-s.inFlight:
	default:
		return errors.New("a response without a request")
	}
	err = s.inspectResponse(e, frame[sizeBytes:])
	if err != nil {
		return err
	}
	_, err = s.Client.Write(frame)
	close(e.done)
	return err
}

// inspectResponse applies the faults that come before a response reaches its client.
func (s *session) inspectResponse(e *exchange, response []byte) error {
	produce, isProduce := e.request.Body.(*kmsg.ProduceRequest)
	if !isProduce && e.drop == nil && !s.proxy.awaitsResponse(e.request) {
		return nil
	}
	resp, _, err := wire.ParseResponse(response, e.request.Body)
	if err != nil {
		return err
	}
	if isProduce {
		s.proxy.noteAcknowledged(produce, resp.(*kmsg.ProduceResponse))
	}
	if wire.ErrorCode(resp) != 0 || s.proxy.isExempt(e.request) {
		return nil
	}
	if e.drop != nil && s.proxy.use(e.drop, e.request) {
		return errIntercepted
	}
	if isRebalancing(resp) {
		s.proxy.fire(RebalanceEvent, e.request)
	}
	s.proxy.fire(AckEvent(e.request.api()), e.request)
	return nil
}

// readFrame returns a frame with its size. It allocates as the bytes arrive.
func readFrame(r io.Reader) ([]byte, error) {
	var frame bytes.Buffer
	_, err := io.CopyN(&frame, r, sizeBytes)
	if err != nil {
		return nil, err
	}
	size := binary.BigEndian.Uint32(frame.Bytes())
	if size > wire.MaxResponse {
		return nil, errors.New("the frame is too large")
	}
	_, err = io.CopyN(&frame, r, int64(size))
	return frame.Bytes(), err
}
