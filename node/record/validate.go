package record

import (
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
)

// Validated is a batch that may be appended to a log, and has no offset yet.
type Validated struct {
	Batch        Batch           // a view of the produced bytes, or new bytes if Recompressed
	Count        int32           // number of records, at least 1
	Max          TimestampOffset // largest timestamp; its offset is relative to the first record
	AppendTime   int64           // time of the append in ms if it replaces the records' timestamps, else NoTimestamp
	Recompressed bool
	Coordinator  bool // written by the partition's coordinator: sequence numbers are not checked

	OnlyTombstones bool // all values are null
}

// Assign stamps the batch with its offset and the leader epoch. If the header has a wrong largest
// timestamp, it corrects that and recomputes the CRC. It must be called before the bytes are
// shared.
func (v *Validated) Assign(base int64, epoch int32) {
	Assign(v.Batch, base, epoch)
	if v.AppendTime != NoTimestamp {
		v.Batch.SetMaxTimestampAppendTime(v.AppendTime)
		return
	}
	v.Batch.setMaxTimestamp(CreateTime, v.Max.Timestamp)
}

// SetNow sets the time of the append, in ms, if it replaces the records' timestamps.
func (v *Validated) SetNow(now int64) {
	if v.AppendTime != NoTimestamp {
		v.AppendTime, v.Max.Timestamp = now, now
	}
}

// Validate checks the records that a client produced to one partition, as Kafka's ProduceRequest,
// UnifiedLog and LogValidator do together. The error is a *ProduceError. Validate neither changes
// b nor keeps a copy; only a batch that needs another codec is built anew. An uncompressed batch
// costs no allocation, a compressed one a bounded amount of memory.
//
// It is stricter than Kafka where Kafka would store records that consumers cannot read: offset
// deltas must count up from 0, a compressed record must have its declared length, a producer id
// needs an epoch, a transaction needs a producer id, and clients may not set LogAppendTime,
// whatever the topic's type. Where Kafka returns UNKNOWN_SERVER_ERROR there is a specific code:
// UNSUPPORTED_COMPRESSION_TYPE for an undefined codec, and INVALID_RECORD for data that does not
// decompress.
func Validate(b []byte, r Rules) (Validated, error) {
	batch, err := singleBatch(b, r.NoZstd)
	if err != nil {
		var refusal *ProduceError
		if errors.As(err, &refusal) {
			refusal.NotOneBatch = true
		}
		return Validated{}, err
	}
	if err = validateHeader(batch, &r); err != nil {
		return Validated{}, err
	}
	v := Validated{Batch: batch, Count: batch.Count(), AppendTime: NoTimestamp}
	v.Max, v.OnlyTombstones, err = validateRecords(batch, &r)
	if err != nil {
		return Validated{}, err
	}
	if r.TimestampType == LogAppendTime {
		v.Max, v.AppendTime = TimestampOffset{Timestamp: r.Now, Offset: 0}, r.Now
	}
	return v, recompress(&v, &r)
}

// validateHeader checks everything that can be checked without reading the records.
func validateHeader(b Batch, r *Rules) error {
	if base := b.BaseOffset(); base != 0 {
		return newProduceError(kerr.InvalidRecord, "the base offset of the record batch should be 0, but it is %d",
			base)
	}
	if r.MaxMessageBytes > 0 && len(b) > r.MaxMessageBytes {
		return newProduceError(kerr.MessageTooLarge,
			"the record batch size is %d bytes, which exceeds max.message.bytes %d", len(b), r.MaxMessageBytes)
	}
	if got := b.computeCRC(); got != b.CRC() {
		return formatProduceError(fmt.Errorf("stored %08x, computed %08x: %w", b.CRC(), got, ErrCRC))
	}
	if !b.Codec().Known() {
		return formatProduceError(fmt.Errorf("codec %d: %w", b.Codec(), ErrCodec))
	}
	if count, delta := b.Count(), b.LastOffsetDelta(); count <= 0 || delta != count-1 {
		return formatProduceError(fmt.Errorf("%d records, last offset delta %d: %w", count, delta, ErrCount))
	}
	return validateProducer(b)
}

// validateProducer checks that the producer's id, epoch and sequence number fit together.
func validateProducer(b Batch) error {
	switch {
	case b.IsControl():
		return newProduceError(kerr.InvalidRecord, "clients are not allowed to write control records")
	case b.HasProducerID() && b.BaseSequence() < 0:
		return newProduceError(kerr.InvalidRecord, "invalid sequence number %d in a record batch with producer id %d",
			b.BaseSequence(), b.ProducerID())
	case b.HasProducerID() && b.ProducerEpoch() < 0:
		return newProduceError(kerr.InvalidRecord, "invalid producer epoch %d in a record batch with producer id %d",
			b.ProducerEpoch(), b.ProducerID())
	case b.IsTransactional() && !b.HasProducerID():
		return newProduceError(kerr.InvalidRecord, "a transactional record batch needs a producer id")
	}
	return nil
}

// validateRecords checks all records. It returns the largest timestamp, and reports whether all values are null.
func validateRecords(b Batch, r *Rules) (_ TimestampOffset, onlyTombstones bool, _ error) {
	cur := cursor{buf: b[HeaderSize:]}
	if codec := b.Codec(); codec != None {
		c := r.compressor()
		defer c.release()
		var err error
		cur, err = c.cursor(codec, b[HeaderSize:], r.MaxDecompressed)
		if err != nil {
			return NoTimestampOffset(), false, formatProduceError(err)
		}
		cur.maxRecord = r.MaxRecordBytes
	}
	values := 0
	latest, bad, err := checkRecords(&cur, b, r, &values)
	if err != nil {
		return NoTimestampOffset(), false, formatProduceError(err)
	}
	return latest, values == 0, bad.err()
}

// checkRecords reads all records and collects the invalid ones. It counts the values that are not null. err is an
// error of the format.
func checkRecords(
	cur *cursor, b Batch, r *Rules, values *int,
) (latest TimestampOffset, invalid recordErrors, err error) {
	latest = NoTimestampOffset()
	base, count, appendTime := b.BaseTimestamp(), b.Count(), b.TimestampType() == LogAppendTime
	for i := range count {
		s, err := cur.walkRecord()
		if err != nil {
			return latest, invalid, err
		}
		if s.offsetDelta != i {
			return latest, invalid, errDelta
		}
		ts := base + s.timeDelta
		switch {
		case r.Compacted && s.keyLength < 0:
			invalid.add(i, "a compacted topic cannot accept a record without a key")
		case appendTime:
			invalid.timestamp = true
			invalid.add(i, "producers must not set the timestamp type to LogAppendTime")
		case r.TimestampType == CreateTime && ts != NoTimestamp && !r.timestampAllowed(ts):
			invalid.timestamp = true
			invalid.add(i, r.timestampMessage(ts, &invalid))
		}
		latest.Observe(ts, int64(i))
		if s.valueLength >= 0 {
			*values++
		}
	}
	return latest, invalid, cur.end()
}

// timestampMessage returns the message for a timestamp out of range, or "" if no more records are listed.
func (r *Rules) timestampMessage(ts int64, invalid *recordErrors) string {
	if len(invalid.list) == MaxRecordErrors {
		return ""
	}
	return fmt.Sprintf("timestamp %d is out of range: it should be within [%d, %d]",
		ts, r.Now-r.BeforeMaxMs, r.Now+r.AfterMaxMs)
}
