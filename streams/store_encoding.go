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
func (c clock) read(s *core.State) int64 {
	if data := s.Get(c); data != nil {
		return readTime(data)
	}
	return 0
}

// advance sets the clock if the time is later, and returns the clock's time.
func (c clock) advance(s *core.State, time int64) int64 {
	if now := c.read(s); now >= time {
		return now
	}
	s.Put(c, appendTime(make([]byte, 0, timeLength), time))
	return time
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
