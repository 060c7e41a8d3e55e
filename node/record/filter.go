package record

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"
)

// Filter removes records from batches, for compaction. It reuses its buffers: what a method returns
// is valid until the next call of Select.
type Filter struct {
	Compressor *Compressor
	Levels     Levels

	source       Batch
	plain        []byte // decompressed records of source
	kept         []byte // the selected ones
	count        int32  // of kept
	maxTimestamp int64  // of kept, in ms
	rebased, out []byte
}

// Keyed is what compaction needs of a record.
type Keyed struct {
	Offset      int64
	Key         []byte // nil: null
	IsTombstone bool   // the value is null
}

// Select calls keep for each record of a batch that passed Check. It returns how many were kept.
func (f *Filter) Select(b Batch, keep func(Keyed) bool) (count int32, err error) {
	f.source, f.kept, f.count, f.maxTimestamp = b, f.kept[:0], 0, NoTimestamp
	cur := cursor{buf: b[HeaderSize:], isValidated: true}
	isCompressed := b.Codec() != None && len(cur.buf) > 0
	if isCompressed {
		f.plain, err = f.Compressor.decompressTo(f.plain[:0], b, 0)
		if err != nil {
			return 0, err
		}
		cur.buf = f.plain
	}
	f.kept = slices.Grow(f.kept, len(cur.buf))
	previous, last := b.BaseOffset()-1, b.LastOffset()
	for range b.Count() {
		begin := cur.pos
		layout, err := cur.walkRecord()
		if err != nil {
			return 0, err
		}
		if isCompressed {
			if err := f.Compressor.meter(cur.pos - begin); err != nil {
				return 0, err
			}
		}
		r := layout.keyed(b, cur.buf)
		if r.Offset <= previous || r.Offset > last {
			return 0, errDelta
		}
		previous = r.Offset
		if keep(r) {
			f.kept, f.count = append(f.kept, cur.buf[begin:cur.pos]...), f.count+1
			f.maxTimestamp = max(f.maxTimestamp, b.BaseTimestamp()+layout.timeDelta)
		}
	}
	return f.count, cur.end()
}

// keyed returns the record with this layout. plain are all records of its batch.
func (s *recordLayout) keyed(b Batch, plain []byte) Keyed {
	r := Keyed{Offset: b.BaseOffset() + int64(s.offsetDelta), IsTombstone: s.valueLength < 0}
	if s.keyLength >= 0 {
		r.Key = plain[s.keyEnd-int(s.keyLength) : s.keyEnd]
	}
	return r
}

// Build returns the batch with the selected records. Offsets, producer and codec stay the same. It
// gets a new delete horizon (KIP-534, in ms) unless that is NoTimestamp.
func (f *Filter) Build(horizon int64) (b Batch, err error) {
	b, records := append(f.out[:0], f.source[:HeaderSize]...), f.kept
	if horizon != NoTimestamp {
		records, err = f.rebase(b.BaseTimestamp() - horizon)
		if err != nil {
			return nil, err
		}
		b.setDeleteHorizon(horizon)
	}
	if b.TimestampType() == CreateTime {
		be.PutUint64(b[atMaxTime:], uint64(f.maxTimestamp))
	}
	be.PutUint32(b[atCount:], uint32(f.count))
	f.out, err = f.Compressor.Compress(b, records, b.Codec(), f.Levels)
	if err != nil {
		return nil, err
	}
	if len(f.out) > math.MaxInt32 {
		return nil, fmt.Errorf("%d bytes: %w", len(f.out), ErrSize)
	}
	return sealBatch(f.out, b.Codec()), nil
}

// rebase returns the selected records with shift ms added to their timestamp deltas.
func (f *Filter) rebase(shift int64) ([]byte, error) {
	f.rebased = slices.Grow(f.rebased[:0], len(f.kept))
	var buffer [1 + binary.MaxVarintLen64]byte
	for cur := (cursor{buf: f.kept}); cur.pos < len(cur.buf); { // Select has checked the structure
		length, _ := cur.varint()
		end := cur.pos + int(length)
		buffer[0], _ = cur.byte()
		delta, _ := cur.varlong()
		head := binary.AppendVarint(buffer[:1], delta+shift)
		f.rebased = binary.AppendVarint(f.rebased, int64(len(head)+end-cur.pos))
		f.rebased = append(append(f.rebased, head...), cur.buf[cur.pos:end]...)
		cur.pos = end
		if f.source.Codec() != None {
			if err := f.Compressor.meter(int(length)); err != nil {
				return nil, err
			}
		}
	}
	return f.rebased, nil
}
