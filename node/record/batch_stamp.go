package record

import "hash/crc32"

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// SetBaseOffset sets the base offset, which the CRC does not cover.
func (b Batch) SetBaseOffset(offset int64) { be.PutUint64(b, uint64(offset)) }

// SetLeaderEpoch sets the partition leader epoch, which the CRC does not cover.
func (b Batch) SetLeaderEpoch(epoch int32) { be.PutUint32(b[atEpoch:], uint32(epoch)) }

// SetProducer sets the producer and the sequence number of the first record, and recomputes the CRC.
func (b Batch) SetProducer(id int64, epoch int16, sequence int32) {
	be.PutUint64(b[atProducerID:], uint64(id))
	be.PutUint16(b[atProdEpoch:], uint16(epoch))
	be.PutUint32(b[atBaseSequence:], uint32(sequence))
	b.setCRC()
}

// SetCreateTime changes the timestamp of a batch in which all records have the same, and recomputes the CRC.
func (b Batch) SetCreateTime(ms int64) {
	be.PutUint64(b[atBaseTime:], uint64(ms))
	be.PutUint64(b[atMaxTime:], uint64(ms))
	b.setCRC()
}

// SetMaxTimestampAppendTime makes ms the timestamp of every record (LogAppendTime), and recomputes
// the CRC.
func (b Batch) SetMaxTimestampAppendTime(ms int64) { b.setMaxTimestamp(LogAppendTime, ms) }

// setMaxTimestamp sets the batch's largest timestamp, in ms, and its type. It updates the CRC.
func (b Batch) setMaxTimestamp(t TimestampType, ms int64) {
	if b.TimestampType() == t && b.MaxTimestamp() == ms {
		return
	}
	attributes := b.Attributes() &^ flagAppendTime
	if t == LogAppendTime {
		attributes |= flagAppendTime
	}
	be.PutUint16(b[atAttributes:], uint16(attributes))
	be.PutUint64(b[atMaxTime:], uint64(ms))
	b.setCRC()
}

func (b Batch) setCRC() { be.PutUint32(b[atCRC:], b.computeCRC()) }

func (b Batch) computeCRC() uint32 { return crc32.Checksum(b[atAttributes:], castagnoli) }

// Assign gives a produced batch its offset in the log and the leader's epoch, and overwrites what
// the client wrote there.
func Assign(b Batch, base int64, epoch int32) {
	b.SetBaseOffset(base)
	b.SetLeaderEpoch(epoch)
}
