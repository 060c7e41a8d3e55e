package record

import (
	"io"
	"iter"
)

// Record is one record. Offset is absolute, Timestamp is in ms.
type Record struct {
	Offset    int64
	Timestamp int64
	Key       []byte // nil: null
	Value     []byte // nil: null
	Headers   []Header
}

// Header is a header that an application added to a record (KIP-82).
type Header struct {
	Key   string
	Value []byte // nil: null
}

// atEOF returns the data if err is io.EOF, and otherwise the error.
func atEOF(out []byte, err error) ([]byte, error) {
	if err == io.EOF {
		return out, nil
	}
	return nil, err
}

// Records decodes the records of a batch that passed Check. Keys and values refer to the batch or,
// if it is compressed, to memory allocated for this call (at most limit bytes; 0: no limit). c may
// be nil. It ends at the first error.
func Records(b Batch, c *Compressor, limit int) iter.Seq2[Record, error] {
	return func(yield func(Record, error) bool) {
		if b.Count() == 0 && len(b) == HeaderSize {
			return
		}
		if c == nil {
			c = NewCompressor()
		}
		plain, err := c.Decompress(b, limit)
		if err != nil {
			yield(Record{}, err)
			return
		}
		yieldRecords(b, plain, yield)
	}
}

// yieldRecords calls yield with each record in the decompressed bytes of a batch, until one is
// invalid or yield returns false.
func yieldRecords(b Batch, plain []byte, yield func(Record, error) bool) {
	cur := cursor{buf: plain}
	for range b.Count() {
		rec, err := cur.record(b)
		if !yield(rec, err) || err != nil {
			return
		}
	}
	if err := cur.end(); err != nil {
		yield(Record{}, err)
	}
}

// record decodes the next record. buf must contain the whole stream.
func (c *cursor) record(b Batch) (rec Record, err error) {
	begin := c.pos
	if _, err = c.walkRecord(); err != nil {
		return Record{}, err
	}
	// walkRecord has checked the structure, so no errors are possible below.
	f := cursor{buf: c.buf[:c.pos], pos: begin}
	f.varint()
	f.byte()
	timeDelta, _ := f.varlong()
	offsetDelta, _ := f.varint()
	rec.Offset = b.BaseOffset() + int64(offsetDelta)
	rec.Timestamp = b.BaseTimestamp() + timeDelta
	if b.TimestampType() == LogAppendTime {
		rec.Timestamp = b.MaxTimestamp()
	}
	rec.Key, rec.Value = f.field(), f.field()
	rec.Headers = f.headers()
	return rec, nil
}

// field reads a length and returns that many bytes without copying them.
func (c *cursor) field() []byte {
	n, _ := c.varint()
	if n < 0 {
		return nil
	}
	v := c.buf[c.pos : c.pos+int(n) : c.pos+int(n)]
	c.pos += int(n)
	return v
}

// headers decodes the headers of a record.
func (c *cursor) headers() []Header {
	n, _ := c.varint()
	if n == 0 {
		return nil
	}
	headers := make([]Header, n)
	for i := range headers {
		headers[i] = Header{Key: string(c.field()), Value: c.field()}
	}
	return headers
}

// EachTimestamp calls visit with the timestamp and offset of each record in a batch of a log, until it returns
// false. Unlike Records, it needs little memory whatever the batch decompresses to.
func (c *Compressor) EachTimestamp(b Batch, visit func(TimestampOffset) bool) error {
	if b.Count() == 0 {
		return nil
	}
	defer c.release()
	cur, err := c.cursor(b.Codec(), b[HeaderSize:], 0)
	if err != nil {
		return err
	}
	cur.isValidated = true
	for range b.Count() {
		layout, err := cur.walkRecord()
		if err != nil {
			return err
		}
		r := TimestampOffset{b.BaseTimestamp() + layout.timeDelta, b.BaseOffset() + int64(layout.offsetDelta)}
		if b.TimestampType() == LogAppendTime {
			r.Timestamp = b.MaxTimestamp()
		}
		if !visit(r) {
			return nil
		}
	}
	return cur.end()
}
