package producers

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"

	"odradek/node/assert"
	"odradek/node/record"
	"odradek/node/storage/diskio"
)

var be = binary.BigEndian

// A producer snapshot is Kafka's ProducerSnapshot, version 1:
//
//	int16 1 | uint32 CRC-32C of what follows | int32 count | entries of 46 bytes:
//	int64 id | int16 epoch | int32 last sequence | int64 last offset | int32 delta
//	| int64 timestamp | int32 coordinator epoch | int64 first offset of the open transaction
//
// Kafka writes one entry per producer id, for its last batch. Here there is one for each remembered
// batch, oldest first, because a client may retry any of the last five after a restart too. Kafka can
// read this: it uses the last entry of an id, which is the one that it would have written.
//
// An entry without epoch and timestamp is a range of expired producers, from its id to its last offset.
// Kafka drops it when it loads the snapshot, as a producer that has expired.
const (
	snapshotVersion = 1
	snapshotHead    = 10 // version, CRC, count
	snapshotBody    = 6  // the CRC covers the bytes from here on
	snapshotEntry   = 46
)

var errSnapshot = errors.New("producer snapshot is damaged")

// Encode appends the snapshot to dst.
func (p *State) Encode(dst []byte) []byte {
	start, count := len(dst), uint32(0)
	dst = append(dst, make([]byte, snapshotHead)...)
	for _, r := range p.expired {
		a := batchInfo{lastSeq: record.NoSequence, lastOffset: r.last, maxTimestamp: record.NoTimestamp}
		dst = newProducer().encode(dst, r.first, a)
		count++
	}
	for _, id := range p.ids() {
		for _, a := range p.byID[id].snapshotBatches() {
			dst = p.byID[id].encode(dst, id, a)
			count++
		}
	}
	head := dst[start:]
	be.PutUint16(head, snapshotVersion)
	be.PutUint32(head[snapshotBody:], count)
	be.PutUint32(head[2:], diskio.Checksum(head[snapshotBody:]))
	p.assertStored(head)
	return dst
}

// snapshotBatches returns the remembered batches, or a placeholder if there are none. The last one has the time from
// which the producer expires, as in Kafka: that of a marker, if one has followed.
func (p *producer) snapshotBatches() []batchInfo {
	if len(p.window) > 0 && p.txn.coordinatorEpoch >= 0 {
		all := slices.Clone(p.window)
		all[len(all)-1].maxTimestamp = p.lastTimestamp
		return all
	}
	if len(p.window) > 0 || (p.truncated.set && p.epoch == record.NoProducerEpoch) {
		return p.window
	}
	return []batchInfo{
		{firstSeq: record.NoSequence, lastSeq: record.NoSequence, lastOffset: -1, maxTimestamp: p.lastTimestamp},
	}
}

func (p *producer) encode(dst []byte, id int64, a batchInfo) []byte {
	dst = be.AppendUint64(dst, uint64(id))
	dst = be.AppendUint16(dst, uint16(p.epoch))
	dst = be.AppendUint32(dst, uint32(a.lastSeq))
	dst = be.AppendUint64(dst, uint64(a.lastOffset))
	dst = be.AppendUint32(dst, uint32(a.offsetDelta))
	dst = be.AppendUint64(dst, uint64(a.maxTimestamp))
	dst = be.AppendUint32(dst, uint32(p.txn.coordinatorEpoch))
	return be.AppendUint64(dst, uint64(p.txn.firstOffset))
}

// Decode reads a snapshot, written by this broker or by Kafka. An error means that the
// snapshot is damaged and cannot be used.
func Decode(b []byte) (*State, error) {
	if len(b) < snapshotHead || be.Uint16(b) != snapshotVersion {
		return nil, fmt.Errorf("%w: not version %d, or too short with %d bytes", errSnapshot, snapshotVersion, len(b))
	}
	if diskio.Checksum(b[snapshotBody:]) != be.Uint32(b[2:]) {
		return nil, fmt.Errorf("%w: wrong checksum", errSnapshot)
	}
	count, rest := int64(int32(be.Uint32(b[snapshotBody:]))), b[snapshotHead:]
	if count*snapshotEntry != int64(len(rest)) {
		return nil, fmt.Errorf("%w: %d entries in %d bytes", errSnapshot, count, len(rest))
	}
	p := New()
	for ; len(rest) > 0; rest = rest[snapshotEntry:] {
		if err := p.decodeEntry(rest); err != nil {
			return nil, err
		}
	}
	p.expired = expiredIDs(nil).with(p.expired)
	p.listOpen()
	return p, nil
}

func (p *State) decodeEntry(b []byte) error {
	id, epoch := int64(be.Uint64(b)), int16(be.Uint16(b[8:]))
	a := batchInfo{
		lastSeq:      int32(be.Uint32(b[10:])),
		lastOffset:   int64(be.Uint64(b[14:])),
		offsetDelta:  int32(be.Uint32(b[22:])),
		maxTimestamp: int64(be.Uint64(b[26:])),
	}
	if epoch == record.NoProducerEpoch && a.maxTimestamp == record.NoTimestamp && 0 <= id && id <= a.lastOffset {
		p.expired = append(p.expired, idRange{id, a.lastOffset})
		return nil
	}
	beginsBelowZero := a.lastOffset >= 0 && int64(a.offsetDelta) > a.lastOffset
	if id < 0 || epoch < 0 || a.lastSeq < record.NoSequence || a.offsetDelta < 0 || beginsBelowZero {
		return fmt.Errorf("%w: producer %d, epoch %d, sequence %d, %d offsets up to %d",
			errSnapshot, id, epoch, a.lastSeq, a.offsetDelta, a.lastOffset)
	}
	x := p.getOrCreate(id)
	x.txn = txnState{int32(be.Uint32(b[34:])), int64(be.Uint64(b[38:]))}
	if a.lastOffset < 0 {
		x.setEpoch(epoch)
		x.lastTimestamp, x.markerOffset = a.maxTimestamp, 0 // only a marker leaves a producer without batches
		return nil
	}
	a.firstSeq = sequenceBefore(a.lastSeq, a.offsetDelta)
	x.add(epoch, a)
	return nil
}

// sequenceBefore returns the sequence number delta records before last. Sequence numbers restart
// at 0 after MaxInt32.
func sequenceBefore(last, delta int32) int32 {
	switch {
	case last == record.NoSequence:
		return last
	case last >= delta:
		return last - delta
	}
	return math.MaxInt32 - (delta - last) + 1
}

// assertStored is called when a snapshot is made: the same producers would be loaded from it. One that is refused
// has a batch with impossible fields, and the log is read instead.
func (p *State) assertStored(snapshot []byte) {
	if !assert.Expensive {
		return
	}
	loaded, err := Decode(snapshot)
	if err != nil {
		return
	}
	for _, id := range p.ids() {
		if x := p.byID[id]; x.epoch >= 0 {
			assert.ReadBack("a producer", x.stored(), loaded.getOrCreate(id).stored())
		}
	}
}

// stored returns a copy without the fields that a snapshot does not have. It has one time for the last batch and
// for the marker that follows it.
func (p producer) stored() producer {
	p.truncated, p.markerOffset, p.window = truncatedBatch{}, 0, slices.Clone(p.window)
	for i := range p.window {
		if a := &p.window[i]; a.firstSeq < 0 || a.lastSeq < 0 {
			a.firstSeq = -1
		}
	}
	if last := len(p.window) - 1; last >= 0 && p.txn.coordinatorEpoch >= 0 {
		p.window[last].maxTimestamp = 0
	} else if last >= 0 {
		p.lastTimestamp = 0
	}
	return p
}
