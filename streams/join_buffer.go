package streams

import (
	"cmp"
	"encoding/binary"
	"slices"

	"odradek/streams/internal/core"
)

// chunkBytes is the size at which a list is continued in a new chunk.
const chunkBytes = 4 << 10

// entryOverhead is the most that an entry adds to the key and the value of a record, in bytes.
const entryOverhead = 64

// joinBuffer has the recent records of one side of a join. Time is divided into buckets that are
// as long as the join's window, so two lookups find all partners, without a scan.
//
//	space, start of the bucket, 0, key -> number of full chunks, list of the newest records
//	space, start of the bucket, n, key -> list: full chunk n
type joinBuffer struct {
	spec             *core.StoreSpec
	space            byte
	newest           clock
	width, retention int64 // in milliseconds
}

func newJoinBuffer(spec *core.StoreSpec, space byte, width, grace int64) joinBuffer {
	return joinBuffer{spec, space, newClock(space), width, width + grace}
}

func (b *joinBuffer) bucket(time int64) int64 { return time - time%b.width }

// oldest returns the earliest time that is retained at a watermark.
func (b *joinBuffer) oldest(watermark int64) int64 { return max(0, watermark-b.retention) }

// chunkKey returns a key in the task's buffer, without keeping it.
func (b *joinBuffer) chunkKey(t *core.Task, bucket int64, chunk uint64, key []byte) []byte {
	return append(binary.AppendUvarint(core.AppendTimedKey(t.Buffer(), b.space, bucket, nil), chunk), key...)
}

func splitHead(head []byte) (fullChunks uint64, list []byte) {
	fullChunks, n := binary.Uvarint(head)
	return fullChunks, head[max(n, 0):]
}

// add stores a record unless it has expired, and lets older ones expire.
func (b *joinBuffer) add(t *core.Task, key []byte, i item, watermark int64) {
	state, oldest := t.State(b.spec), b.oldest(watermark)
	if i.time < oldest || !t.Fits(b.spec, len(key)+len(i.data)+entryOverhead) {
		return
	}
	b.newest.advance(state, i.time)
	state.DropBuckets(b.space, b.bucket(oldest))
	headKey := t.Keep(b.chunkKey(t, b.bucket(i.time), 0, key))
	switch head := state.GetInBucket(headKey); {
	case head == nil:
		state.InsertInBucket(headKey, i.appendTo(append(t.Buffer(), 0)))
	case len(head)+len(i.data) < chunkBytes:
		state.Put(headKey, i.appendTo(head))
	default:
		full, list := splitHead(head)
		state.InsertInBucket(b.chunkKey(t, b.bucket(i.time), full+1, key), list)
		state.Put(headKey, i.appendTo(binary.AppendUvarint(t.Buffer(), full+1)))
	}
}

// find returns the records of a key in [from, to], ordered by time and arrival. It uses the memory
// of an empty slice.
func (b *joinBuffer) find(t *core.Task, found []item, key []byte, from, to, watermark int64) []item {
	state := t.State(b.spec)
	from, to = max(from, b.oldest(watermark)), min(to, b.newest.read(state))
	for bucket := b.bucket(from); bucket <= to; bucket += b.width {
		full, list := splitHead(state.GetInBucket(b.chunkKey(t, bucket, 0, key)))
		for chunk := range full {
			found = storedItems(t, b.spec, found, state.Get(b.chunkKey(t, bucket, chunk+1, key)))
		}
		found = storedItems(t, b.spec, found, list)
	}
	found = slices.DeleteFunc(found, func(i item) bool { return i.time < from || i.time > to })
	slices.SortStableFunc(found, func(x, y item) int { return cmp.Compare(x.time, y.time) })
	return found
}
