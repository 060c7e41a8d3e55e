package tools

import (
	"fmt"
	"hash/crc32"
	"math"
	"path/filepath"

	"github.com/twmb/franz-go/pkg/kbin"

	"odradek/cmd/odradek/internal/logfiles"
	"odradek/cmd/odradek/internal/schema"
	"odradek/internal/wholebatch"
	"odradek/node/record"
)

// batchDump prints the batches of a segment or checkpoint.
type batchDump struct {
	*fileDump
	parse      recordParser // nil: keys and values are not printed
	compressor *record.Compressor
	lastOffset int64
}

func (d *fileDump) batches() error {
	parse, err := newRecordParser(d.call)
	if err != nil {
		return err
	}
	dump := batchDump{d, parse, record.NewCompressor(), -1}
	limit := choose(d.Has("max-bytes"), d.Long("max-bytes"), math.MaxInt64)
	trailing, err := logfiles.ScanBatches(d.path, limit, dump.printBatch)
	if err == nil && trailing > 0 && !d.Has("max-bytes") {
		d.printf("Found %d invalid bytes at the end of %s\n", trailing, filepath.Base(d.path))
	}
	return err
}

func checksum(b []byte) uint32 { return crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)) }

func optionalLong(isPresent bool, n int64) string {
	return choose(isPresent, fmt.Sprintf("OptionalLong[%d]", n), "OptionalLong.empty")
}

func sequenceAt(b record.Batch, offset int64) int32 {
	if b.BaseSequence() < 0 {
		return record.NoSequence
	}
	return record.NextSequence(b.BaseSequence(), int32(offset-b.BaseOffset()))
}

func (d *batchDump) printBatch(b record.Batch, position int64) error {
	const checkedFrom = 21 // the CRC covers the bytes after it
	d.printf("baseOffset: %d lastOffset: %d count: %d baseSequence: %d lastSequence: %d producerId: "+
		"%d producerEpoch: %d partitionLeaderEpoch: %d ",
		b.BaseOffset(), b.LastOffset(), b.Count(), b.BaseSequence(), sequenceAt(b, b.LastOffset()), b.ProducerID(),
		b.ProducerEpoch(), b.PartitionLeaderEpoch())
	d.printf("isTransactional: %t isControl: %t deleteHorizonMs: %s position: %d %s: %d size: %d magic: "+
		"%d compresscodec: %s crc: %d isvalid: %t\n",
		b.IsTransactional(), b.IsControl(), optionalLong(b.HasDeleteHorizon(), b.BaseTimestamp()), position,
		b.TimestampType(), b.MaxTimestamp(),
		len(b), b.Magic(), b.Codec(), b.CRC(), b.CRC() == checksum(b[checkedFrom:]))
	if d.parse == nil && !d.Has("deep-iteration") {
		return nil
	}
	return d.printRecords(b)
}

func (d *batchDump) printRecords(b record.Batch) error {
	const maxDecompressed = 1 << 30
	for r, err := range wholebatch.Records(b, d.compressor, maxDecompressed) {
		if err == nil {
			err = d.printRecord(b, r)
		}
		if err != nil {
			return failf("The batch at offset %d cannot be read: %v", b.BaseOffset(), err)
		}
	}
	return nil
}

func (d *batchDump) printRecord(b record.Batch, r record.Record) (err error) {
	if r.Offset != d.lastOffset+1 {
		d.addFinding(offsetGaps, "  %d is followed by %d", d.lastOffset, r.Offset)
	}
	d.lastOffset = r.Offset
	line, content := "", ""
	if !d.Has("skip-record-metadata") {
		line = recordMetadata(b, r)
	}
	if d.parse != nil && !b.IsControl() {
		content, err = d.parse(r)
	}
	d.println(choose(line+content == "", "", "|"+line+content))
	return err
}

func recordMetadata(b record.Batch, r record.Record) string {
	size := func(b []byte) int { return choose(b == nil, -1, len(b)) }
	text := fmt.Sprintf(" offset: %d %s: %d keySize: %d valueSize: %d sequence: %d headerKeys: [%s]",
		r.Offset, b.TimestampType(), r.Timestamp,
		size(r.Key), size(r.Value), sequenceAt(b, r.Offset),
		join(mapped(r.Headers, func(h record.Header) string { return h.Key }), ","))
	if b.IsControl() {
		text += controlRecord(r)
	}
	return text
}

func controlRecord(r record.Record) string {
	kind := int16((&kbin.Reader{Src: r.Key}).Int32()) // after the version
	if epoch, err := record.ParseMarker(r.Value); err == nil && (kind == 0 || kind == 1) {
		return fmt.Sprintf(" endTxnMarker: %s coordinatorEpoch: %d", choose(kind == 0, "ABORT", "COMMIT"), epoch)
	}
	if m, err := schema.Control(kind, r.Value); err == nil {
		return fmt.Sprintf(" %s %s", m.Name, m.Data)
	}
	return fmt.Sprintf(" controlType: UNKNOWN(%d)", kind)
}
