package invariant

import (
	"encoding/binary"
	"fmt"
	"slices"

	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/storage/producers"
	"odradek/node/tier/bucket"
	"odradek/sim/workload"
)

// checkSummary checks what the metadata and the end of an uploaded segment say about its batches. Retention, lookups
// and a restore rely on that, long after the upload.
func (x *Checker) checkSummary(p *partitionState, o *meta.RemoteObject, data []byte) error {
	indexEnd := int(o.Bytes) + int(o.IndexBytes)
	if len(data) < indexEnd || o.IndexBytes < 4 {
		return p.violation("object-damaged", "the segment at offset %d has no index", o.Base)
	}
	var epochs []int32
	latest, recent := int64(record.NoTimestamp), int64(-1)
	for b := range record.Batches(data[:o.Bytes]) {
		latest, epochs = max(latest, b.MaxTimestamp()), append(epochs, b.PartitionLeaderEpoch())
		age := x.w.WallClock() - b.MaxTimestamp()
		if b.HasProducerID() && !b.IsControl() && age < workload.ProducerExpiration.Milliseconds()/2 {
			recent = b.ProducerID()
		}
	}
	hasTime := o.MaxTimestamp == latest
	if latest < 0 {
		hasTime = o.MaxTimestamp < 0 && o.Time() > 0
	}
	if !hasTime || len(epochs) == 0 || o.FirstEpoch != epochs[0] || o.LastEpoch != epochs[len(epochs)-1] {
		return p.violation("wrong-summary", "%+v has batches up to the time %d, in the epochs %v",
			*o, latest, slices.Compact(epochs))
	}
	size := int(binary.BigEndian.Uint32(data[indexEnd-4:]))
	return p.checkProducers(o, data[indexEnd:min(indexEnd+size, len(data))], recent)
}

// checkProducers checks the snapshot of a segment. Any segment may be the last one that a restore finds. recent is a
// producer in the segment that cannot have expired, or -1.
func (p *partitionState) checkProducers(o *meta.RemoteObject, snapshot []byte, recent int64) error {
	if len(snapshot) > 0 {
		if _, err := producers.Decode(snapshot); err != nil {
			return p.violation("object-damaged", "the producers of the segment at offset %d: %v", o.Base, err)
		}
		return nil
	}
	keepsProducers := !p.mayLoseCommitted && !p.remote.wasLocal
	if recent >= 0 && keepsProducers && p.remote.newest.Kind == meta.Tiered {
		return p.violation("producers-not-uploaded", "the segment at offset %d has no snapshot, but producer %d",
			o.Base, recent)
	}
	return nil
}

// checkTakeOver checks after a restore that the old cluster could no longer change the store.
func (x *Checker) checkTakeOver() error {
	if x.w.Store.OnWrite != nil { // a trial, which must not write
		return nil
	}
	data, _ := x.w.Store.Object(bucket.HeadKey)
	if head, err := bucket.DecodeHead(data); err == nil && slices.Contains(x.store.owners, head.Owner.Identity) {
		return fmt.Errorf("store-not-taken-over: its head names the old log %v", head.Owner.Identity)
	}
	return nil
}
