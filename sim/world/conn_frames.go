package world

import "encoding/binary"

// frameSplitter cuts the bytes that a client receives into frames. wire.Splitter cannot be used
// here: it enforces limits for requests, and a response may be shorter than any request.
type frameSplitter struct{ buffer []byte }

// feed adds the next bytes of the connection, and calls handle for every complete frame, without
// its length prefix.
func (c *frameSplitter) feed(piece []byte, handle func(frame []byte)) {
	c.buffer = append(c.buffer, piece...)
	for len(c.buffer) >= 4 {
		end := 4 + int(binary.BigEndian.Uint32(c.buffer))
		if len(c.buffer) < end {
			return
		}
		frame := c.buffer[4:end:end]
		c.buffer = c.buffer[end:]
		handle(frame)
	}
}
