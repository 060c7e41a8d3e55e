package record

import (
	"cmp"
	"crypto/sha256"
	"errors"
)

// field is a part of a record.
type field int8

// The fields, in the order in which they are stored.
const (
	keyField field = iota
	valueField
	headersField
	noField
)

const (
	maxPlainKeyID = 1 << 10 // bytes of a key that KeyID returns as they are
	headerMemory  = 40      // size of a Header
)

var errFieldOrder = errors.New("record reader: the field was already read or skipped")

// Key returns the key, or nil if it is null. The bytes are part of the batch or, if that is compressed, new memory.
func (r *Reader) Key() ([]byte, error) { return r.loadField(keyField) }

// Value returns the value, as Key returns the key.
func (r *Reader) Value() ([]byte, error) { return r.loadField(valueField) }

// ValueLength returns the size of the value in bytes, or a negative number if it is null. The value can still be read.
func (r *Reader) ValueLength() (int, error) {
	r.seek(valueField)
	return r.length, r.err
}

// KeyID reads the key, and returns bytes that are equal only for equal keys, or nil if it is null. They are the key
// itself, but with a digest in the place of all after its first KiB. So they need nothing of Budget.Memory. They are
// valid until the next record.
func (r *Reader) KeyID() ([]byte, error) {
	if !r.seek(keyField) {
		return nil, r.err
	}
	r.field, r.hasLength = valueField, false
	plain := min(r.length, maxPlainKeyID)
	if plain < 0 {
		return nil, nil
	}
	if r.keyID == nil {
		r.keyID = make([]byte, 0, plain)
	}
	r.keyID = r.appendBytes(r.keyID[:0], plain)
	if r.length > plain {
		digest := sha256.New()
		r.stream(r.length-plain, func(piece []byte) error {
			_, err := digest.Write(piece)
			return err
		})
		r.keyID = digest.Sum(r.keyID)
	}
	return r.keyID, r.err
}

// Headers returns the headers. Each takes 40 bytes of Budget.Memory, beside its key and value.
func (r *Reader) Headers() ([]Header, error) {
	if !r.seek(headersField) {
		return nil, r.err
	}
	r.field = noField
	if r.length < 0 {
		r.err = errHeaders
		return nil, r.err
	}
	if !r.reserve(headerMemory * int64(r.length)) {
		return nil, ErrOverBudget
	}
	var headers []Header
	if r.length > 0 {
		headers = make([]Header, r.length)
	}
	for i := range headers {
		var err error
		headers[i], err = r.header()
		if err != nil {
			return nil, err
		}
	}
	if r.Remaining() != 0 {
		r.err = errLength
	}
	return headers, r.err
}

// Record returns the whole record. No field may have been read.
func (r *Reader) Record() (Record, error) {
	x, err := r.keyAndValue()
	if err == nil {
		x.Headers, err = r.Headers()
	}
	return x, err
}

// keyAndValue returns the record without its headers.
func (r *Reader) keyAndValue() (x Record, err error) {
	x.Offset, x.Timestamp = r.Offset, r.Timestamp
	x.Key, err = r.Key()
	if err == nil {
		x.Value, err = r.Value()
	}
	return x, err
}

// header reads the next header.
func (r *Reader) header() (Header, error) {
	r.spend(headerWork)
	key, err := r.load(int(r.varint()))
	switch {
	case err != nil:
		return Header{}, err
	case key == nil:
		r.err = errHeaders
		return Header{}, r.err
	case !r.reserve(int64(len(key))):
		return Header{}, ErrOverBudget
	}
	value, err := r.load(int(r.varint()))
	return Header{string(key), value}, err
}

// seek skips the fields before f, and reads its length. That of the headers is their number.
func (r *Reader) seek(f field) bool {
	if r.field > f {
		r.err = cmp.Or(r.err, errFieldOrder)
	}
	for r.err == nil {
		if !r.hasLength {
			r.length, r.hasLength = int(r.varint()), true
		}
		if !r.fits(max(r.length, 0)) || r.field == f {
			break
		}
		r.skip(r.length)
		r.field, r.hasLength = r.field+1, false
	}
	return r.err == nil
}

// loadField returns the key or the value.
func (r *Reader) loadField(f field) ([]byte, error) {
	if !r.seek(f) {
		return nil, r.err
	}
	data, err := r.load(r.length)
	if err == nil {
		r.field, r.hasLength = f+1, false
	}
	return data, err
}

// load returns the next n bytes, or nil if n is negative. With ErrOverBudget it reads nothing.
func (r *Reader) load(n int) ([]byte, error) {
	if !r.fits(max(n, 0)) || n < 0 {
		return nil, r.err
	}
	if r.cur.reader == nil {
		begin := r.cur.pos
		if !r.skip(n) {
			return nil, r.err
		}
		return r.cur.buf[begin:r.cur.pos:r.cur.pos], nil
	}
	if !r.reserve(int64(n)) {
		return nil, ErrOverBudget
	}
	data := r.appendBytes(make([]byte, 0, n), n)
	return data, r.err
}

// appendBytes appends the next n bytes to dst.
func (r *Reader) appendBytes(dst []byte, n int) []byte {
	r.stream(n, func(piece []byte) error {
		dst = append(dst, piece...)
		return nil
	})
	return dst
}

// reserve takes bytes from the budget, and reports false if it has fewer.
func (r *Reader) reserve(bytes int64) bool {
	if bytes > int64(r.budget.Memory) {
		return false
	}
	r.budget.Memory -= int(bytes)
	return true
}
