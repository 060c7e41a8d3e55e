package meta

import "odradek/node/env"

// array encodes or decodes a compact array that is not nullable: length plus one as a
// uvarint, and the elements. minSize is the least size of an element in bytes. An empty
// array is decoded as nil.
func array[T any](c *codec, p *[]T, minSize int, element func(*T, *codec)) {
	nullableArray(c, p, false, minSize, element)
}

// nullableArray encodes or decodes a compact array. If it is nullable, nil is null, and an
// empty array is decoded as empty.
func nullableArray[T any](c *codec, p *[]T, nullable bool, minSize int, element func(*T, *codec)) {
	if c.reading {
		*p = makeArray[T](c, nullable, minSize)
	} else if *p == nil && nullable {
		c.putUvarint(0)
	} else {
		c.putUvarint(uint64(len(*p)) + 1)
	}
	for i := range *p {
		element(&(*p)[i], c)
	}
}

// makeArray reads the length of an array and allocates it. A length that the remaining
// bytes cannot hold is an error.
func makeArray[T any](c *codec, nullable bool, minSize int) []T {
	n := c.uvarint()
	switch {
	case c.err != nil || (n == 0 && nullable):
		return nil
	case n == 0:
		c.fail("required array is null")
		return nil
	case n == 1 && !nullable:
		return nil
	case (n-1)*uint64(minSize) > uint64(len(c.in.Src)):
		c.fail("array of %d elements exceeds the remaining %d bytes", n-1, len(c.in.Src))
		return nil
	}
	return make([]T, n-1)
}

func int32Field(v *int32, c *codec)   { c.int32(v) }
func uuidField(v *env.UUID, c *codec) { c.uuid(v) }

func (c *codec) int32s(p *[]int32)           { array(c, p, 4, int32Field) }
func (c *codec) nullableInt32s(p *[]int32)   { nullableArray(c, p, true, 4, int32Field) }
func (c *codec) uuids(p *[]env.UUID)         { array(c, p, 16, uuidField) }
func (c *codec) nullableUUIDs(p *[]env.UUID) { nullableArray(c, p, true, 16, uuidField) }
