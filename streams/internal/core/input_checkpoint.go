package core

import (
	"encoding/base64"
	"strings"
)

// The metadata of a committed offset has what a task needs to continue in the same order:
//
//	the position of the task, input.taken, and for each lane of a repartition topic:
//	its next offset, and a lower bound of its next position
//
// Brokers accept 4,096 bytes by default, so with many lanes the bounds lose partition and offset.
const (
	checkpointPrefix = "go-streams-1:"
	maxExactLanes    = 100
)

func (t *Task) checkpoint(in *input) Commit {
	offset := in.offset()
	if !t.spec.Stage.IsOrdered && !in.source.IsInternal() {
		return Commit{Offset: offset}
	}
	data := appendNumbers(t.now.appendTo(nil, 0), in.taken-t.now.Time)
	for _, l := range in.lanes {
		if !in.source.IsInternal() {
			break
		}
		data = appendNumbers(data, max(0, l.next-offset))
		if len(in.lanes) <= maxExactLanes {
			data = l.first().appendTo(data, t.now.Time)
		} else {
			data = appendNumbers(data, l.first().Time-t.now.Time, int64(l.first().Rank))
		}
	}
	header := appendNumbers(nil, int64(len(in.lanes)))
	return Commit{offset, checkpointPrefix + base64.RawStdEncoding.EncodeToString(append(header, data...))}
}

// resume empties an input, and continues at a commit. Metadata of other programs is ignored.
func (t *Task) resume(in *input, c Commit) {
	*in = input{source: in.source, partition: in.partition, rank: in.rank, committed: c.Offset}
	in.lane(0).blocks = t.spec.Stage.IsOrdered && !in.source.IsInternal()
	for i := range t.worker.Plan.Senders[in.source] {
		in.lane(i + 1).blocks = true
	}
	text, isOwn := strings.CutPrefix(c.Metadata, checkpointPrefix)
	data, err := base64.RawStdEncoding.DecodeString(text)
	if !isOwn || err != nil {
		return
	}
	r := numberReader{rest: data}
	lanes, now := r.number(), r.position(0)
	t.now.advance(now)
	in.taken = now.Time + r.number()
	if !in.source.IsInternal() {
		in.newest = in.taken
		in.lanes[0].bound = Position{in.newest, in.rank, in.partition.Index, c.Offset}
		return
	}
	for n := 0; n < int(min(lanes, maxLanes)) && !r.failed; n++ {
		l := in.lane(n)
		l.next = c.Offset + r.number()
		if lanes <= maxExactLanes {
			l.bound = r.position(now.Time)
		} else {
			l.bound = Position{Time: now.Time + r.number(), Rank: int32(r.number())}
		}
	}
}
