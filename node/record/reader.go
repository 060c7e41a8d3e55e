package record

import (
	"errors"
	"iter"
)

// Budget limits the reading of one batch. A batch of 4 KB may contain 128 MiB, millions of records, or millions of
// headers.
type Budget struct {
	// Compressor decompresses, and its Meter limits the work, also for a batch that is not compressed. It must not be
	// used for another batch until the reading has ended. If it is nil, the work has no limit.
	Compressor *Compressor
	// Memory is how many bytes the Reader may allocate for keys, values and headers, for all records together.
	Memory int
}

// ErrOverBudget is returned for a field that needs more than the rest of Budget.Memory. Later fields and records can
// still be read.
var ErrOverBudget = errors.New("record batch: a field needs more memory than its reader may use")

// Work of a Reader beside decompression (see Compressor.Meter).
const (
	recordWork = 16
	headerWork = 16
)

// Reader is positioned at one record of a batch. The fields of the record can be read in their order: key, value,
// headers. Each can be read once. Those that are not read are skipped, and need no memory.
type Reader struct {
	Offset    int64
	Timestamp int64 // in ms

	batch  Batch
	budget Budget // Memory is what is left
	credit int    // work that was metered in advance
	cur    cursor
	err    error // ends the reading

	timeDelta int64
	end       int64 // of the record, in the stream
	field     field // the first one that was neither read nor skipped
	hasLength bool  // the length of that field was read
	length    int   // negative: null
	keyID     []byte
}

// Read iterates over the records of a batch that passed Check. It is the only way to decode stored records. It
// decompresses in chunks, so that it needs the state of the codec and Budget.Memory, whatever the batch contains.
// It ends at the first error, which may be that of the Meter. The Reader is valid until the next iteration.
func Read(b Batch, budget Budget) iter.Seq2[*Reader, error] {
	return func(yield func(*Reader, error) bool) {
		if b.Count() == 0 && len(b) == HeaderSize {
			return
		}
		r := &Reader{batch: b, budget: budget, cur: cursor{buf: b[HeaderSize:]}}
		if b.Codec() != None {
			c := budget.Compressor
			if c == nil {
				c = NewCompressor()
			}
			defer c.release()
			r.cur, r.err = c.cursor(b.Codec(), b[HeaderSize:], 0)
		}
		for left := b.Count(); left > 0 && r.next(); left-- {
			if !yield(r, nil) {
				return
			}
		}
		if r.skipRest() {
			r.err = r.cur.end()
		}
		if r.err != nil {
			yield(nil, r.err)
		}
	}
}

// ReadOwn is Read for the logs that nodes write themselves: metadata and the state of coordinators. It loads the key
// and the value of each record, and no headers. c may be nil.
func ReadOwn(b Batch, c *Compressor) iter.Seq2[Record, error] {
	return func(yield func(Record, error) bool) {
		for r, err := range Read(b, Budget{Compressor: c, Memory: MaxDecompressed}) {
			var x Record
			if err == nil {
				x, err = r.keyAndValue()
			}
			if !yield(x, err) || err != nil {
				return
			}
		}
	}
}

// EachTimestamp calls visit with the timestamp and offset of each record in a batch of a log, until it returns false.
func (c *Compressor) EachTimestamp(b Batch, visit func(TimestampOffset) bool) error {
	for r, err := range Read(b, Budget{Compressor: c}) {
		if err != nil || !visit(TimestampOffset{r.Timestamp, r.Offset}) {
			return err
		}
	}
	return nil
}

// next moves to the key of the next record. Like all methods that report success, it sets err otherwise.
func (r *Reader) next() bool {
	if !r.skipRest() || !r.spend(recordWork) {
		return false
	}
	length := r.varint()
	r.end = r.cur.offset() + int64(length)
	r.skip(1) // the attributes: none are defined
	if r.err == nil {
		r.timeDelta, r.err = r.cur.varlong()
	}
	r.Offset = r.batch.BaseOffset() + int64(r.varint())
	r.Timestamp = r.batch.BaseTimestamp() + r.timeDelta
	if r.batch.TimestampType() == LogAppendTime {
		r.Timestamp = r.batch.MaxTimestamp()
	}
	r.field, r.hasLength = keyField, false
	return r.fits(1)
}

// skipRest moves to the end of the record.
func (r *Reader) skipRest() bool { return r.fits(0) && r.skip(r.Remaining()) }

// Remaining returns the number of bytes of the record, as it is encoded, that were neither read nor skipped.
func (r *Reader) Remaining() int { return int(r.end - r.cur.offset()) }

// fits checks that the record has n more bytes.
func (r *Reader) fits(n int) bool {
	if r.err == nil && n > r.Remaining() {
		r.err = errLength
	}
	return r.err == nil
}

// varint reads a number, unless there was an error.
func (r *Reader) varint() (n int32) {
	if r.err == nil {
		n, r.err = r.cur.varint()
	}
	return n
}

// skip skips n bytes.
func (r *Reader) skip(n int) bool {
	if r.err == nil {
		r.err = r.cur.skip(int64(n))
	}
	return r.err == nil
}

// stream passes the next n bytes to visit, in pieces that are valid during the call.
func (r *Reader) stream(n int, visit func([]byte) error) bool {
	for n > 0 && r.err == nil {
		if r.cur.pos == len(r.cur.buf) {
			r.err = recordsEOF(r.cur.fill())
			continue
		}
		piece := r.cur.buf[r.cur.pos:min(r.cur.pos+min(n, chunkSize), len(r.cur.buf))]
		r.cur.pos += len(piece)
		n -= len(piece)
		if r.spend(len(piece)) {
			r.err = visit(piece)
		}
	}
	return r.err == nil
}

// spend accounts for work before it is done. It calls the Meter once for many records.
func (r *Reader) spend(work int) bool {
	if r.credit < work && r.budget.Compressor != nil && r.err == nil {
		more := max(work, min(len(r.batch), chunkSize))
		r.credit += more
		r.err = r.budget.Compressor.meter(more)
	}
	r.credit -= work
	return r.err == nil
}
