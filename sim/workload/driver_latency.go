package workload

import (
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A lost wakeup is hidden by other traffic: the next event lets the node continue. Therefore the
// latency of single requests is checked at the end of a run, when nothing else happens:
//
//	Fetch at the end of the log ------------- waits -------------> must return the record at once
//	                     pause without events -> Produce, acks=all -> must be acknowledged at once

// quietLatency is the longest time that a request may take in a cluster without other traffic. It is
// shorter than the periods after which nodes check by themselves.
const quietLatency = 40 * time.Millisecond

// lastFetches is the time in which the last fetches of the final read end, and idle logs are closed.
const lastFetches = 600 * time.Millisecond

// quietRounds is how often the latency is measured.
const quietRounds = 3

// CheckLatency measures how long a record takes to be acknowledged, and to reach a waiting consumer.
// It returns an error if there is no response at all.
func (d *Driver) CheckLatency() error {
	const stuck = "a request in the quiet cluster got no response"
	d.w.SlowReaders, d.w.NoSlowSyncs = 0, true
	d.w.RunFor(lastFetches)
	reader, writer := d.newClient("waiting-reader"), d.newClient("single-writer")
	for range quietRounds {
		t := d.partitions[d.w.Rand.IntN(len(d.partitions))]
		end, node := int64(-1), 0
		d.findEnd(reader, t, func(leader int, offset int64) { node, end = leader, offset })
		if !d.w.RunUntil(setupTimeout, func() bool { return end >= 0 }) {
			return errors.New(stuck)
		}
		var acknowledged, received time.Duration
		d.awaitRecord(reader, node, waitingFetch(t, end), func() { received = d.w.Now() })
		d.w.RunFor(d.w.RandomDuration(10*time.Millisecond, 700*time.Millisecond))
		sent := d.w.Now()
		write := d.admin.recordFor(t.topicID, t.index)
		writer.send(node, write, false, func(kmsg.Response, error) { acknowledged = d.w.Now() })
		if !d.w.RunUntil(setupTimeout, func() bool { return acknowledged > 0 && received > 0 }) {
			return errors.New(stuck)
		}
		if max(acknowledged, received)-sent > quietLatency {
			d.reportError("in a quiet cluster a record in %s-%d was acknowledged after %v, and reached a waiting consumer after %v", t.topic, t.index, acknowledged-sent, received-sent)
		}
	}
	return nil
}

// findEnd finds the leader of a partition and the end of its log, and retries until it has both. The
// history has no operations of this phase.
func (d *Driver) findEnd(c *client, t topicPartition, done func(leader int, end int64)) {
	again := func() { d.w.After(retryAfter, func() { d.findEnd(c, t, done) }) }
	node, _, known := c.leader(t)
	if !known {
		again()
		return
	}
	p := kmsg.NewListOffsetsRequestTopicPartition()
	p.Partition, p.Timestamp = t.index, -1
	topic := kmsg.NewListOffsetsRequestTopic()
	topic.Topic, topic.Partitions = t.topic, append(topic.Partitions, p)
	req := kmsg.NewPtrListOffsetsRequest()
	req.Version, req.ReplicaID, req.Topics = 7, -1, append(req.Topics, topic)
	c.send(node, req, false, func(resp kmsg.Response, err error) {
		if err != nil || resp.(*kmsg.ListOffsetsResponse).Topics[0].Partitions[0].ErrorCode != 0 {
			c.markStale(t)
			again()
			return
		}
		done(node, resp.(*kmsg.ListOffsetsResponse).Topics[0].Partitions[0].Offset)
	})
}

// awaitRecord repeats a Fetch request until it returns records.
func (d *Driver) awaitRecord(c *client, node int, req *kmsg.FetchRequest, done func()) {
	c.send(node, req, false, func(resp kmsg.Response, err error) {
		if got, ok := resp.(*kmsg.FetchResponse); ok && err == nil && len(got.Topics) > 0 && len(got.Topics[0].Partitions[0].RecordBatches) > 0 {
			done()
			return
		}
		d.w.After(time.Millisecond, func() { d.awaitRecord(c, node, req, done) })
	})
}

// waitingFetch returns a Fetch request that waits for the record at an offset.
func waitingFetch(t topicPartition, offset int64) *kmsg.FetchRequest {
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.MaxBytes, req.MinBytes, req.MaxWaitMillis, req.SessionEpoch = 12, 1<<20, 1, 8000, -1
	addFetchPartition(req, &cursor{topicPartition: t, position: offset}, -1, 1<<20)
	return req
}
