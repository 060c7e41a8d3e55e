package record

import (
	"fmt"
	"io"
)

// cursor reads the records of a batch. Uncompressed records are one buffer; compressed ones are
// decompressed chunk by chunk, so that memory is bounded whatever they expand to.
//
//	stream   |----- consumed -----|======= buf =======|--- reader ---|
//	                                   ^ pos
type cursor struct {
	buf       []byte
	pos       int
	consumed  int64        // bytes of the stream before buf
	limit     int64        // largest length of the stream; 0: no limit
	maxRecord int          // largest length of a record; 0: no limit
	reader    *plainReader // nil: buf is the whole stream
	err       error        // the reader's error, returned after buf
}

// offset returns how many bytes of the stream have been read.
func (c *cursor) offset() int64 { return c.consumed + int64(c.pos) }

// fill replaces buf, which was read completely, by the next chunk.
func (c *cursor) fill() error {
	if c.reader == nil {
		return io.EOF
	}
	if c.err != nil {
		return c.err
	}
	c.consumed += int64(len(c.buf))
	c.buf, c.pos = c.buf[:cap(c.buf)], 0
	n, err := c.reader.Read(c.buf)
	c.buf, c.err = c.buf[:n], err
	if c.limit > 0 && c.consumed+int64(n) > c.limit {
		c.buf, c.err = nil, fmt.Errorf("more than %d bytes: %w", c.limit, ErrTooLarge)
	}
	if len(c.buf) == 0 {
		return c.err
	}
	return nil
}

// maxEmptyReads is how often a reader may return no bytes and no error in a row.
const maxEmptyReads = 100

// readSome reads at least one byte, or returns an error.
func readSome(rd io.Reader, buf []byte) (int, error) {
	for range maxEmptyReads {
		if n, err := rd.Read(buf); n > 0 || err != nil {
			return n, compressionError(err)
		}
	}
	return 0, fmt.Errorf("%w: %w", io.ErrNoProgress, ErrCompression)
}

// byte returns the next byte.
func (c *cursor) byte() (byte, error) {
	if c.pos == len(c.buf) {
		if err := c.fill(); err != nil {
			return 0, recordsEOF(err)
		}
	}
	v := c.buf[c.pos]
	c.pos++
	return v, nil
}

// skip skips n bytes. A negative n is the length of a null field, without bytes.
func (c *cursor) skip(n int64) error {
	for n > 0 {
		have := int64(len(c.buf) - c.pos)
		if n <= have {
			c.pos += int(n)
			return nil
		}
		c.pos, n = len(c.buf), n-have
		if err := c.fill(); err != nil {
			return recordsEOF(err)
		}
	}
	return nil
}

// end returns an error unless the stream ends here.
func (c *cursor) end() error {
	if c.pos < len(c.buf) {
		return errLeftover
	}
	switch err := c.fill(); err {
	case io.EOF:
		return nil
	case nil:
		return errLeftover
	default:
		return err
	}
}

// Errors of the records' structure. They are created once, so that validating uncompressed records
// never allocates.
var (
	errShort      = fmt.Errorf("they end early: %w", ErrRecords)
	errLeftover   = fmt.Errorf("bytes are left over: %w", ErrRecords)
	errVarint     = fmt.Errorf("a varint is too long: %w", ErrRecords)
	errLength     = fmt.Errorf("a record has another length than it declares: %w", ErrRecords)
	errHeaders    = fmt.Errorf("impossible record headers: %w", ErrRecords)
	errRecordSize = fmt.Errorf("a record exceeds max.decompressed.message.bytes: %w", ErrRecords)
	errDelta      = fmt.Errorf("offset deltas do not count up from 0: %w", ErrRecords)
)

// recordsEOF turns the end of the stream inside the records into an error.
func recordsEOF(err error) error {
	if err == io.EOF {
		return errShort
	}
	return err
}

// varint reads a zigzag-encoded number of at most 5 bytes.
func (c *cursor) varint() (int32, error) {
	if c.pos < len(c.buf) && c.buf[c.pos] < 0x80 {
		v := uint32(c.buf[c.pos])
		c.pos++
		return int32(v>>1) ^ -int32(v&1), nil
	}
	v, err := c.uvarint(5)
	return int32(uint32(v)>>1) ^ -int32(v&1), err
}

// varlong reads a zigzag-encoded number of at most 10 bytes.
func (c *cursor) varlong() (int64, error) {
	v, err := c.uvarint(10)
	return int64(v>>1) ^ -int64(v&1), err
}

// uvarint decodes an unsigned varint of at most maxBytes bytes.
func (c *cursor) uvarint(maxBytes int) (v uint64, err error) {
	for i := range maxBytes {
		b, err := c.byte()
		if err != nil {
			return 0, err
		}
		v |= uint64(b&0x7f) << (7 * i)
		if b < 0x80 {
			return v, nil
		}
	}
	return 0, errVarint
}
