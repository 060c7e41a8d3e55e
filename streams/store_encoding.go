package streams

import (
	"encoding/binary"

	"odradek/streams/internal/core"
)

// clock is the key of a time that never goes back. It is kept in the operator's store, so closed
// windows stay closed after a restart. It sorts last, so it is written to the changelog last.
type clock []byte

func newClock(id byte) clock { return clock{0xff, id} }

// read returns the time, which starts at 0.
func (c clock) read(s *core.State) int64 { return parseClock(s.Get(c)) }

func parseClock(data []byte) int64 {
	if len(data) < timeLength {
		return 0
	}
	return readTime(data)
}

// advance sets the clock if the time is later, and returns the clock's time.
func (c clock) advance(s *core.State, time int64) int64 {
	if now := c.read(s); now >= time {
		return now
	}
	s.Put(c, appendTime(make([]byte, 0, timeLength), time))
	return time
}

// increment uses the clock as a counter, and returns its new value.
func (c clock) increment(s *core.State) int64 { return c.advance(s, c.read(s)+1) }

// appendField appends the length of data plus 1, or 0 for nil, and the data.
func appendField(dst, data []byte) []byte {
	if data == nil {
		return append(dst, 0)
	}
	return append(binary.AppendUvarint(dst, uint64(len(data))+1), data...)
}

func appendFields(dst []byte, fields ...[]byte) []byte {
	for _, data := range fields {
		dst = appendField(dst, data)
	}
	return dst
}

// fieldReader decodes what appendField wrote. After an error it returns nil.
type fieldReader struct {
	rest []byte
	err  error
}

func (r *fieldReader) next() []byte {
	size, n := binary.Uvarint(r.rest)
	if n <= 0 || size > uint64(len(r.rest)-n)+1 {
		r.rest, r.err = nil, errTruncated
		return nil
	}
	r.rest = r.rest[n:]
	if size == 0 {
		return nil
	}
	data := r.rest[: size-1 : size-1]
	r.rest = r.rest[size-1:]
	return data
}

func timedKey(t *core.Task, space byte, time int64, rest []byte) []byte {
	return t.Keep(core.AppendTimedKey(t.Buffer(), space, time, rest))
}

// item is an element of a list in a store. It is encoded as the time, a length, and the data.
type item struct {
	time int64
	data []byte
}

func (i item) appendTo(list []byte) []byte {
	return append(binary.AppendUvarint(appendTime(list, i.time), uint64(len(i.data))), i.data...)
}

// appendItems appends the elements of a list to dst. They refer to the list.
func appendItems(dst []item, list []byte) ([]item, error) {
	for len(list) > 0 {
		size, n := binary.Uvarint(list[min(timeLength, len(list)):])
		if n <= 0 || size > uint64(len(list)-timeLength-n) {
			return dst, errTruncated
		}
		rest := list[timeLength+n:]
		dst, list = append(dst, item{readTime(list), rest[:size]}), rest[size:]
	}
	return dst, nil
}

// storedItems is appendItems for an operator. An error stops the application.
func storedItems(t *core.Task, store *core.StoreSpec, dst []item, list []byte) []item {
	items, err := appendItems(dst, list)
	if err != nil {
		t.Fail(storedError(store, err))
	}
	return items
}
