package record

// recordLayout is what validation needs of a record.
type recordLayout struct {
	timeDelta   int64
	offsetDelta int32
	keyLength   int32 // negative: null
	valueLength int32 // negative: null
	keyEnd      int   // position after the key, if the cursor has the whole stream
}

// walkRecord skips one record and checks its structure, without copying it.
func (c *cursor) walkRecord() (s recordLayout, err error) {
	length, err := c.varint()
	if err != nil {
		return s, err
	}
	end := c.offset() + int64(length)
	if _, err = c.byte(); err != nil { // record attributes: none are defined
		return s, err
	}
	if s.timeDelta, err = c.varlong(); err != nil {
		return s, err
	}
	if s.offsetDelta, err = c.varint(); err != nil {
		return s, err
	}
	if s.keyLength, err = c.skipField(); err != nil {
		return s, err
	}
	s.keyEnd = c.pos
	if s.valueLength, err = c.skipField(); err != nil {
		return s, err
	}
	return s, c.skipHeaders(end)
}

// skipField skips a length and that many bytes, and returns the length.
func (c *cursor) skipField() (length int32, err error) {
	if length, err = c.varint(); err != nil {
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
	for range n {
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
