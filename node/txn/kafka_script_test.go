package txn_test

import (
	"encoding/binary"
	"errors"
	"path/filepath"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/conformance"
)

// scriptServer plays golden scripts with one Coordinator. Markers are written, and time passes, between
// two attempts of the same request.
type scriptServer struct{ *harness }

func (s scriptServer) Dial() (conformance.Conn, error) { return s, nil }
func (s scriptServer) Close()                          {}
func (s scriptServer) Receive() ([]byte, bool, error) {
	return nil, false, errors.New("scripts of transactions await no responses")
}

func (s scriptServer) Pause() {
	s.writeMarkers()
	s.advanceClock(50 * time.Millisecond)
}

// Node, Stop, Kill and Start are for scripts with several nodes.
func (s scriptServer) Node(int) conformance.Transport { return s }
func (s scriptServer) Stop(int) error                 { return nil }
func (s scriptServer) Kill(int) error                 { return nil }
func (s scriptServer) Start(int) error                { return nil }

func (s scriptServer) RoundTrip(frame []byte, _ bool) (reply []byte, closed bool, err error) {
	req := kmsg.RequestForKey(int16(binary.BigEndian.Uint16(frame)))
	req.SetVersion(int16(binary.BigEndian.Uint16(frame[2:])))
	head, body := append([]byte{}, frame[4:8]...), frame[10+int(binary.BigEndian.Uint16(frame[8:])):]
	if req.IsFlexible() {
		head, body = append(head, 0), body[1:]
	}
	if err := req.ReadFrom(body); err != nil {
		return nil, false, err
	}
	resp := s.handle(req)
	if resp == nil {
		return nil, false, errors.New("no response")
	}
	return resp.AppendTo(head), false, nil
}

// handle responds to the requests that another part of the broker handles, and passes the others to the
// Coordinator.
func (s scriptServer) handle(req kmsg.Request) kmsg.Response {
	switch req := req.(type) {
	case *kmsg.FindCoordinatorRequest:
		resp, none := req.ResponseKind().(*kmsg.FindCoordinatorResponse), ""
		resp.Coordinators = []kmsg.FindCoordinatorResponseCoordinator{
			{Key: req.CoordinatorKeys[0], NodeID: 1, Host: "h", Port: 1, ErrorMessage: &none},
		}
		return resp
	case *kmsg.CreateTopicsRequest:
		resp := req.ResponseKind().(*kmsg.CreateTopicsResponse)
		resp.Topics = []kmsg.CreateTopicsResponseTopic{{Topic: req.Topics[0].Topic}}
		return resp
	case *kmsg.ListTransactionsRequest:
		return s.list(req, func() bool { return true })
	}
	return s.send(req)
}

func TestResponsesAreThoseOfKafka(t *testing.T) {
	for _, name := range []string{"end", "end_old", "init", "list", "partitions"} {
		t.Run(name, func(t *testing.T) {
			script, err := conformance.Load(filepath.Join("../../conformance/testdata/transactions", name+".txt"))
			if err != nil {
				t.Fatal(err)
			}
			h := newHarness(t)
			h.nextID = -1 // the first producer id of a new Kafka is 0
			diff, err := conformance.Play(script, scriptServer{h})
			if err != nil || diff != "" {
				t.Errorf("%v\n%s", err, diff)
			}
		})
	}
}
