package tier

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sort"

	"odradek/node/meta"
	"odradek/node/storage/epochs"
)

// Pages and indexes are sequences of arrays, big-endian. Each array is a uint32 count and its elements:
//
//	page      int16 version | []meta.RemoteObject
//	segment   record batches | index | producer snapshot, which may be empty
//	index     int16 version | []block | []epochs.Entry | []Aborted | int32 size of the snapshot
const formatVersion int16 = 0

// ErrDamaged means that an object is not what was uploaded.
var ErrDamaged = errors.New("the object is damaged")

// index describes the records of a segment.
type index struct {
	blocks        []block
	epochs        []epochs.Entry
	aborted       []Aborted // all that have records in the segment, by first offset
	snapshotBytes int32
}

// block is a range of whole batches: the unit of reading, checking and caching.
type block struct {
	Base, End    int64 // its offsets. The first batch may begin before Base
	MaxTimestamp int64
	Position     int32 // in the segment
	Size         int32
	Checksum     uint32
}

// Aborted is an aborted transaction. Its marker may be in a later segment, or not uploaded.
type Aborted struct{ ProducerID, FirstOffset, Marker int64 }

// blocksFrom returns the blocks that end after an offset.
func (x *index) blocksFrom(offset int64) []block {
	return x.blocks[sort.Search(len(x.blocks), func(i int) bool { return x.blocks[i].End > offset }):]
}

func (x *index) appendTo(b []byte) []byte {
	return encode(b, uint32(len(x.blocks)), x.blocks, uint32(len(x.epochs)), x.epochs,
		uint32(len(x.aborted)), x.aborted, x.snapshotBytes)
}

// decodeIndex decodes the index of a segment, and checks that its blocks cover the segment.
func decodeIndex(b []byte, segment *meta.RemoteObject) (*index, error) {
	d, x := newDecoder(b), &index{}
	x.blocks, x.epochs, x.aborted = decodeArray[block](d), decodeArray[epochs.Entry](d), decodeArray[Aborted](d)
	d.decode(&x.snapshotBytes)
	offset, position := segment.Base, int64(0)
	for _, b := range x.blocks {
		d.require(b.Base == offset && b.End > b.Base && int64(b.Position) == position && b.Size > 0)
		offset, position = b.End, position+int64(b.Size)
	}
	d.require(offset == segment.End && position == segment.Bytes && x.snapshotBytes >= 0)
	return x, d.err
}

func encodePage(objects []meta.RemoteObject) []byte {
	return encode(nil, uint32(len(objects)), objects)
}

// DecodePage returns the objects that a page lists. There is at least one. They ascend, but may leave gaps.
func DecodePage(b []byte, page *meta.RemoteObject) ([]meta.RemoteObject, error) {
	d := newDecoder(b)
	objects, offset := decodeArray[meta.RemoteObject](d), page.Base
	for _, o := range objects {
		d.require(o.Base >= offset && o.End > o.Base && o.Level >= 0 && o.Level < page.Level)
		d.require(o.Bytes > 0 && o.IndexBytes > 0 && o.Position == 0)
		offset = o.End
	}
	d.require(len(objects) > 0 && offset == page.End)
	return objects, d.err
}

// encode appends the version of the format, and values of a fixed size.
func encode(b []byte, values ...any) []byte {
	for _, v := range append([]any{formatVersion}, values...) {
		var err error
		b, err = binary.Append(b, binary.BigEndian, v)
		if err != nil {
			panic(err) // its type has no fixed size
		}
	}
	return b
}

// decoder reads what encode has written. It keeps the first error.
type decoder struct {
	rest []byte
	err  error
}

func newDecoder(b []byte) *decoder {
	d, version := &decoder{rest: b}, formatVersion
	d.decode(&version)
	if version != formatVersion {
		d.err = fmt.Errorf("its format %d needs a newer release", version)
	}
	return d
}

func (d *decoder) require(isValid bool) {
	if !isValid && d.err == nil {
		d.err = ErrDamaged
	}
}

func (d *decoder) decode(value any) {
	n, err := binary.Decode(d.rest, binary.BigEndian, value)
	d.require(err == nil)
	d.rest = d.rest[n:]
}

func decodeArray[T any](d *decoder) []T {
	var count uint32
	d.decode(&count)
	d.require(int64(count)*int64(binary.Size(new(T))) <= int64(len(d.rest)))
	if d.err != nil || count == 0 {
		return nil
	}
	all := make([]T, count)
	d.decode(all)
	return all
}
