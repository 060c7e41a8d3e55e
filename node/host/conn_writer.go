package host

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"syscall"
	"time"

	"odradek/node/env"
)

// flushBytes is the number of gathered bytes after which they are sent.
const flushBytes = 1 << 20

// write is the goroutine of the writer. It runs while there are replies to send.
func (c *conn) write() {
	for {
		batch, last := c.replies.take()
		if last {
			c.closeWrite()
			c.closeHalf()
		}
		if len(batch) == 0 {
			return
		}
		if err := c.transmit(batch); err != nil {
			c.fail(batch, err)
			return
		}
	}
}

// closeWrite ends the stream to the peer. Errors do not matter: the connection is being closed.
func (c *conn) closeWrite() {
	if s := c.tls.Load(); s != nil {
		_ = s.conn.CloseWrite()
	}
	_ = c.socket.CloseWrite()
}

// transmit sends replies in order. Bytes in memory are combined into few system calls.
func (c *conn) transmit(batch []queuedReply) error {
	c.setWriteDeadline()
	if err := c.renewLogin(); err != nil {
		return err
	}
	first, bytes := 0, 0
	for i := range batch {
		o := &batch[i]
		if err := c.sendParts(o); c.endsWriter(err) {
			return err
		}
		bytes += o.size
		if bytes < flushBytes && i < len(batch)-1 && o.files == nil {
			continue
		}
		if err := c.flush(); c.endsWriter(err) {
			return err
		}
		c.cork(false)
		c.reportSent(batch[first : i+1])
		first, bytes = i+1, 0
	}
	return nil
}

// endsWriter reports whether an error of sending closes the connection. If a client has disconnected, its replies are
// dropped instead: the requests that it sent before are still read and carried out, and then the reader ends.
func (c *conn) endsWriter(err error) bool {
	return err != nil && (c.id.Dialed() || (!errors.Is(err, syscall.ECONNRESET) && !errors.Is(err, syscall.EPIPE)))
}

// setWriteDeadline sets the deadline for the client to read the next bytes. To save timers, it is
// renewed only after an eighth of the timeout.
func (c *conn) setWriteDeadline() {
	if allowed := c.host.cfg.WriteTimeout; time.Since(c.deadlineSet) > allowed/8 { // reads only one of the clocks
		c.deadlineSet = time.Now()
		_ = c.socket.SetWriteDeadline(c.deadlineSet.Add(allowed))
	}
}

// sendParts sends the parts of a reply, or gathers them in buffers.
func (c *conn) sendParts(o *queuedReply) error {
	pins := o.files
	for _, p := range o.parts {
		if p.Len <= 0 {
			c.buffers = append(c.buffers, p.Bytes)
			continue
		}
		c.readsFrom.Store(pins[0].dir)
		err := c.sendFilePart(pins[0], p)
		c.readsFrom.Store(nil)
		if err != nil {
			return c.rangeFailed(p, err)
		}
		pins = pins[1:]
	}
	return nil
}

// sendFilePart sends a range of a file, or gathers it in buffers.
func (c *conn) sendFilePart(f *openFile, p env.Part) error {
	if p.Len <= maxCopiedRange {
		return c.copyRangeToBuffer(f, p)
	}
	c.cork(true)
	if err := c.flush(); err != nil {
		return err
	}
	return c.sendRange(f, p)
}

// rangeFailed returns the error of sending a range, and notes the file if it is the cause.
func (c *conn) rangeFailed(p env.Part, err error) error {
	if errors.Is(err, errFileTooShort) {
		c.unreadable = p.File
	}
	if errors.Is(err, syscall.EIO) {
		c.unreadable, c.deviceErr = p.File, err
	}
	return err
}

// flush sends the gathered buffers.
func (c *conn) flush() (err error) {
	if len(c.buffers) == 0 {
		return nil
	}
	if s := c.tls.Load(); s != nil {
		err = s.writeAll(c.buffers...)
	} else {
		c.unsent = c.buffers
		_, err = c.unsent.WriteTo(c.socket)
	}
	clear(c.buffers)
	c.buffers = c.buffers[:0]
	for i, buf := range c.rangeBuffers {
		c.host.buffers.put(buf)
		c.rangeBuffers[i] = nil
	}
	c.rangeBuffers, c.rangeBytes = c.rangeBuffers[:0], 0
	return err
}

// reportSent sends the event Sent to the machine.
func (c *conn) reportSent(replies []queuedReply) {
	c.recordActivity()
	size, memory := 0, 0
	for i := range replies {
		replies[i].unpin()
		size += replies[i].size
		memory += replies[i].memory
	}
	c.addMemory(-memory, 0)
	if sent := (env.Sent{Conn: c.id, Size: size, Memory: memory}); c.lastSent != sent {
		c.lastSent = sent
	}
	c.mailbox.put(c.lastSent)
	c.setWriteDeadline()
}

// fail closes the connection after an error. A reply may be incomplete.
func (c *conn) fail(batch []queuedReply, err error) {
	for i := range batch {
		batch[i].unpin()
	}
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		c.dropUnsent()
		c.log(env.Warn, fmt.Sprintf("closed: the peer did not read the response within %v", c.host.cfg.WriteTimeout))
	case !isDisconnect(err):
		c.log(env.Error, fmt.Sprintf("closed: %v", err))
	}
	c.abort()
	c.closeHalf()
}

// dropUnsent lets the system drop unsent data when the socket is closed.
func (c *conn) dropUnsent() {
	if tcp, ok := c.socket.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0)
	}
}

// isDisconnect reports whether an error is the normal end of a connection.
func isDisconnect(err error) bool {
	return errors.Is(err, net.ErrClosed) || errors.Is(err, io.ErrClosedPipe) ||
		errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
}
