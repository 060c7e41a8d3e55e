package host

import (
	"errors"
	"fmt"
	"os"
	"time"

	"odradek/node/env"
	"odradek/node/wire"
)

// read is the goroutine of the reader. All complete requests before the end of the stream are
// delivered, and replies that the machine sends at once are still sent.
func (c *conn) read() {
	err := c.readFrames()
	var bad *wire.FrameError
	switch {
	case errors.As(err, &bad) && c.limited && int(bad.Size) > c.host.cfg.FrameLimits.Produce:
		c.log(env.Warn, fmt.Sprintf("closed: %v (see socket.request.max.bytes)", err))
	case bad != nil:
		c.log(env.Warn, fmt.Sprintf("closed: %v", err))
	case err == errIdle:
		c.log(env.Info, "closed: idle for connections.max.idle.ms")
	}
	c.endReading()
}

// endReading ends the reader.
func (c *conn) endReading() {
	if c.login != nil {
		close(c.login.responses)
	}
	c.mailbox.put(readEnded{conn: c})
	c.discard()
	c.closeHalf()
}

// sizePrefixLen is the length of the size before each request.
const sizePrefixLen = 4

// errIdle closes a connection without traffic.
var errIdle = errors.New("idle")

// readFrames delivers requests until the connection ends.
func (c *conn) readFrames() error {
	c.setReadDeadline(c.host.cfg.IdleTimeout)
	split := c.splitter()
	for {
		frame, whole, err := split.Frame()
		if err != nil {
			return err
		}
		if whole {
			if err := c.deliver(frame); err != nil {
				return err
			}
			continue
		}
		if !c.gate.waitOpen() {
			return nil
		}
		n, err := c.readSome(split.Buffer())
		split.Advance(n)
		c.addMemory(n, n)
		if err != nil && n == 0 {
			return err
		}
	}
}

// errGateClosed ends the reader of a connection that the node closes.
var errGateClosed = errors.New("closed by the node")

// deliver passes a frame to the machine, unless it is part of a login.
func (c *conn) deliver(frame []byte) error {
	if c.session != nil {
		if pass, err := c.checkSession(frame); !pass {
			return err
		}
	}
	if c.login != nil && c.login.takeResponse(frame) {
		return nil
	}
	if !c.gate.admit(len(frame)) {
		return errGateClosed
	}
	c.addMemory(-sizePrefixLen, -sizePrefixLen-len(frame))
	ev := c.host.requests.get(c.id, frame)
	ev.Received = c.lastRead
	c.mailbox.put(ev)
	return nil
}

// splitter returns the splitter for requests, or for responses on a dialed connection.
func (c *conn) splitter() *wire.Splitter {
	if c.id.Dialed() {
		s := wire.NewResponseSplitter()
		s.SetAllocator(c.host.buffers.getForResponse)
		return s
	}
	if !c.limited { // another controller: frames of the metadata quorum are larger
		return wire.NewSplitter(wire.ControllerFrameLimits)
	}
	s := wire.NewSplitter(c.host.cfg.FrameLimits)
	s.SetAllocator(c.host.buffers.get)
	return s
}

// readSome reads from the socket. It returns errIdle if there was no traffic in either direction
// for IdleTimeout.
func (c *conn) readSome(space []byte) (int, error) {
	for {
		n, err := c.stream.Read(space)
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			c.recordActivity()
			c.lastRead = time.Duration(c.lastActive.Load())
			return n, err
		}
		idle := c.host.uptime() - time.Duration(c.lastActive.Load())
		rest := c.host.cfg.IdleTimeout - idle
		if rest <= 0 {
			return 0, errIdle
		}
		if !c.setReadDeadline(rest) {
			return 0, err
		}
	}
}

// setReadDeadline sets the next deadline of the reader. It returns false if the gate is closed.
func (c *conn) setReadDeadline(within time.Duration) bool {
	return c.gate.unlessClosed(func() { _ = c.socket.SetReadDeadline(time.Now().Add(within)) })
}

// discard reads and drops data until the client has closed its side, or until discardTimeout after
// this side was closed.
func (c *conn) discard() {
	var scratch [512]byte
	for again := true; again; {
		again = !c.replies.hasEnded()
		_ = c.socket.SetReadDeadline(time.Now().Add(discardTimeout))
		var err error
		for err == nil {
			_, err = c.socket.Read(scratch[:])
		}
		again = again && errors.Is(err, os.ErrDeadlineExceeded)
	}
}
