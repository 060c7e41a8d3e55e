package logs

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/internal/wholebatch"
	"odradek/node/record"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// Consumer reads its partitions until the workload stops. It has one fetcher for each node,
// which reads the partitions that this node leads.
type Consumer struct {
	*client.Env
	checks     *ReadChecks
	Client     *client.Client
	process    int32
	params     workload.ConsumerParams
	cursors    []*Cursor
	stopsAtEnd bool // it stops at the high watermarks (final read)
	done       func()
	compressor *record.Compressor
	// gets all records that the application gets; nil: not needed
	OnRecord func(kafka.Partition, record.Record)
	// gets the offsets that were deleted before they were read; nil: not needed
	OnSkip  func(at kafka.Partition, from, to int64)
	OnBatch func(kafka.Partition, record.Batch, *record.Compressor) // gets all batches, also markers; nil: not needed
}

// Cursor is the position of a consumer in a partition.
type Cursor struct {
	kafka.Partition
	Position      int64
	Seeked        bool // the position was set on purpose, not reached by reading
	HighWatermark int64
	FetchID       checker.ID
	fetching      bool  // a fetch is pending
	FetchSeeked   bool  // the pending fetch began at a position that was set on purpose
	FetchEpoch    int32 // leader epoch that the pending fetch names, or its session; -1: none
	Resetting     bool  // the offsets of the log are being looked up
	hasRange      bool
	failedIn      *fetcher // the fetcher whose last fetch of it returned an error
}

// Start starts a fetcher for each node.
func (c *Consumer) Start() {
	for node := range c.Nodes {
		p := &fetcher{
			Consumer:       c,
			node:           node,
			sessionOffsets: make([]int64, len(c.cursors)),
			sessionEpochs:  make([]int32, len(c.cursors)),
		}
		p.resetSession()
		p.step()
	}
}

// reachedEnd reports whether all partitions are read up to their high watermarks.
func (c *Consumer) reachedEnd() bool {
	for _, p := range c.cursors {
		if !p.hasRange || p.Position < p.HighWatermark {
			return false
		}
	}
	return true
}

// seekSometimes sometimes moves the cursor to a random offset.
func (c *Consumer) seekSometimes(p *Cursor) {
	if c.params.SeekEvery > 0 && c.World.Rand.IntN(c.params.SeekEvery) == 0 && p.HighWatermark > 0 {
		p.Position, p.Seeked = c.World.Rand.Int64N(p.HighWatermark), true
	}
}

// HandlePartition records the response for one partition in the history. It returns false if
// the response is an error.
func (c *Consumer) HandlePartition(p *Cursor, x *kmsg.FetchResponseTopicPartition) bool {
	switch {
	case x.ErrorCode == kerr.OffsetOutOfRange.Code:
		c.History.OKFetch(p.FetchID, c.Now(),
			checker.FetchResult{HighWatermark: checker.Unknown, LogStart: checker.Unknown, OutOfRange: true})
		c.StartScript(func(s *client.Script) { c.resetOffset(s, p) })
	case x.ErrorCode != 0:
		c.History.Fail(p.FetchID, c.Now(), kerr.ErrorForCode(x.ErrorCode).Error())
		p.Seeked = p.Seeked || p.FetchSeeked
		c.Client.SetLeaderStale(p.Partition)
	default:
		c.ReadRecords(p, x)
		return true
	}
	return false
}

