package compaction

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/sim/workload/kafka"
)

// lookUpTime searches the compacted topic for a random timestamp, or for the largest one. The cleaner writes new time
// indexes, and leaves batches whose largest timestamp no record has.
func (c *keyReader) lookUpTime() {
	at, rng := c.table.Partition, c.World.Rand
	node, _, known := c.client.Leader(at)
	r := c.table.written[rng.Int64N(c.KnownEnds[at]+1)]
	if !known || r == nil || c.FlipsRecords() {
		return
	}
	timestamp, end := r.Timestamp, int64(0)
	if rng.IntN(4) == 0 {
		timestamp = checker.MaxTimestamp
	}
	if !c.MayBeDeposed() { // a deposed leader may lack acknowledged records
		end = c.KnownEnds[at]
	}
	req := kafka.ListOffsetsRequest(at, -1, timestamp)
	c.client.Send(node, req, false, func(resp kmsg.Response, err error) {
		if err == nil && kafka.IsSuccess(resp) {
			c.checkTimeLookup(timestamp, end, kafka.FirstOffsetResult(resp))
		}
	})
}

// checkTimeLookup compares a result with the records that compaction must keep. The log had all those before end.
func (c *keyReader) checkTimeLookup(timestamp, end int64, got kafka.OffsetResult) {
	if r := c.table.written[got.Offset]; r != nil && (r.Timestamp != got.Timestamp || r.Timestamp < timestamp) {
		c.ReportError("the lookup of %d in the compacted topic gives %d at offset %d, whose record has %d",
			timestamp, got.Timestamp, got.Offset, r.Timestamp)
	}
	for offset := range max(end, got.Offset) {
		r := c.table.written[offset]
		if r == nil || r.Value == nil || !r.isCommitted || c.table.latest[string(r.Key)] != r {
			continue
		}
		isBetter := r.Timestamp >= timestamp && (got.Offset < 0 || offset < got.Offset)
		if timestamp == checker.MaxTimestamp {
			isBetter = r.Timestamp > got.Timestamp
		}
		if isBetter {
			c.ReportError("the lookup of %d in the compacted topic gives %d at offset %d, but offset %d has %d",
				timestamp, got.Timestamp, got.Offset, offset, r.Timestamp)
			return
		}
	}
}
