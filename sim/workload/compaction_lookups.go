package workload

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
)

// lookUpTime searches the compacted topic for a random timestamp, or for the largest one. The cleaner writes new time
// indexes, and leaves batches whose largest timestamp no record has.
func (c *keyReader) lookUpTime() {
	at, rng := c.table.topicPartition, c.w.Rand
	node, _, known := c.client.leader(at)
	r := c.table.written[rng.Int64N(c.knownEnds[at]+1)]
	if !known || r == nil || c.conditions.FlipsRecords {
		return
	}
	timestamp, end := r.Timestamp, int64(0)
	if rng.IntN(4) == 0 {
		timestamp = checker.MaxTimestamp
	}
	if len(c.nodes) == 1 { // a deposed leader may lack acknowledged records
		end = c.knownEnds[at]
	}
	req := listOffsetsRequest(at, -1, timestamp)
	c.client.send(node, req, false, func(resp kmsg.Response, err error) {
		if err == nil && isSuccess(resp) {
			c.checkTimeLookup(timestamp, end, firstOffsetResult(resp))
		}
	})
}

// checkTimeLookup compares a result with the records that compaction must keep. The log had all those before end.
func (c *keyReader) checkTimeLookup(timestamp, end int64, got offsetResult) {
	if r := c.table.written[got.Offset]; r != nil && (r.Timestamp != got.Timestamp || r.Timestamp < timestamp) {
		c.reportError("the lookup of %d in the compacted topic gives %d at offset %d, whose record has %d",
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
			c.reportError("the lookup of %d in the compacted topic gives %d at offset %d, but offset %d has %d",
				timestamp, got.Timestamp, got.Offset, offset, r.Timestamp)
			return
		}
	}
}