// ReadRecords records the fetched records and moves the cursor behind them.
func (c *Consumer) ReadRecords(p *Cursor, x *kmsg.FetchResponseTopicPartition) {
	f := checker.FetchResult{HighWatermark: x.HighWatermark, LogStart: checker.Unknown}
	if c.params.Version >= 5 {
		f.LogStart = x.LogStartOffset
	}
	if c.FlipsRecords() && c.Env.Params.HasGroups() && !kafka.KeepIntactBatches(x, p.Position) {
		c.History.Corrupt(p.FetchID, c.Now(), "the first batch is damaged")
		p.Seeked = true
		return
	}
	next, aborted := p.Position, kafka.NewAbortedFilter(x)
	for b, err := range record.Batches(x.RecordBatches) {
		if err != nil {
			break // the size limit cut off the last batch
		}
		if err := record.Check(b); err != nil {
			c.History.Corrupt(p.FetchID, c.Now(), err.Error())
			p.Position, p.Seeked = b.NextOffset(), true
			return
		}
		epoch := b.PartitionLeaderEpoch()
		if c.params.Version >= 9 && p.FetchEpoch >= 0 && epoch > p.FetchEpoch && !c.FlipsRecords() {
			c.ReportError("%s fetched from %s-%d in leader epoch %d, and got a record of epoch %d instead of "+
				"FENCED_LEADER_EPOCH", c.Client.Name, p.Topic, p.Index, p.FetchEpoch, epoch)
		}
		if b.NextOffset() <= next { // the checksum does not cover the base offset
			c.History.Corrupt(p.FetchID, c.Now(),
				fmt.Sprintf("fetched records %d to %d instead of %d", b.BaseOffset(), b.LastOffset(), next))
			p.Position, p.Seeked = next+int64(b.Count()), true
			return
		}
		if b.Count() == 0 { // its records are lost on all replicas: the history must not have them either
			next, p.Seeked = b.NextOffset(), true
			break
		}
		if c.checks.Batch != nil {
			c.checks.Batch(c.Client.Name, p.Partition, b, c.compressor)
		}
		if c.OnBatch != nil {
			c.OnBatch(p.Partition, b, c.compressor)
		}
		if aborted.Removes(b) || b.IsControl() {
			next = b.NextOffset()
			continue
		}
		for r, err := range wholebatch.Records(b, c.compressor, 0) {
			if err != nil {
				c.History.Corrupt(p.FetchID, c.Now(), err.Error())
				return
			}
			if r.Offset >= next {
				c.CheckRecord(p.Partition, b, r)
				f.Records = append(f.Records, client.CheckerRecord(r, r.Offset))
				if c.OnRecord != nil {
					c.OnRecord(p.Partition, r)
				}
				if c.params.ReadCommitted && c.checks.Committed != nil {
					c.checks.Committed(c.Client.Name, p.Partition, r)
				}
				next = r.Offset + 1
			}
		}
	}
	p.Position, p.HighWatermark = next, max(p.HighWatermark, x.HighWatermark)
	c.NoteEnd(p.Partition, x.HighWatermark)
	c.History.OKFetch(p.FetchID, c.Now(), f)
}

// resetOffset moves the cursor to the start of the log after OFFSET_OUT_OF_RANGE.
func (c *Consumer) resetOffset(s *client.Script, p *Cursor) {
	p.Resetting = true
	offset, ok := c.Client.ListOffset(s, c.process, p.Partition, checker.Earliest)
	if ok && offset > p.Position {
		if c.OnSkip != nil {
			c.OnSkip(p.Partition, p.Position, offset)
		}
		p.Position, p.Seeked = offset, true
	}
	s.SleepBetween(0, client.RetryAfter)
	p.Resetting = false
}

// findRange looks up the start and the end of a partition's log and retries until it knows
// both. A leader does not know the end at once after its election.
func (c *Consumer) findRange(s *client.Script, p *Cursor) {
	p.Resetting = true
	for ; ; s.SleepFor(client.RetryAfter) {
		first, ok := c.Client.ListOffset(s, c.process, p.Partition, checker.Earliest)
		if !ok {
			continue
		}
		end, ok := c.Client.ListOffset(s, c.process, p.Partition, checker.Latest)
		if ok {
			p.Position, p.Seeked, p.HighWatermark = max(p.Position, first), true, end
			p.Resetting, p.hasRange = false, true
			return
		}
	}
}
