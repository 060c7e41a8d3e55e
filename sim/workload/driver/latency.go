package driver

import (
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// A lost wakeup is hidden by other traffic: the next event lets the node continue. Therefore the
// latency of single requests is checked at the end of a run, when nothing else happens:
//
//	Fetch at the end of the log ------------- waits -------------> must return the record at once
//	                     pause without events -> Produce, acks=all -> must be acknowledged at once

// quietLatency is the longest time that a request may take in a cluster without other traffic. It is
// shorter than the periods after which nodes check by themselves.
const quietLatency = 40 * time.Millisecond

// quietRounds is how often the latency is measured.
const quietRounds = 3

// CheckLatency measures how long a record takes to be acknowledged, and to reach a waiting consumer.
// It returns an error if there is no response at all.
func (d *Driver) CheckLatency() error {
	const stuck = "a request in the quiet cluster got no response"
	d.env.World.SlowReaders, d.env.World.NoSlowSyncs = 0, true
	d.env.World.RunFor(client.LastFetches)
	reader, writer := d.env.NewClient("waiting-reader"), d.env.NewClient("single-writer")
	for range quietRounds {
		t := d.env.Partitions[d.env.World.Rand.IntN(len(d.env.Partitions))]
		end, node := int64(0), 0
		if !d.env.RunScript(client.SetupTimeout, func(s *client.Script) { node, end = findEnd(s, reader, t) }) {
			return errors.New(stuck)
		}
		var acknowledged, received time.Duration
		d.env.StartScript(func(s *client.Script) {
			awaitRecord(s, reader, node, kafka.WaitingFetch(t, end))
			received = d.env.World.Now()
		})
		closeOthers := d.startOtherReaders(node, kafka.WaitingFetch(t, end))
		d.env.World.RunFor(d.env.World.RandomDuration(10*time.Millisecond, 700*time.Millisecond))
		sent := d.env.World.Now()
		write := d.env.RecordFor(t.TopicID, t.Index)
		writer.Send(node, write, false, func(kmsg.Response, error) { acknowledged = d.env.World.Now() })
		if !d.env.World.RunUntil(client.SetupTimeout, func() bool { return acknowledged > 0 && received > 0 }) {
			return errors.New(stuck)
		}
		closeOthers()
		if max(acknowledged, received)-sent > quietLatency {
			d.env.ReportError("in a quiet cluster a record in %s-%d was acknowledged after %v, "+
				"and reached a waiting consumer after %v", t.Topic, t.Index, acknowledged-sent, received-sent)
		}
	}
	return nil
}

// startOtherReaders lets further consumers wait for the same record, if a few of them use up the memory that a
// shard has for requests. They must not delay the producer, which has the same host.
func (d *Driver) startOtherReaders(node int, req *kmsg.FetchRequest) (closeAll func()) {
	const fetchBytes, maxReaders = 2000, 60
	size := d.env.World.Knobs.RunningBytes / fetchBytes * d.env.Conditions.Cluster.Shards[node]
	var readers []*client.Conn
	for size <= maxReaders && len(readers) < size {
		conn := client.NewConn(d.env.World, d.env.Nodes[node], "other-reader")
		conn.Send(req, false, func(kmsg.Response, error) {})
		readers = append(readers, conn)
	}
	return func() {
		for _, conn := range readers {
			conn.Close()
		}
	}
}

// findEnd finds the leader of a partition and the end of its log, and retries until it has both. The
// history has no operations of this phase.
func findEnd(s *client.Script, c *client.Client, t kafka.Partition) (leader int, end int64) {
	for ; ; s.SleepFor(client.RetryAfter) {
		node, _, known := c.Leader(t)
		if !known {
			continue
		}
		resp, err := s.Call(c, node, kafka.ListOffsetsRequest(t, -1, checker.Latest))
		if err == nil && kafka.FirstOffsetResult(resp).ErrorCode == 0 {
			return node, kafka.FirstOffsetResult(resp).Offset
		}
		c.SetLeaderStale(t)
	}
}

// awaitRecord repeats a Fetch request until it returns records.
func awaitRecord(s *client.Script, c *client.Client, node int, req *kmsg.FetchRequest) {
	for ; ; s.SleepFor(time.Millisecond) {
		resp, err := s.Call(c, node, req)
		got, ok := resp.(*kmsg.FetchResponse)
		if ok && err == nil && len(got.Topics) > 0 && len(got.Topics[0].Partitions[0].RecordBatches) > 0 {
			return
		}
	}
}
