package host

import (
	"errors"
	"io"

	"golang.org/x/sys/unix"

	"odradek/node/env"
)

const (
	maxSendfile = 1 << 30   // bytes requested from one call of sendfile
	copyChunk   = 128 << 10 // bytes copied at a time where sendfile is not supported

	// maxCopiedRange is the size up to which a range of a file is copied, so that it is sent with
	// the surrounding bytes in one system call. Usually this is one segment, and the client wakes
	// up only once.
	maxCopiedRange = 32 << 10
)

// errFileTooShort closes a connection if a file is shorter than the range to send: the size of the
// reply was already sent.
var errFileTooShort = errors.New("a file is shorter than the range to send")

// cork tells the system to send only full segments, so that the few bytes before a range do not
// wake up the client separately.
func (c *conn) cork(on bool) {
	if c.rawConn == nil || c.corked == on {
		return
	}
	c.corked = on
	_ = c.rawConn.Control(func(socket uintptr) { cork(int(socket), on) }) // a closed socket fails at the next call
}

// sendRange sends a range of a file. It does not use the file's own offset, because other calls
// read the file at the same time.
func (c *conn) sendRange(f *openFile, p env.Part) error {
	if c.rawConn == nil || c.tls.Load() != nil { // sendfile would not encrypt
		return c.copyRange(f, p)
	}
	rest := p
	err := f.WithDescriptor(func(fd int) (err error) {
		rest, err = c.sendfile(fd, p)
		return err
	})
	if errors.Is(err, unix.EINVAL) || errors.Is(err, unix.ENOSYS) || errors.Is(err, unix.ENOTSUP) ||
		errors.Is(err, errNoDescriptor) {
		return c.copyRange(f, rest) // not supported by the file system
	}
	return err
}

// copyRangeToBuffer reads a short range into memory, to be sent with the surrounding bytes.
func (c *conn) copyRangeToBuffer(f *openFile, p env.Part) error {
	c.rangeBytes += p.Len
	if c.rangeBytes > flushBytes {
		if err := c.flush(); err != nil {
			return err
		}
		c.rangeBytes = p.Len
	}
	buf := c.host.buffers.get(p.Len)[:p.Len]
	n, err := f.ReadAt(buf, p.Off)
	if n < p.Len {
		if err == nil || err == io.EOF {
			err = errFileTooShort
		}
		return err
	}
	c.buffers, c.rangeBuffers = append(c.buffers, buf), append(c.rangeBuffers, buf)
	return nil
}

// sendfile sends a range with the system call of this name. It waits in the network poller while
// the socket is full. After an error it returns the unsent rest.
func (c *conn) sendfile(file int, p env.Part) (rest env.Part, err error) {
	var fault error
	err = c.rawConn.Write(func(socket uintptr) (done bool) {
		for p.Len > 0 {
			at := p.Off // Linux changes the offset, darwin does not
			n, err := unix.Sendfile(int(socket), file, &at, min(p.Len, maxSendfile))
			if n > 0 {
				p.Off, p.Len = p.Off+int64(n), p.Len-n
			}
			switch {
			case err == unix.EAGAIN:
				return false
			case err == unix.EINTR:
				continue
			case err == nil && n == 0:
				err = errFileTooShort
			}
			fault = err
			if fault != nil {
				return true
			}
		}
		return true
	})
	if fault != nil {
		return p, fault
	}
	return p, err
}

// copyRange sends a range by copying it.
func (c *conn) copyRange(f *openFile, p env.Part) error {
	buffer := c.host.buffers.get(copyChunk)[:copyChunk]
	defer c.host.buffers.put(buffer)
	for p.Len > 0 {
		n, err := f.ReadAt(buffer[:min(p.Len, len(buffer))], p.Off)
		if n == 0 && (err == nil || err == io.EOF) {
			return errFileTooShort
		}
		if n == 0 {
			return err
		}
		if _, err := c.stream.Write(buffer[:n]); err != nil {
			return err
		}
		p.Off, p.Len = p.Off+int64(n), p.Len-n
	}
	return nil
}
