package producers

import "math"

// The aborted transactions of a segment, by the offsets of their markers, are in its .txnindex file
// (Kafka's TransactionIndex). A segment without any has no such file. Entries of 34 bytes:
//
//	int16 0 | int64 producer id | int64 first offset | int64 offset of the marker | int64 last stable offset
//
// Without an entry the records of its transaction would count as committed. So the recovery point
// has a checksum of them. If some are missing or damaged, all are derived from the batches again.
const abortedEntrySize = 34

// EncodeAborted returns the content of a .txnindex file.
func EncodeAborted(all []EndedTransaction) (b []byte) {
	for _, t := range all {
		b = be.AppendUint16(b, 0)
		for _, x := range []int64{t.ProducerID, t.FirstOffset, t.Marker, t.LastStable} {
			b = be.AppendUint64(b, uint64(x))
		}
	}
	return b
}

// DecodeAborted returns the entries of a .txnindex file, up to the first that does not fit a segment
// with the offsets [base, end).
func DecodeAborted(b []byte, base, end int64) (all []EndedTransaction) {
	last := base - 1
	for ; len(b) >= abortedEntrySize; b = b[abortedEntrySize:] {
		t := EndedTransaction{aborted: true}
		for i, x := range []*int64{&t.ProducerID, &t.FirstOffset, &t.Marker, &t.LastStable} {
			*x = int64(be.Uint64(b[2+8*i:]))
		}
		isValid := be.Uint16(b) == 0 && t.ProducerID >= 0 && t.FirstOffset >= 0 && t.FirstOffset <= t.Marker
		if !isValid || t.Marker <= last || t.Marker >= end {
			return all
		}
		all, last = append(all, t), t.Marker
	}
	return all
}

// AbortedChecksum returns the sum of all fields of the entries whose markers are in [from, to), in 32
// bits, but below math.MaxUint32. It differs if entries are missing or a bit has flipped.
func (x *Transactions) AbortedChecksum(from, to int64) (sum int64) {
	for _, t := range x.AbortedBetween(from, to) {
		sum += t.ProducerID + t.FirstOffset + t.Marker + t.LastStable
	}
	return int64(uint64(sum) % math.MaxUint32) // unlike a truncation, this depends on all bits
}
