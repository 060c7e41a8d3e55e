package conformance

import (
	"encoding/binary"
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// fakeBroker sends prepared responses in order, on whichever connection a request arrives.
type fakeBroker struct {
	t             *testing.T
	responses     []any    // kmsg.Response, []byte (the body), "closed", or error
	frames        [][]byte // received requests
	connNumbers   []int    // the connection of each request, from 1
	dialed        int
	closed        int
	metadataWaits int
}

func (f *fakeBroker) Dial() (Conn, error) {
	f.dialed++
	return &fakeConn{f, f.dialed}, nil
}

// WaitForMetadata implements MetadataWaiter.
func (f *fakeBroker) WaitForMetadata() error {
	f.metadataWaits++
	return nil
}

type fakeConn struct {
	broker *fakeBroker
	number int
}

func (c *fakeConn) Close() { c.broker.closed++ }

func (c *fakeConn) RoundTrip(frame []byte, wantResponse bool) ([]byte, bool, error) {
	f := c.broker
	f.frames, f.connNumbers = append(f.frames, frame), append(f.connNumbers, c.number)
	if !wantResponse {
		return nil, false, nil
	}
	return c.Receive()
}

func (c *fakeConn) Receive() ([]byte, bool, error) {
	f := c.broker
	if len(f.responses) == 0 {
		f.t.Fatalf("nothing to answer to request %d", len(f.frames))
	}
	next := f.responses[0]
	f.responses = f.responses[1:]
	switch next := next.(type) {
	case error:
		return nil, false, next
	case []byte:
		return next, false, nil
	case kmsg.Response:
		return responseFrame(next), false, nil
	}
	return nil, true, nil
}

var errFake = errors.New("the fake fails")

// responseFrame returns a response as a broker sends it, without its size.
func responseFrame(resp kmsg.Response) []byte {
	frame := binary.BigEndian.AppendUint32(nil, correlationID)
	if resp.IsFlexible() && resp.Key() != apiVersionsKey {
		frame = append(frame, 0)
	}
	return resp.AppendTo(frame)
}

// createTopicsResponse returns the response to CreateTopics v4 for one topic.
func createTopicsResponse(topic string, code int16) kmsg.Response {
	resp := kmsg.NewPtrCreateTopicsResponse()
	t := kmsg.NewCreateTopicsResponseTopic()
	t.Topic, t.ErrorCode = topic, code
	resp.Topics = append(resp.Topics, t)
	resp.SetVersion(4)
	return resp
}

// initProducerIDResponse returns the response to InitProducerID v0.
func initProducerIDResponse(id int64, code int16) kmsg.Response {
	resp := kmsg.NewPtrInitProducerIDResponse()
	resp.ProducerID, resp.ErrorCode = id, code
	resp.SetVersion(0)
	return resp
}

// mustParse parses a script that must be correct.
func mustParse(t *testing.T, text string) *Script {
	t.Helper()
	s, err := Parse("here", text)
	if err != nil {
		t.Fatal(err)
	}
	return s
}
