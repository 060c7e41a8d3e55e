package workload

import (
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/record"
)

// consumer reads its partitions until the workload stops. It has one fetcher for each node,
// which reads the partitions that this node leads.
type consumer struct {
	*environment
	client     *client
	process    int32
	params     ConsumerParams
	cursors    []*cursor
	stopsAtEnd bool // it stops at the high watermarks (final read)
	done       func()
	compressor *record.Compressor
	// gets all records that the application gets; nil: not needed
	onRecord func(topicPartition, record.Record)
	// gets the offsets that were deleted before they were read; nil: not needed
	onSkip  func(at topicPartition, from, to int64)
	onBatch func(topicPartition, record.Batch, *record.Compressor) // gets all batches, also markers; nil: not needed
}

// ConsumerParams are drawn for each consumer.
type ConsumerParams struct {
	Version           int16
	FetchSessions     bool
	MaxBytes          int32
	MaxPartitionBytes int32
	MaxWait           time.Duration
	Interval          time.Duration
	SeekEvery         int  // one fetch in this many begins at a random offset; 0: none
	ReadCommitted     bool `json:",omitempty"`
}

// cursor is the position of a consumer in a partition.
type cursor struct {
	topicPartition
	position      int64
	seeked        bool // the position was set on purpose, not reached by reading
	highWatermark int64
	fetchID       checker.ID
	fetching      bool  // a fetch is pending
	fetchSeeked   bool  // the pending fetch began at a position that was set on purpose
	fetchEpoch    int32 // leader epoch that the pending fetch names, or its session; -1: none
	resetting     bool  // the offsets of the log are being looked up
	hasRange      bool
	failedIn      *fetcher // the fetcher whose last fetch of it returned an error
}

// start starts a fetcher for each node.
func (c *consumer) start() {
	for node := range c.nodes {
		p := &fetcher{
			consumer:       c,
			node:           node,
			sessionOffsets: make([]int64, len(c.cursors)),
			sessionEpochs:  make([]int32, len(c.cursors)),
		}
		p.resetSession()
		p.step()
	}
}

// reachedEnd reports whether all partitions are read up to their high watermarks.
func (c *consumer) reachedEnd() bool {
	for _, p := range c.cursors {
		if !p.hasRange || p.position < p.highWatermark {
			return false
		}
	}
	return true
}

// seekSometimes sometimes moves the cursor to a random offset.
func (c *consumer) seekSometimes(p *cursor) {
	if c.params.SeekEvery > 0 && c.w.Rand.IntN(c.params.SeekEvery) == 0 && p.highWatermark > 0 {
		p.position, p.seeked = c.w.Rand.Int64N(p.highWatermark), true
	}
}

// handlePartition records the response for one partition in the history. It returns false if
// the response is an error.
func (c *consumer) handlePartition(p *cursor, x *kmsg.FetchResponseTopicPartition) bool {
	switch {
	case x.ErrorCode == kerr.OffsetOutOfRange.Code:
		c.history.OKFetch(p.fetchID, c.now(),
			checker.FetchResult{HighWatermark: checker.Unknown, LogStart: checker.Unknown, OutOfRange: true})
		c.resetOffset(p)
	case x.ErrorCode != 0:
		c.history.Fail(p.fetchID, c.now(), kerr.ErrorForCode(x.ErrorCode).Error())
		p.seeked = p.seeked || p.fetchSeeked
		c.client.setLeaderStale(p.topicPartition)
	default:
		c.readRecords(p, x)
		return true
	}
	return false
}

