package tracing

import (
	"strconv"
	"strings"

	"odradek/node/record"
	"odradek/sim/world"
)

// span is a part of a log. Its batches are known once they are on disk.
type span struct {
	from, to int64
	epoch    int32 // leader epoch of the replica when it appended the part
	leader   int   // in that epoch
	batches  []batch
}

// batch is a batch that was found on disk. With epoch -1 it stands for batches that were never
// written.
type batch struct {
	batchID
	epoch int32
}

// batchID identifies a batch of a leader epoch on all nodes.
type batchID struct {
	crc        uint32
	base, next int64
}

// filePosition is the position in a file of the batch with an offset.
type filePosition struct {
	file   string
	offset int64
	at     int
}

// readWritten reads the batches of all spans that are on disk now.
func (x *replica) readWritten(p *partitionTrace, n *world.Node, written int64) {
	for len(x.spans) > 0 && x.spans[0].to <= written {
		s := x.spans[0]
		s.batches, _ = p.readBatches(n, x, s.from, s.to)
		x.spans = x.spans[1:]
	}
}

// readBeforeEnd reads the batches on disk before a process ends. It returns the spans of which
// a part is not on disk; the next process may find that part in a journal.
func (p *partitionTrace) readBeforeEnd(n *world.Node, x *replica) (unwritten []*span) {
	for _, s := range x.spans {
		var end int64
		s.batches, end = p.readBatches(n, x, s.from, s.to)
		if end < s.to {
			s.batches = append(s.batches, batch{batchID: batchID{0, end, s.to}, epoch: -1})
			unwritten = append(unwritten, s)
		}
	}
	x.spans = nil
	return unwritten
}

// fillFrom completes a span with batches of a log that the next process has found.
func (s *span) fillFrom(log *span) {
	last := len(s.batches) - 1
	lacks := s.batches[last]
	s.batches = s.batches[:last]
	for _, b := range log.batches {
		if b.base >= lacks.base && b.next <= lacks.next {
			s.batches = append(s.batches, b)
			lacks.base = b.next
		}
	}
	if lacks.base < lacks.next {
		s.batches = append(s.batches, lacks)
	}
}

// readLog reads all batches of a log.
func (p *partitionTrace) readLog(n *world.Node, x *replica, end int64) *span {
	x.readPosition = filePosition{}
	s := &span{to: end}
	s.batches, _ = p.readBatches(n, x, 0, end)
	return s
}

// readBatches reads the batches of a log between two offsets. It returns the end of the last
// one found.
func (p *partitionTrace) readBatches(n *world.Node, x *replica, from, to int64) (found []batch, end int64) {
	end = from
	n.Disk().EachWritten(world.DataDir+"/"+p.name, func(name string, data []byte) {
		digits, is := strings.CutSuffix(name, ".log")
		base, err := strconv.ParseInt(digits, 10, 64)
		if !is || err != nil || end >= to || base > end {
			return
		}
		at := 0
		if x.readPosition.file == name && x.readPosition.offset == end && x.readPosition.at <= len(data) {
			at = x.readPosition.at
		}
		for b, err := range record.Batches(data[at:]) {
			if err != nil || len(b) < record.HeaderSize || end >= to || b.BaseOffset() > end {
				return
			}
			at += len(b)
			if b.BaseOffset() < end {
				continue
			}
			found = append(found, batch{batchID{b.CRC(), b.BaseOffset(), b.NextOffset()}, b.PartitionLeaderEpoch()})
			end = b.NextOffset()
			x.readPosition = filePosition{name, end, at}
		}
	})
	return found, end
}
