package compaction

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/wholebatch"
	"odradek/node/record"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// keyReader reads the compacted topic with read_committed, from its start to its end.
type keyReader struct {
	*client.Env
	table   *keyTable
	client  *client.Client
	pause   time.Duration // between two fetches
	offset  int64
	values  map[string]string // the last one of each key; "": a tombstone
	records int
	rest    removable
}

// read reads the log from offset 0 to its end.
func (c *keyReader) read(s *client.Script) {
	c.offset, c.values, c.records, c.rest = 0, map[string]string{}, 0, newRemovable()
	for range 3 {
		c.lookUpTime()
	}
	for {
		x := c.fetch(s)
		c.apply(x)
		if c.offset >= max(x.HighWatermark, c.KnownEnds[c.table.Partition]) {
			return
		}
		s.SleepFor(c.pause)
	}
}

// readUntilStopped reads the log again and again.
func (c *keyReader) readUntilStopped(s *client.Script) {
	for !c.Stopped {
		c.read(s)
		s.SleepBetween(0, time.Second)
	}
}

// fetch fetches the next records, and retries until it has a response without an error.
func (c *keyReader) fetch(s *client.Script) *kmsg.FetchResponseTopicPartition {
	at := c.table.Partition
	for {
		node, _, known := c.client.Leader(at)
		if !known {
			s.SleepFor(client.RetryAfter)
			continue
		}
		req, p := kmsg.NewPtrFetchRequest(), kmsg.NewFetchRequestTopicPartition()
		p.FetchOffset, p.PartitionMaxBytes = c.offset, world.OneOf[int32](c.World.Rand, 300, 1<<20, 1<<20)
		req.Version, req.ReplicaID, req.IsolationLevel, req.MinBytes, req.MaxWaitMillis = 12, -1, 1, 1, 100
		req.Topics = []kmsg.FetchRequestTopic{{Topic: at.Topic, Partitions: []kmsg.FetchRequestTopicPartition{p}}}
		resp, err := s.Call(c.client, node, req)
		got, _ := resp.(*kmsg.FetchResponse)
		if err == nil && len(got.Topics) > 0 && got.Topics[0].Partitions[0].ErrorCode == 0 {
			return &got.Topics[0].Partitions[0]
		}
		c.client.SetLeaderStale(at)
		s.SleepFor(3 * client.RetryAfter)
	}
}

// apply takes the intact batches of a response. Damaged ones are fetched again.
func (c *keyReader) apply(x *kmsg.FetchResponseTopicPartition) {
	aborted := kafka.NewAbortedFilter(x)
	for b, err := range record.Batches(x.RecordBatches) {
		if err != nil || record.Check(b) != nil {
			return
		}
		isAborted := aborted.Removes(b)
		records := c.decode(b)
		c.compareWithWritten(b, records)
		c.rest.add(b, records, isAborted)
		if !isAborted && !b.IsControl() {
			c.applyRecords(records)
		}
		c.offset = b.NextOffset()
	}
}

// decode returns the records of an intact batch.
func (c *keyReader) decode(b record.Batch) (all []record.Record) {
	for r, err := range wholebatch.Records(b, c.table.compressor, 0) {
		if err != nil {
			c.ReportError("%s cannot decode the batch at offset %d: %v", c.client.Name, b.BaseOffset(), err)
			break
		}
		all = append(all, r)
	}
	return all
}

func (c *keyReader) applyRecords(all []record.Record) {
	for _, r := range all {
		value := valueOf(r)
		if c.table.uncommitted[value] {
			c.ReportError("%s got %q at offset %d with read_committed, which was not committed",
				c.client.Name, value, r.Offset)
		}
		c.values[string(r.Key)] = value
		c.records++
	}
}
