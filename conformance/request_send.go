package conformance

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	clientID      = "oracle"
	ownClientID   = "oracle-player" // of requests that are in no script: they must not use its quotas
	correlationID = 7
)

// requestFrame returns the header and the body of a request, without the size before them.
func requestFrame(req kmsg.Request) []byte { return requestFrameOf(clientID, req) }

func requestFrameOf(client string, req kmsg.Request) []byte {
	f := kmsg.NewRequestFormatter(kmsg.FormatterClientID(client))
	return f.AppendRequest(nil, req, correlationID)[4:]
}

// sendRequest sends a request and returns the decoded response.
func sendRequest(c Conn, req kmsg.Request) (kmsg.Response, error) {
	response, closed, err := c.RoundTrip(requestFrameOf(ownClientID, req), true)
	if err != nil || closed {
		return nil, fmt.Errorf("%s v%d: closed=%v: %w", kmsg.NameForKey(req.Key()), req.GetVersion(), closed, err)
	}
	resp := req.ResponseKind()
	body, err := responseBody(response, resp)
	if err != nil {
		return nil, err
	}
	return resp, resp.ReadFrom(body)
}
