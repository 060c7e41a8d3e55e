package core

import (
	"slices"
	"time"
)

// A time jumps if it is later than all before it in its partition by more than smallJump and the
// longest grace period. The next records decide: if one of them is before the jump, it was an outlier.
const (
	smallJump      = time.Minute // one record confirms it
	largeJump      = 180 * 24 * time.Hour
	largeConfirmed = 10   // the records that confirm a large jump
	maxUnconfirmed = 1000 // records without a decision, at which a jump counts as an outlier
)

// nearPresent limits the jumps that need no confirmation; see isPlausibleJump.
const nearPresent = 24 * time.Hour

// TimeKind says what the time of a record is worth.
type TimeKind int8

// The kinds of times.
const (
	EventTime    TimeKind = iota
	FallbackTime          // a timestamp in place of the event time; it confirms no jump
	InvalidTime           // it does not advance the watermark
)

type timedRecord struct {
	*Record
	kind TimeKind
}

// MaxTime is the start of the year 2262, in milliseconds. franz-go cannot write later timestamps.
const MaxTime = 9_214_646_400_000

// enqueueExternal gives the records of an input topic their times and positions.
func (t *Task) enqueueExternal(in *input, b Batch) {
	in.lastBatch = t.Host().Now()
	t.Operator = in.source.Readers[0].Operator
	t.stop(in.source.checkPartitioner(b, t.spec.Stage.Partitions))
	for i := range b.Records {
		r := &b.Records[i]
		t.Origin = Origin{Topic: b.From.Topic, Record: r}
		timed := timedRecord{r, t.setTime(in, r)}
		if len(in.unconfirmed) == 0 && !t.isJump(in, timed) {
			in.add(r, timed.kind != InvalidTime)
		} else {
			in.unconfirmed = append(in.unconfirmed, timed)
			t.resolveJumps(in)
		}
	}
}

// setTime sets the event time of a record.
func (t *Task) setTime(in *input, r *Record) (kind TimeKind) {
	mayMatter := r.Time > in.newest || len(in.unconfirmed) > 0
	if in.source.Time != nil {
		r.Time, kind = in.source.Time(r)
	} else if t.worker.Plan.SkipsBadRecords && mayMatter && !in.source.IsDecodable(r) {
		return InvalidTime
	}
	if r.Time < 0 || r.Time >= MaxTime {
		return InvalidTime
	}
	return kind
}

func (t *Task) tolerance() int64 { return smallJump.Milliseconds() + t.worker.Plan.LongestGrace }

func (t *Task) isJump(in *input, r timedRecord) bool {
	return r.kind != InvalidTime && t.spec.Stage.IsOrdered && r.Time > in.newest+t.tolerance()
}

func (in *input) add(r *Record, advancesTime bool) {
	if advancesTime {
		in.newest = max(in.newest, r.Time)
	}
	at := Position{in.newest, in.rank, in.partition.Index, r.Offset}
	if in.unfilled(r.Offset) > 0 && in.fill.goesFirst {
		at.Time = 0
	}
	in.lanes[0].add(r, at)
	at.Offset++
	in.lanes[0].bound.advance(at)
}

// resolveJumps lets unconfirmed records be processed, up to a jump without a decision. An outlier keeps
// its time, but its position is that of its neighbours.
func (t *Task) resolveJumps(in *input) {
	for len(in.unconfirmed) > 0 {
		first := in.unconfirmed[0]
		if !t.isJump(in, first) {
			in.release(first.kind != InvalidTime)
			continue
		}
		isReal, isDecided := t.classifyJump(in)
		if !isDecided {
			return
		}
		if !isReal {
			t.reportOutlier(in, first.Record)
		}
		in.release(isReal)
	}
}

func (in *input) release(advancesTime bool) {
	in.add(in.unconfirmed[0].Record, advancesTime)
	in.unconfirmed, in.isReported = in.unconfirmed[1:], false
}

func (t *Task) classifyJump(in *input) (isReal, isDecided bool) {
	first, missing := in.unconfirmed[0], 1
	if in.newest > 0 && first.Time > in.newest+largeJump.Milliseconds() {
		missing = largeConfirmed
	}
	for _, r := range in.unconfirmed[1:] {
		if r.kind != EventTime {
			continue
		}
		if r.Time < first.Time-t.tolerance() {
			return false, true
		}
		missing--
		if missing == 0 {
			return true, true
		}
	}
	return false, len(in.unconfirmed) > maxUnconfirmed
}

func (t *Task) reportOutlier(in *input, r *Record) {
	t.Counts.Outliers++
	if isLogged(t.Counts.Outliers) {
		t.worker.Log.Warn("a record is far ahead of the next ones: it is processed, but does not advance the watermark",
			"partition", in.partition, "offset", r.Offset, "event_time", formatTime(r.Time), "count", t.Counts.Outliers)
	}
}

// isPlausibleJump reports whether a jump at the end of a quiet partition needs no further confirmation.
// It needs one if it leads into the future, or if it is a single record that is far from both the present and
// newest. That is the latest time of the related inputs, if it is positive.
func (t *Task) isPlausibleJump(in *input, newest int64) bool {
	first, now := in.unconfirmed[0], t.Host().Now().UnixMilli()
	isFuture := first.Time > max(newest, now)+nearPresent.Milliseconds()
	isLarge := newest > 0 && first.Time > newest+largeJump.Milliseconds() && first.Time < now-nearPresent.Milliseconds()
	isConfirmed := slices.ContainsFunc(in.unconfirmed[1:], func(r timedRecord) bool { return r.kind == EventTime })
	mustWait := isFuture || (isLarge && !isConfirmed)
	if mustWait && !in.isReported {
		in.isReported = true
		t.worker.Log.Warn("a record at the end of a partition is far ahead of all others: it waits for the next ones",
			"partition", in.partition, "offset", first.Offset, "event_time", formatTime(first.Time))
	}
	return !mustWait
}

func formatTime(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339) }
