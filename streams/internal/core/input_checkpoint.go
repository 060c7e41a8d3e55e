package core

import (
	"encoding/base64"
	"fmt"
	"strconv"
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

// metadata is that of a committed offset. Its fields are separated by colons.
type metadata struct {
	order   string // see above
	version string // that has processed the records before the offset
	filler  string // the version that fills tables from these records; "" if none does
	filled  int64  // the next offset of that fill, to which order then belongs
}

func (m metadata) String() string {
	text := checkpointPrefix + m.order + ":" + m.version
	if m.filler != "" {
		text += fmt.Sprintf(":%s:%d", m.filler, m.filled)
	}
	return text
}

// parseMetadata returns zero for the metadata of other programs.
func parseMetadata(text string) metadata {
	text, isOwn := strings.CutPrefix(text, checkpointPrefix)
	if !isOwn {
		return metadata{}
	}
	fields := strings.Split(text+":::", ":")
	filled, err := strconv.ParseInt(fields[3], 10, 64)
	if err != nil {
		return metadata{order: fields[0], version: fields[1]}
	}
	return metadata{fields[0], fields[1], fields[2], filled}
}

func (t *Task) checkpoint(in *input) Commit {
	offset, version := in.offset(), t.worker.Plan.Version.ID
	order := t.encodeOrder(in, offset)
	if in.unfilled(offset) > 0 {
		return Commit{in.fill.end, metadata{order, in.fill.version, version, offset}.String()}
	}
	return Commit{offset, metadata{order: order, version: version}.String()}
}

func (t *Task) encodeOrder(in *input, offset int64) string {
	if !t.spec.Stage.IsOrdered && !in.source.IsInternal() {
		return ""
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
	return base64.RawStdEncoding.EncodeToString(append(header, data...))
}

// resume empties an input, and continues at a commit. It returns the position that the task had.
func (t *Task) resume(in *input, c Commit) Position {
	*in = input{source: in.source, partition: in.partition, rank: in.rank, committed: c.Offset}
	in.lane(0).blocks = t.spec.Stage.IsOrdered && !in.source.IsInternal()
	for i := range t.worker.Plan.Senders[in.source] {
		in.lane(i + 1).blocks = true
	}
	data, err := base64.RawStdEncoding.DecodeString(parseMetadata(c.Metadata).order)
	if err != nil || len(data) == 0 {
		return Position{}
	}
	r := numberReader{rest: data}
	lanes, now := r.number(), r.position(0)
	in.taken = now.Time + r.number()
	if !in.source.IsInternal() {
		in.newest = in.taken
		in.lanes[0].bound = Position{in.newest, in.rank, in.partition.Index, c.Offset}
		return now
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
	return now
}
