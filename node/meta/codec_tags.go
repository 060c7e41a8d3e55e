package meta

// taggedField is a tagged field of a record. It exists from a version on, and is written
// only if its value is not the default.
type taggedField struct {
	id             uint64
	minVersion     int16
	isSet          bool   // not the default
	encodeOrDecode func() // the value
}

// taggedFields encodes or decodes the tagged fields at the end of a structure:
//
//	uvarint  number of fields
//	         each: uvarint id, ascending; uvarint size; the value
func (c *codec) taggedFields(known ...taggedField) {
	if c.reading {
		c.readTags(known)
		return
	}
	n := uint64(0)
	for _, t := range known {
		if t.isSet {
			n++
		}
	}
	c.putUvarint(n)
	for _, t := range known {
		if t.isSet {
			c.writeTag(t)
		}
	}
}

func (c *codec) writeTag(t taggedField) {
	c.putUvarint(t.id)
	before := c.out
	c.out = nil
	t.encodeOrDecode()
	content := c.out
	c.out = before
	c.putUvarint(uint64(len(content)))
	c.out = append(c.out, content...)
}

func (c *codec) readTags(known []taggedField) {
	next := uint64(0)
	for n := c.uvarint(); n > 0 && c.err == nil; n-- {
		id := c.uvarint()
		content := c.take(c.uvarint())
		if id < next {
			c.fail("tagged fields out of order")
		}
		next = id + 1
		c.readTag(id, content, known)
	}
}

// readTag decodes the value of a known tagged field; others are skipped.
func (c *codec) readTag(id uint64, content []byte, known []taggedField) {
	for _, t := range known {
		if t.id != id || c.version < t.minVersion || c.err != nil {
			continue
		}
		rest := c.in.Src
		c.in.Src = content
		t.encodeOrDecode()
		if len(c.in.Src) > 0 {
			c.fail("tagged field %d is too long", id)
		}
		c.in.Src = rest
	}
}
