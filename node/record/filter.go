package record

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"math"
)

// Filter removes records from batches. It reads a batch twice, to select and to build, so that it holds one bit for
// each record and the result, but never the decompressed records. It reuses its buffers: what a method returns is
// valid until the next call of Select.
type Filter struct {
	Compressor *Compressor
	Levels     Levels

	source       Batch
	isKept       []uint64 // one bit for each record of source
	count        int32    // of the kept records
	maxTimestamp int64    // of the kept records, in ms
	pending      *bufio.Writer
	out          bytes.Buffer
}

// Keyed is what compaction needs of a record.
type Keyed struct {
	Offset      int64
	Key         []byte // as Reader.KeyID returns it; nil: null
	IsTombstone bool   // the value is null
}

// Select calls keep for each record of a batch that passed Check. It returns how many were kept.
func (f *Filter) Select(b Batch, keep func(Keyed) bool) (count int32, err error) {
	f.source, f.isKept, f.count, f.maxTimestamp = b, f.isKept[:0], 0, NoTimestamp
	previous, last, i := b.BaseOffset()-1, b.LastOffset(), 0
	for r, err := range Read(b, Budget{Compressor: f.Compressor}) {
		var keyed Keyed
		if err == nil {
			keyed, err = r.keyed()
		}
		if err != nil {
			return 0, err
		}
		if r.Offset <= previous || r.Offset > last {
			return 0, errDelta
		}
		previous = r.Offset
		if i%64 == 0 {
			f.isKept = append(f.isKept, 0)
		}
		if keep(keyed) {
			f.isKept[i/64] |= 1 << (i % 64)
			f.count, f.maxTimestamp = f.count+1, max(f.maxTimestamp, r.Timestamp)
		}
		i++
	}
	return f.count, nil
}

// keyed reads the key and the length of the value.
func (r *Reader) keyed() (Keyed, error) {
	key, err := r.KeyID()
	if err != nil {
		return Keyed{}, err
	}
	length, err := r.ValueLength()
	return Keyed{Offset: r.Offset, Key: key, IsTombstone: length < 0}, err
}

// Build returns the batch with the selected records. Offsets, producer and codec stay the same. It
// gets a new delete horizon (KIP-534, in ms) unless that is NoTimestamp.
func (f *Filter) Build(horizon int64) (Batch, error) {
	codec, shift := f.source.Codec(), int64(0)
	if horizon != NoTimestamp {
		shift = f.source.BaseTimestamp() - horizon
	}
	f.out.Reset()
	f.out.Grow(len(f.source))
	f.out.Write(f.source[:HeaderSize])
	var err error
	if codec == None {
		err = f.writeKept(&f.out, shift)
	} else {
		err = f.compressKept(shift)
	}
	if err != nil {
		return nil, err
	}
	b := Batch(f.out.Bytes())
	if len(b) > math.MaxInt32 {
		return nil, fmt.Errorf("%d bytes: %w", len(b), ErrSize)
	}
	if horizon != NoTimestamp {
		b.setDeleteHorizon(horizon)
	}
	if b.TimestampType() == CreateTime {
		be.PutUint64(b[atMaxTime:], uint64(f.maxTimestamp))
	}
	be.PutUint32(b[atCount:], uint32(f.count))
	return sealBatch(b, codec), nil
}

// compressKept is writeKept through the codec of the source.
func (f *Filter) compressKept(shift int64) error {
	w, err := f.Compressor.writer(f.source.Codec(), f.Levels, &f.out)
	if err != nil {
		return err
	}
	if f.pending == nil {
		f.pending = bufio.NewWriterSize(nil, chunkSize)
	}
	f.pending.Reset(meteredWriter{f.Compressor, w, compressWork(f.source.Codec(), f.Levels)})
	if err := f.writeKept(f.pending, shift); err != nil {
		return err
	}
	if err := f.pending.Flush(); err != nil {
		return err
	}
	return w.Close()
}

// writeKept writes the selected records, with shift ms added to their timestamp deltas.
func (f *Filter) writeKept(w io.Writer, shift int64) error {
	write := func(piece []byte) error {
		_, err := w.Write(piece)
		return err
	}
	var head []byte
	i, left := -1, f.count
	for r, err := range Read(f.source, Budget{Compressor: f.Compressor}) {
		if err != nil || left == 0 {
			return err
		}
		i++
		if f.isKept[i/64]&(1<<(i%64)) == 0 {
			continue
		}
		left--
		head = r.appendHead(head[:0], shift)
		if err := write(head); err != nil {
			return err
		}
		r.stream(r.Remaining(), write) // the next iteration has its error
	}
	return nil
}

// appendHead appends the encoding of the record up to its key, with shift ms added to its timestamp delta. No field may
// have been read.
func (r *Reader) appendHead(dst []byte, shift int64) []byte {
	var buffer [1 + 2*binary.MaxVarintLen64]byte
	numbers := binary.AppendVarint(buffer[:1], r.timeDelta+shift) // no attributes
	numbers = binary.AppendVarint(numbers, r.Offset-r.batch.BaseOffset())
	return append(binary.AppendVarint(dst, int64(len(numbers)+r.Remaining())), numbers...)
}
