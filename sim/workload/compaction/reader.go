package compaction

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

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
	done    func()
}

// read begins at offset 0, and calls done at the end of the log.
func (c *keyReader) read(done func()) {
	c.offset, c.values, c.records, c.done = 0, map[string]string{}, 0, done
	c.rest = newRemovable()
	for range 3 {
		c.lookUpTime()
	}
	c.fetch()
}

// readUntilStopped reads the log again and again.
func (c *keyReader) readUntilStopped() {
	if !c.Stopped {
		c.read(func() { c.World.After(c.World.RandomDuration(0, time.Second), c.readUntilStopped) })
	}
}

func (c *keyReader) fetch() {
	at := c.table.Partition
	node, _, known := c.client.Leader(at)
	if !known {
		c.World.After(client.RetryAfter, c.fetch)
		return
	}
	req, p := kmsg.NewPtrFetchRequest(), kmsg.NewFetchRequestTopicPartition()
	p.FetchOffset, p.PartitionMaxBytes = c.offset, world.OneOf[int32](c.World.Rand, 300, 1<<20, 1<<20)
	req.Version, req.ReplicaID, req.IsolationLevel, req.MinBytes, req.MaxWaitMillis = 12, -1, 1, 1, 100
	req.Topics = []kmsg.FetchRequestTopic{{Topic: at.Topic, Partitions: []kmsg.FetchRequestTopicPartition{p}}}
	c.client.Send(node, req, false, func(resp kmsg.Response, err error) {
		got, _ := resp.(*kmsg.FetchResponse)
		if err != nil || len(got.Topics) == 0 || got.Topics[0].Partitions[0].ErrorCode != 0 {
			c.client.SetLeaderStale(at)
			c.World.After(3*client.RetryAfter, c.fetch)
			return
		}
		x := &got.Topics[0].Partitions[0]
		c.apply(x)
		if c.offset >= max(x.HighWatermark, c.KnownEnds[at]) {
			c.done()
			return
		}
		c.World.After(c.pause, c.fetch)
	})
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
	for r, err := range record.Records(b, c.table.compressor, 0) {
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
