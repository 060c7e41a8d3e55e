package meta

import (
	"bytes"
	"errors"
	"fmt"

	"odradek/node/assert"
)

// frameVersion is the only version of the frame so far.
const frameVersion = 1

// ErrRecord is wrapped by every error of Decode.
var ErrRecord = errors.New("not a metadata record")

// Encode appends the value of a log record (Kafka's MetadataRecordSerde):
//
//	uvarint  frame version: 1
//	uvarint  type of the record
//	uvarint  version of its fields: the newest
//	         the fields and the tagged fields
func Encode(dst []byte, r Record) []byte { return EncodeVersion(dst, r, r.recordType().version) }

// EncodeVersion is Encode for an older version of the record's type.
func EncodeVersion(dst []byte, r Record, version int16) []byte {
	c := &codec{out: dst, version: version}
	c.putUvarint(frameVersion)
	c.putUvarint(uint64(r.recordType().key))
	c.putUvarint(uint64(version))
	r.fields(c)
	return c.out
}

// EncodeAll returns the values of records, or an error if one would not be read back as the same record. Such a record
// in the log would stop every node.
func EncodeAll(records []Record) ([][]byte, error) {
	values := make([][]byte, len(records))
	var again []byte
	for i, r := range records {
		values[i] = Encode(nil, r)
		decoded, err := Decode(values[i])
		if err != nil {
			return nil, err
		}
		again = Encode(again[:0], decoded)
		if !bytes.Equal(again, values[i]) {
			return nil, fmt.Errorf("%w: %T changes when it is read", ErrRecord, r)
		}
		if assert.Expensive { // the bytes cannot show a field that is neither written nor read
			assert.ReadBack("metadata", r, decoded)
		}
	}
	return values, nil
}

// Decode parses a value written by Encode or by Kafka, in any version that Kafka 4.4.0
// knows. The record keeps no reference to b. Unknown tagged fields are skipped. All other
// errors wrap ErrRecord.
func Decode(b []byte) (Record, error) {
	c := newDecoder(b)
	if frame := c.uvarint(); c.err == nil && frame != frameVersion {
		c.fail("unsupported frame version %d", frame)
	}
	key, version := c.uvarint(), c.uvarint()
	if c.err != nil {
		return nil, c.err
	}
	if key > 1<<15-1 || newRecord(int16(key)) == nil {
		return nil, fmt.Errorf("%w: unknown record type %d", ErrRecord, key)
	}
	r := newRecord(int16(key))
	if version > uint64(r.recordType().version) {
		return nil, fmt.Errorf("%w: %T has the unsupported version %d", ErrRecord, r, version)
	}
	c.version = int16(version)
	r.fields(c)
	if c.err == nil && len(c.in.Src) > 0 {
		c.fail("%d bytes after the last field", len(c.in.Src))
	}
	if c.err != nil {
		return nil, fmt.Errorf("%T: %w", r, c.err)
	}
	return r, nil
}
