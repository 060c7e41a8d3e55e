package fencing

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/internal/wholebatch"
	"odradek/node/record"
	"odradek/sim/workload/kafka"
)

// fencingOutcome is what a client knows about the end of a transaction.
type fencingOutcome struct {
	sent           []fencingRecord // that were acknowledged
	mayBeCommitted bool            // a commit was sent
	isCommitted    bool            // and acknowledged
}

type fencingRecord struct {
	at     kafka.Partition
	offset int64
	value  string
}

func (x *fencing) newOutcome() *fencingOutcome {
	x.outcomes = append(x.outcomes, &fencingOutcome{})
	return x.outcomes[len(x.outcomes)-1]
}

// checkOutcomes reads the topics with read_committed. A transaction must have all its records there or none.
func (c *fencingClient) checkOutcomes() {
	isRead, isVisible := map[kafka.Partition]bool{}, map[fencingRecord]bool{}
	for _, t := range c.partitions { // among compacted records a damaged offset would look like a gap
		isRead[t] = t.Topic != compactedFencingTopic || !c.FlipsRecords()
		if isRead[t] {
			c.readCommitted(t, isVisible)
		}
	}
	for _, o := range c.outcomes {
		var found, missing []fencingRecord
		for _, r := range o.sent {
			if isVisible[r] {
				found = append(found, r)
			} else if isRead[r.at] {
				missing = append(missing, r)
			}
		}
		if len(missing) > 0 && (o.isCommitted || len(found) > 0) {
			c.fail("a committed transaction lacks %q at offset %d of %v",
				missing[0].value, missing[0].offset, missing[0].at.ForChecker())
		}
	}
}

// readCommitted reads a partition to its end, and adds the records of transactions to isVisible.
func (c *fencingClient) readCommitted(t kafka.Partition, isVisible map[fencingRecord]bool) {
	offset, end := c.findOffset(t, checker.Earliest), c.findOffset(t, checker.Latest)
	for offset < end {
		req := kmsg.NewPtrFetchRequest()
		req.Version, req.IsolationLevel = 12, 1
		kafka.AddFetchPartition(req, t, offset, -1, 1<<14)
		resp, err := c.callLeader(t, req)
		before := offset
		if got, _ := resp.(*kmsg.FetchResponse); err == nil && len(got.Topics) > 0 {
			offset = c.readBatches(t, offset, &got.Topics[0].Partitions[0], isVisible)
		}
		if offset == before {
			c.problem = fmt.Sprintf("read_committed stops at offset %d of %v, before %d", offset, t.ForChecker(), end)
			c.client.SetLeaderStale(t)
			c.backOff()
		}
	}
}

// readBatches takes the intact batches of a response, and returns the next offset to fetch.
func (c *fencingClient) readBatches(
	t kafka.Partition, offset int64, x *kmsg.FetchResponseTopicPartition, isVisible map[fencingRecord]bool,
) int64 {
	if c.FlipsRecords() {
		kafka.KeepIntactBatches(x, offset)
	}
	aborted := kafka.NewAbortedFilter(x)
	for b, err := range record.Batches(x.RecordBatches) {
		if err != nil || record.Check(b) != nil {
			break
		}
		offset = b.NextOffset()
		if aborted.Removes(b) || b.IsControl() || !b.IsTransactional() {
			continue
		}
		for r := range wholebatch.Records(b, c.compressor, 0) {
			isVisible[fencingRecord{t, r.Offset, string(r.Value)}] = true
			if o := c.bySentData[string(r.Value)]; o == nil || !o.mayBeCommitted {
				c.fail("%q at offset %d of %v is visible, but was not committed", r.Value, r.Offset, t.ForChecker())
			}
		}
	}
	return offset
}

// findOffset returns the start or the end of a partition.
func (c *fencingClient) findOffset(t kafka.Partition, timestamp int64) (offset int64) {
	req := kafka.ListOffsetsRequest(t, -1, timestamp)
	c.expect(never, func() (string, bool) {
		resp, err := c.callLeader(t, req)
		if err != nil || !kafka.IsSuccess(resp) {
			c.client.SetLeaderStale(t)
			return "ListOffsets fails", false
		}
		offset = kafka.FirstOffsetResult(resp).Offset
		return "", true
	})
	return offset
}
