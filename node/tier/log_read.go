package tier

import (
	"fmt"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/storage/producers"
)

// MaxReadAhead is how many blocks are loaded ahead of a consumer that reads one partition.
const MaxReadAhead = 32

// Records are whole batches of one block.
type Records struct {
	Batches   []byte // must not be changed
	End       int64  // the offset after them
	Aborted   []Aborted
	IsAtBlock bool // they begin with their block, so that the reader has probably come from the one before
}

// Read returns the rest of the block with an offset, without batches that reach limit. If the log has a gap there, it
// returns the next block. There are no batches at the end of the log.
func (l *Log) Read(from, limit int64) (Records, error) {
	segment, err := l.segmentAt(from)
	if segment == nil {
		return Records{End: from}, err
	}
	x, err := l.index(segment)
	if err != nil {
		return Records{}, err
	}
	b := &x.blocksFrom(from)[0]
	data, err := l.batches(segment, b)
	if err != nil {
		return Records{}, err
	}
	r := Records{End: from, IsAtBlock: from <= b.Base}
	skipped, size := 0, 0
	for batch, err := range record.Batches(data) {
		if err != nil {
			return Records{}, fmt.Errorf("%s: %w: %w", KeyOf(l.Key, segment), ErrDamaged, err)
		}
		if batch.LastOffset() < from {
			skipped += len(batch)
			continue
		}
		if batch.LastOffset() >= limit {
			break
		}
		size, r.End = size+len(batch), batch.NextOffset()
	}
	r.Batches = data[skipped : skipped+size]
	for _, a := range x.aborted {
		if a.Marker >= from && a.FirstOffset < r.End {
			r.Aborted = append(r.Aborted, a)
		}
	}
	return r, nil
}

// ReadAhead starts to load a number of blocks with offsets in [from, to), as far as the cache has room.
func (l Log) ReadAhead(from, to int64, blocks int) {
	l.Task = nil
	for blocks > 0 && from < to && l.Client.mayReadAhead() {
		segment, _ := l.segmentAt(from) // the reader gets the error when it is there
		if segment == nil {
			return
		}
		blocks -= l.loadBlocks(segment, from, to, blocks)
		from = segment.End
	}
}

// loadBlocks is ReadAhead for one segment. It returns the number of its blocks from the offset on, or an estimate.
func (l *Log) loadBlocks(segment *meta.RemoteObject, from, to int64, most int) int {
	x, err := l.index(segment)
	if err != nil {
		return 1 + int(segment.Bytes/BlockBytes)
	}
	blocks := x.blocksFrom(from)
	for i := range min(len(blocks), most) {
		s := blockSpan(segment, &blocks[i])
		if blocks[i].Base < to && l.Client.lookup(s.key()) == nil && l.Client.mayReadAhead() {
			l.startLoad(s)
		}
	}
	return len(blocks)
}

// Producers returns the producers of the records before the end of the log. It needs a Task.
func (l *Log) Producers() (*producers.State, error) {
	segment, err := l.segmentAt(l.List.End - 1)
	if segment == nil {
		return producers.New(), err
	}
	x, err := l.index(segment)
	if err != nil || x.snapshotBytes == 0 {
		return producers.New(), err
	}
	done, err := l.Requests.Do(l.Task, env.Store{
		Kind: env.GetObject, Key: KeyOf(l.Key, segment),
		Off: int64(segment.Position) + segment.Bytes + int64(segment.IndexBytes), Len: int(x.snapshotBytes),
	})
	if err != nil {
		return nil, err
	}
	known, err := producers.Decode(done.Data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w: %w", KeyOf(l.Key, segment), ErrDamaged, err)
	}
	return known, nil
}