// readRecords records the fetched records and moves the cursor behind them.
func (c *consumer) readRecords(p *cursor, x *kmsg.FetchResponseTopicPartition) {
	f := checker.FetchResult{HighWatermark: x.HighWatermark, LogStart: checker.Unknown}
	if c.params.Version >= 5 {
		f.LogStart = x.LogStartOffset
	}
	if c.conditions.FlipsRecords && c.environment.params.HasGroups() && !keepIntactBatches(x, p.position) {
		c.history.Corrupt(p.fetchID, c.now(), "the first batch is damaged")
		p.seeked = true
		return
	}
	next, aborted := p.position, newAbortedFilter(x)
	for b, err := range record.Batches(x.RecordBatches) {
		if err != nil {
			break // the size limit cut off the last batch
		}
		if err := record.Check(b); err != nil {
			c.history.Corrupt(p.fetchID, c.now(), err.Error())
			p.position, p.seeked = b.NextOffset(), true
			return
		}
		epoch := b.PartitionLeaderEpoch()
		if c.params.Version >= 9 && p.fetchEpoch >= 0 && epoch > p.fetchEpoch && !c.conditions.FlipsRecords {
			c.reportError("%s fetched from %s-%d in leader epoch %d, and got a record of epoch %d instead of "+
				"FENCED_LEADER_EPOCH", c.client.name, p.topic, p.index, p.fetchEpoch, epoch)
		}
		if b.NextOffset() <= next { // the checksum does not cover the base offset
			c.history.Corrupt(p.fetchID, c.now(),
				fmt.Sprintf("fetched records %d to %d instead of %d", b.BaseOffset(), b.LastOffset(), next))
			p.position, p.seeked = next+int64(b.Count()), true
			return
		}
		if b.Count() == 0 { // its records are lost on all replicas: the history must not have them either
			next, p.seeked = b.NextOffset(), true
			break
		}
		c.noteBatch(p.topicPartition, b)
		if c.onBatch != nil {
			c.onBatch(p.topicPartition, b, c.compressor)
		}
		if aborted.removes(b) || b.IsControl() {
			next = b.NextOffset()
			continue
		}
		for r, err := range record.Records(b, c.compressor, 0) {
			if err != nil {
				c.history.Corrupt(p.fetchID, c.now(), err.Error())
				return
			}
			if r.Offset >= next {
				c.checkRecord(p.topicPartition, b, r)
				f.Records = append(f.Records, checkerRecord(r, r.Offset))
				if c.onRecord != nil {
					c.onRecord(p.topicPartition, r)
				}
				if c.params.ReadCommitted {
					c.txns.checkVisible(c.environment, c.client.name, p.topicPartition, r.Offset,
						checkerRecord(r, r.Offset).Value)
				}
				next = r.Offset + 1
			}
		}
	}
	p.position, p.highWatermark = next, max(p.highWatermark, x.HighWatermark)
	c.noteEnd(p.topicPartition, x.HighWatermark)
	c.history.OKFetch(p.fetchID, c.now(), f)
}

// keepIntactBatches cuts the records of a response off before the first damaged batch, so that it is fetched again
// until it is repaired. Groups and transactions cannot skip it: it may be a marker, or must be processed exactly once.
// It reports false if that is the first batch, which must contain the offset from.
func keepIntactBatches(x *kmsg.FetchResponseTopicPartition, from int64) bool {
	size := 0
	for b, err := range record.Batches(x.RecordBatches) {
		if err != nil {
			break // the size limit cut off the last batch
		}
		isNext := b.BaseOffset() == from || (size == 0 && b.BaseOffset() < from && from < b.NextOffset())
		if !isNext || record.Check(b) != nil {
			x.RecordBatches = x.RecordBatches[:size]
			return size > 0
		}
		size, from = size+len(b), b.NextOffset()
	}
	return true
}

// resetOffset moves the cursor to the start of the log after OFFSET_OUT_OF_RANGE.
func (c *consumer) resetOffset(p *cursor) {
	p.resetting = true
	c.client.listOffset(c.process, p.topicPartition, checker.Earliest, func(offset int64, ok bool) {
		if ok && offset > p.position {
			if c.onSkip != nil {
				c.onSkip(p.topicPartition, p.position, offset)
			}
			p.position, p.seeked = offset, true
		}
		c.w.After(c.w.RandomDuration(0, retryAfter), func() { p.resetting = false })
	})
}

// findRange looks up the start and the end of a partition's log and retries until it knows
// both. A leader does not know the end at once after its election.
func (c *consumer) findRange(p *cursor) {
	again := func() { c.w.After(retryAfter, func() { c.findRange(p) }) }
	p.resetting = true
	c.client.listOffset(c.process, p.topicPartition, checker.Earliest, func(first int64, ok bool) {
		if !ok {
			again()
			return
		}
		c.client.listOffset(c.process, p.topicPartition, checker.Latest, func(end int64, ok bool) {
			if !ok {
				again()
				return
			}
			p.position, p.seeked, p.highWatermark = max(p.position, first), true, end
			p.resetting, p.hasRange = false, true
		})
	})
}
