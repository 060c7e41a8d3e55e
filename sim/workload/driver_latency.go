package workload

import (
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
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
	d.env.w.SlowReaders, d.env.w.NoSlowSyncs = 0, true
	d.env.w.RunFor(lastFetches)
	reader, writer := d.env.newClient("waiting-reader"), d.env.newClient("single-writer")
	for range quietRounds {
		t := d.env.partitions[d.env.w.Rand.IntN(len(d.env.partitions))]
		end, node := int64(-1), 0
		reader.findEnd(t, func(leader int, offset int64) { node, end = leader, offset })
		if !d.env.w.RunUntil(setupTimeout, func() bool { return end >= 0 }) {
			return errors.New(stuck)
		}
		var acknowledged, received time.Duration
		reader.awaitRecord(node, waitingFetch(t, end), func() { received = d.env.w.Now() })
		d.env.w.RunFor(d.env.w.RandomDuration(10*time.Millisecond, 700*time.Millisecond))
		sent := d.env.w.Now()
		write := d.env.admin.recordFor(t.topicID, t.index)
		writer.send(node, write, false, func(kmsg.Response, error) { acknowledged = d.env.w.Now() })
		if !d.env.w.RunUntil(setupTimeout, func() bool { return acknowledged > 0 && received > 0 }) {
			return errors.New(stuck)
		}
		if max(acknowledged, received)-sent > quietLatency {
			d.env.reportError("in a quiet cluster a record in %s-%d was acknowledged after %v, "+
				"and reached a waiting consumer after %v", t.topic, t.index, acknowledged-sent, received-sent)
		}
	}
	return nil
}

// findEnd finds the leader of a partition and the end of its log, and retries until it has both. The
// history has no operations of this phase.
func (c *client) findEnd(t topicPartition, done func(leader int, end int64)) {
	again := func() { c.w.After(retryAfter, func() { c.findEnd(t, done) }) }
	node, _, known := c.leader(t)
	if !known {
		again()
		return
	}
	req := listOffsetsRequest(t, -1, checker.Latest)
	c.send(node, req, false, func(resp kmsg.Response, err error) {
		if err != nil || firstOffsetResult(resp).ErrorCode != 0 {
			c.setLeaderStale(t)
			again()
			return
		}
		done(node, firstOffsetResult(resp).Offset)
	})
}

// awaitRecord repeats a Fetch request until it returns records.
func (c *client) awaitRecord(node int, req *kmsg.FetchRequest, done func()) {
	c.send(node, req, false, func(resp kmsg.Response, err error) {
		got, ok := resp.(*kmsg.FetchResponse)
		if ok && err == nil && len(got.Topics) > 0 && len(got.Topics[0].Partitions[0].RecordBatches) > 0 {
			done()
			return
		}
		c.w.After(time.Millisecond, func() { c.awaitRecord(node, req, done) })
	})
}
