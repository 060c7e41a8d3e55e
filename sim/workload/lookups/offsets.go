package lookups

import (
	"fmt"
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// The result of a lookup depends on the bounds of the log at that moment. So a round encloses the lookup in requests
// for the bounds. All name the same leader epoch, in which the bounds only grow:
//
//	latest -> by timestamp, largest timestamp, or end of a leader epoch -> earliest -> latest

// Values of ListOffsets in place of a timestamp, beside those of package checker.
const (
	earliestLocal         = -4 // KIP-405
	latestTiered          = -5 // KIP-1005
	earliestPendingUpload = -6 // KIP-1023
)

// lookupRound asks one node about all partitions that it leads.
type lookupRound struct {
	*lookups
	script    *client.Script
	node      int
	isolation int8
	parts     []*lookupPart // without an error so far
}

// lookupPart is one partition of a round.
type lookupPart struct {
	kafka.Partition
	epoch int32
	// During the lookup the log had all records in [start, minEnd), and none before minStart was visible. Its high
	// watermark was at most maxEnd.
	minStart, start, minEnd, maxEnd int64

	check func(knownLog) string // returns what is wrong with the result, or ""
}

// run plays one round after the other.
func (x *lookups) run(s *client.Script) {
	for {
		x.lookUp(s)
		x.pause(s)
	}
}

// lookUp plays a round.
func (x *lookups) lookUp(s *client.Script) {
	r := &lookupRound{lookups: x, script: s, node: -1, isolation: int8(x.World.Rand.IntN(2))}
	first := x.World.Rand.IntN(len(x.partitions))
	for _, t := range slices.Concat(x.partitions[first:], x.partitions[:first]) {
		node, epoch, known := x.client.Leader(t)
		if known && (r.node < 0 || node == r.node) {
			r.node, r.parts = node, append(r.parts, &lookupPart{Partition: t, epoch: epoch})
		}
	}
	search := world.OneOf(x.World.Rand, r.searchTime, r.searchTime, r.searchEpoch, r.useWrongEpoch)
	noteEnd := func(p *lookupPart, _ int64, got kafka.OffsetResult) {
		if p.epoch >= 0 && got.LeaderEpoch != p.epoch {
			r.ReportError("%v is led in epoch %d, but its end has epoch %d", p.ForChecker(), p.epoch, got.LeaderEpoch)
		}
		p.epoch, p.minEnd = got.LeaderEpoch, got.Offset
	}
	if r.listOffsets(always(checker.Latest), r.isolation, noteEnd) {
		search()
	}
}

func always(timestamp int64) func(*lookupPart) int64 {
	return func(*lookupPart) int64 { return timestamp }
}

// send sends a request for all parts. handle gets the response, and returns the parts without an error. If no part
// was left, send returns false: the round has ended.
func (r *lookupRound) send(req kmsg.Request, handle func(kmsg.Response) []*lookupPart) bool {
	if len(r.parts) == 0 {
		return false
	}
	resp, err := r.script.Call(r.client, r.node, req)
	var left []*lookupPart
	if err == nil {
		left = handle(resp)
	}
	for _, p := range r.parts {
		if !slices.Contains(left, p) {
			r.client.SetLeaderStale(p.Partition)
		}
	}
	r.parts = left
	return true
}

// part returns the part for a partition of a response, or nil.
func (r *lookupRound) part(topic string, index int32) *lookupPart {
	for _, p := range r.parts {
		if p.Topic == topic && p.Index == index {
			return p
		}
	}
	r.ReportError("%s got a result for %s-%d, which it has not requested", r.client.Name, topic, index)
	return nil
}

// listOffsets sends a ListOffsets request, and passes each result without an error to handle. It returns false
// if the round has ended.
func (r *lookupRound) listOffsets(
	timestampOf func(*lookupPart) int64, isolation int8, handle func(*lookupPart, int64, kafka.OffsetResult),
) bool {
	req := kmsg.NewPtrListOffsetsRequest()
	req.ReplicaID, req.IsolationLevel = -1, isolation
	minVersion, requested := int16(5), map[*lookupPart]int64{}
	for _, p := range r.parts {
		requested[p] = timestampOf(p)
		if special := requested[p]; special <= checker.MaxTimestamp {
			minVersion = max(minVersion, []int16{7, 8, 9, 11}[checker.MaxTimestamp-special])
		}
		kafka.AddOffsetsPartition(req, p.Partition, p.epoch, requested[p])
	}
	req.Version = r.RandomVersion(req, minVersion)
	return r.send(req, func(resp kmsg.Response) (left []*lookupPart) {
		for _, t := range resp.(*kmsg.ListOffsetsResponse).Topics {
			for _, got := range t.Partitions {
				if p := r.part(t.Topic, got.Partition); p != nil && got.ErrorCode == 0 {
					handle(p, requested[p], got)
					left = append(left, p)
				}
			}
		}
		return left
	})
}

// searchTime looks up a timestamp in each partition.
func (r *lookupRound) searchTime() {
	addCheck := func(p *lookupPart, timestamp int64, got kafka.OffsetResult) {
		p.check = func(l knownLog) string {
			if problem := r.checkSearch(l, p, timestamp, got); problem != "" {
				return fmt.Sprintf("the timestamp %d gave offset %d, timestamp %d and leader epoch %d, but %s",
					timestamp, got.Offset, got.Timestamp, got.LeaderEpoch, problem)
			}
			return ""
		}
	}
	if r.listOffsets(r.randomTimestamp, r.isolation, addCheck) {
		r.findBounds()
	}
}

// randomTimestamp returns a special value or a time. Most times are those of a record, or next to it.
func (r *lookupRound) randomTimestamp(p *lookupPart) int64 {
	rng, l := r.World.Rand, r.knownLogs[p.Partition]
	switch {
	case rng.IntN(4) == 0:
		return checker.MaxTimestamp
	case rng.IntN(4) == 0 || len(l) == 0:
		return world.OneOf(rng, 0, r.WallClock()-rng.Int64N(3000), math.MaxInt64, latestTiered, earliestPendingUpload)
	}
	return max(world.OneOf(rng, world.OneOf(rng, l...).timestamps...)+rng.Int64N(3)-1, 0)
}

// checkSearch returns what is wrong with the result of a search for a timestamp, or "".
func (r *lookupRound) checkSearch(l knownLog, p *lookupPart, timestamp int64, got kafka.OffsetResult) string {
	limit, searchedTo := p.maxEnd, p.minEnd
	if r.isolation == 1 {
		limit = l.maxLastStable(p.start, p.maxEnd)
	}
	if got.Offset >= 0 {
		searchedTo = min(searchedTo, got.Offset)
	}
	if timestamp == checker.MaxTimestamp {
		timestamp = max(got.Timestamp, 0)
		if later := l.firstAtTime(p.start, p.minEnd, timestamp+1); later >= 0 {
			return fmt.Sprintf("offset %d has a larger timestamp", later)
		}
	}
	switch b := l.at(got.Offset); {
	case timestamp < 0 && got.Offset == -1:
		return ""
	case timestamp < 0 && r.Params.IsTiered() && got.Offset >= p.minStart-1:
		return ""
	case timestamp < 0:
		return "it is not tiered"
	case got.Offset == -1:
	case got.Offset < p.minStart || got.Offset >= limit:
		return fmt.Sprintf("only offsets in [%d, %d) were visible", p.minStart, limit)
	case got.Timestamp < timestamp:
		return "that is too early"
	case b != nil && b.timestamps[got.Offset-b.BaseOffset()] != got.Timestamp:
		return "the record has another timestamp"
	case b != nil && got.Offset >= p.start && b.PartitionLeaderEpoch() != got.LeaderEpoch:
		return fmt.Sprintf("the record has leader epoch %d", b.PartitionLeaderEpoch())
	}
	if earlier := l.firstAtTime(p.start, searchedTo, timestamp); earlier >= 0 {
		return fmt.Sprintf("offset %d is the first with such a timestamp", earlier)
	}
	return ""
}

// findBounds looks up the start and the end of each log after the lookup.
func (r *lookupRound) findBounds() {
	earliest := world.OneOf[int64](r.World.Rand, checker.Earliest, earliestLocal)
	if r.Params.IsTiered() {
		earliest = checker.Earliest
	}
	if !r.listOffsets(always(earliest), r.isolation, r.noteStart) {
		return
	}
	r.listOffsets(always(checker.Latest), 0, func(p *lookupPart, _ int64, got kafka.OffsetResult) {
		p.maxEnd = got.Offset
		r.checks = append(r.checks, func() { r.checkPart(p) })
	})
}

// noteStart handles the start of a log.
func (r *lookupRound) noteStart(p *lookupPart, _ int64, got kafka.OffsetResult) {
	if last := r.starts[p.Partition]; last.epoch == p.epoch {
		p.minStart = last.offset
	}
	p.start, r.starts[p.Partition] = got.Offset, epochOffset{p.epoch, got.Offset}
	b := r.knownLogs[p.Partition].at(p.start)
	isInStore := r.Params.IsTiered() && got.LeaderEpoch == -1 // after DeleteRecords
	if b != nil && !isInStore && p.start < p.minEnd && b.PartitionLeaderEpoch() != got.LeaderEpoch {
		r.ReportError("%v begins at offset %d, which has leader epoch %d instead of %d",
			p.ForChecker(), p.start, b.PartitionLeaderEpoch(), got.LeaderEpoch)
	}
}

// checkPart compares the results for a partition with its log.
func (r *lookupRound) checkPart(p *lookupPart) {
	l, problem := r.knownLogs[p.Partition], ""
	switch {
	case p.start < p.minStart || p.maxEnd < p.minEnd || p.maxEnd < p.start:
		problem = fmt.Sprintf("the log was [%d, %d) and then [%d, %d)", p.minStart, p.minEnd, p.start, p.maxEnd)
	case r.isolation == 1 && p.minEnd > l.maxLastStable(p.start, p.maxEnd):
		problem = fmt.Sprintf("the end for read_committed was %d, which is behind an open transaction", p.minEnd)
	case p.check != nil:
		problem = p.check(l)
	}
	if problem != "" {
		r.ReportError("%v in leader epoch %d, with isolation level %d: %s",
			p.ForChecker(), p.epoch, r.isolation, problem)
	}
}
