package bench

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/frames"
	"odradek/node/wire"
)

// conn is a connection to a broker that is used without a client library.
type conn struct {
	net.Conn
	in      *bufio.Reader
	out     *bufio.Writer // writes larger than the buffer are not copied
	frame   []byte
	timeout time.Duration
}

const (
	readBuffer   = 64 << 10
	writeBuffer  = 16 << 10
	maxFrameSize = 256 << 20
	clientID     = "odradek-bench"
)

func dial(ctx context.Context, addr string, load *Load) (*conn, error) {
	c, err := load.Security.Dial(ctx, addr, load.Timeout)
	if err != nil {
		return nil, err
	}
	return &conn{
		Conn:    c,
		in:      bufio.NewReaderSize(c, readBuffer),
		out:     bufio.NewWriterSize(c, writeBuffer),
		timeout: load.Timeout,
	}, nil
}

// readFrame returns the next response without its size prefix. It is valid until the next call.
func (c *conn) readFrame() ([]byte, error) {
	if c.in.Buffered() == 0 {
		if err := c.SetReadDeadline(time.Now().Add(c.timeout)); err != nil {
			return nil, err
		}
	}
	frame, err := frames.Read(c.in, c.frame, maxFrameSize)
	if err != nil {
		return nil, fmt.Errorf("response from %s: %w", c.RemoteAddr(), err)
	}
	c.frame = frame
	return frame, nil
}

// roundTrip sends a request and returns its response, which aliases the read buffer.
func (c *conn) roundTrip(correlation int32, req kmsg.Request) (kmsg.Response, error) {
	if _, err := c.Write(wire.AppendRequest(nil, correlation, clientID, req)); err != nil {
		return nil, err
	}
	return c.readResponse(correlation, req)
}

// readResponse reads the response to req, and checks its correlation id.
func (c *conn) readResponse(correlation int32, req kmsg.Request) (kmsg.Response, error) {
	frame, err := c.readFrame()
	if err != nil {
		return nil, err
	}
	return frames.ParseResponse(frame, correlation, req)
}
