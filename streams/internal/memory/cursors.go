package memory

import (
	"slices"

	"odradek/streams/internal/core"
)

// Cursors is the part of a core.Client that remembers what to read.
type Cursors struct{ all []*Cursor }

// Cursor is the next offset to read in a partition.
type Cursor struct {
	Partition core.Partition
	Offset    int64
	paused    bool
}

// Consume implements core.Client.
func (c *Cursors) Consume(p core.Partition, offset int64) {
	c.all = append(c.all, &Cursor{Partition: p, Offset: offset})
}

// StopConsuming implements core.Client.
func (c *Cursors) StopConsuming(p core.Partition) {
	c.all = slices.DeleteFunc(c.all, func(cursor *Cursor) bool { return cursor.Partition == p })
}

// SetPaused implements core.Client.
func (c *Cursors) SetPaused(p core.Partition, paused bool) { c.Cursor(p).paused = paused }

// Cursor returns the cursor of a partition that is consumed.
func (c *Cursors) Cursor(p core.Partition) *Cursor {
	return c.all[slices.IndexFunc(c.all, func(cursor *Cursor) bool { return cursor.Partition == p })]
}

// Unpaused returns the cursors to read from.
func (c *Cursors) Unpaused() []*Cursor {
	return slices.DeleteFunc(slices.Clone(c.all), func(cursor *Cursor) bool { return cursor.paused })
}
