package share

// A leader may send an excerpt of a batch. These checks compare it with the other deliveries and with the log.

import (
	"cmp"

	"odradek/checker/shareclient"
	"odradek/node/record"
	"odradek/sim/workload/kafka"
)

// position is the place of a record in the queue.
type position struct {
	partition int32
	offset    int64
}

// deliveredRecord is a record with the fields of its batch that concern it.
type deliveredRecord struct {
	record.Record
	origin recordOrigin
}

type recordOrigin struct {
	producerID      int64
	epoch           int16
	sequence        int32
	isTransactional bool
}

// acquiredIn returns the number of acquired offsets from first to last.
func acquiredIn(x *shareclient.Result, first, last int64) (count int64) {
	for _, r := range x.AcquiredRecords {
		count += max(min(r.LastOffset, last)-max(r.FirstOffset, first)+1, 0)
	}
	return count
}

// checkBatch checks that a batch in a response has not much more than the acquired records, and that these are the
// same as in earlier responses.
func (l *shareLeader) checkBatch(x *shareclient.Result, b record.Batch, records []record.Record) {
	if b.IsControl() {
		l.ReportError("share-fetch: partition %d delivers the marker at offset %d", x.Partition, b.BaseOffset())
	}
	needed := record.NewBuilder(nil)
	origin := recordOrigin{b.ProducerID(), b.ProducerEpoch(), b.BaseSequence(), b.IsTransactional()}
	for _, r := range records {
		if acquiredIn(x, r.Offset, r.Offset) == 0 {
			continue
		}
		needed.Append(r)
		now := deliveredRecord{r, origin}
		first, isKnown := l.delivered[position{x.Partition, r.Offset}]
		if !isKnown {
			l.delivered[position{x.Partition, r.Offset}] = now
		} else if first.origin != now.origin || !kafka.IsSameRecord(first.Record, r) {
			l.ReportError("share-fetch: partition %d delivers %+v, and earlier %+v", x.Partition, now, first)
		}
	}
	const deltaBytes = 10 // by which the offset and the timestamp of a record may be longer in its batch
	size := needed.Size() + deltaBytes*needed.Count()
	isSmallPart := 2*acquiredIn(x, b.BaseOffset(), b.LastOffset()) <= b.NextOffset()-b.BaseOffset()
	if needed.Count() > 0 && isSmallPart && len(b) > size+max(size, cmp.Or(l.World.Knobs.ShareTrimBytes, 512)) {
		l.ReportError("share-fetch: partition %d sends the %d bytes at offset %d for records of %d bytes",
			x.Partition, len(b), b.BaseOffset(), size)
	}
}

// compareDeliveries checks that the members have got the records of the log.
func (c *shareClient) compareDeliveries(t kafka.Partition, kept []record.Record) {
	for _, r := range kept {
		if got, isKnown := c.delivered[position{t.Index, r.Offset}]; isKnown && !kafka.IsSameRecord(got.Record, r) {
			c.ReportError("share-fetch: partition %d has delivered %+v instead of %+v", t.Index, got.Record, r)
			return
		}
	}
}
