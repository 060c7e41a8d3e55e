package record

// recordLayout is what validation needs of a record.
type recordLayout struct {
	timeDelta   int64
	offsetDelta int32
	keyLength   int32 // negative: null
	valueLength int32 // the same
}

// walkRecord skips one record and checks its structure, without copying it.
func (c *cursor) walkRecord() (s recordLayout, err error) {
	// Most records are in the buffer as a whole, and have only short numbers before their headers.
	buf := c.buf
	length, begin := shortVarint(buf, c.pos)
	timeDelta, at := shortVarint(buf, begin+1) // after the attributes
	offsetDelta, at := shortVarint(buf, at)
	keyLength, at := shortVarint(buf, at)
	valueLength, at := shortVarint(buf, at+max(keyLength, 0))
	at += max(valueLength, 0)
	if at >= len(buf) || c.exceedsMaxRecord(length) {
		return c.walkAnyRecord()
	}
	if buf[at] == 0 && at+1 == begin+length { // no headers
		c.pos = at + 1
	} else {
		c.pos = at
		err = c.skipHeaders(c.consumed + int64(begin+length))
	}
	return recordLayout{int64(timeDelta), int32(offsetDelta), int32(keyLength), int32(valueLength)}, err
}

// exceedsMaxRecord reports whether a record that declares this length is too large.
func (c *cursor) exceedsMaxRecord(length int) bool { return c.maxRecord > 0 && length > c.maxRecord }

// shortVarint returns a zigzag-encoded number of one or two bytes, and the position after it. That is
// len(buf) if the number is longer, or if fewer than two bytes are left.
func shortVarint(buf []byte, at int) (n, next int) {
	if at+1 >= len(buf) {
		return 0, len(buf)
	}
	n = int(buf[at])
	if n >= 0x80 {
		at++
		n += int(buf[at])<<7 - 0x80
		if n >= 1<<14 {
			return 0, len(buf)
		}
	}
	return n>>1 ^ -(n & 1), at + 1
}

// walkAnyRecord is walkRecord for numbers of all lengths, and across the ends of chunks.
func (c *cursor) walkAnyRecord() (s recordLayout, err error) {
	length, err := c.varint()
	if err != nil {
		return s, err
	}
	if c.exceedsMaxRecord(int(length)) {
		return s, errRecordSize
	}
	end := c.offset() + int64(length)
	if _, err = c.byte(); err != nil { // record attributes: none are defined
		return s, err
	}
	s.timeDelta, err = c.varlong()
	if err != nil {
		return s, err
	}
	s.offsetDelta, err = c.varint()
	if err != nil {
		return s, err
	}
	s.keyLength, err = c.skipField()
	if err != nil {
		return s, err
	}
	s.valueLength, err = c.skipField()
	if err != nil {
		return s, err
	}
	return s, c.skipHeaders(end)
}

// skipField skips a length and that many bytes, and returns the length.
func (c *cursor) skipField() (length int32, err error) {
	length, err = c.varint()
	if err != nil {
		return 0, err
	}
	return length, c.skip(int64(length))
}

// skipHeaders skips the headers, and checks that the record ends after them.
func (c *cursor) skipHeaders(end int64) error {
	n, err := c.varint()
	if err != nil {
		return err
	}
	if n < 0 || int64(n) > end-c.offset() {
		return errHeaders
	}
	for n = c.skipShortHeaders(n); n > 0; n = c.skipShortHeaders(n - 1) {
		key, err := c.skipField()
		if err != nil {
			return err
		}
		if key < 0 {
			return errHeaders
		}
		if _, err = c.skipField(); err != nil {
			return err
		}
	}
	if c.offset() != end {
		return errLength
	}
	return nil
}

// skipShortHeaders skips at most n headers, while they are in the buffer and have short lengths. It returns how many
// are left.
func (c *cursor) skipShortHeaders(n int32) int32 {
	buf, pos := c.buf, c.pos
	for ; n > 0; n-- {
		keyLength, at := shortVarint(buf, pos)
		valueLength, at := shortVarint(buf, at+max(keyLength, 0))
		at += max(valueLength, 0)
		if keyLength < 0 || at >= len(buf) {
			break
		}
		pos = at
	}
	c.pos = pos
	return n
}
