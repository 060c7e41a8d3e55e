package memory

import (
	"bytes"
	"maps"
	"slices"
	"time"

	"odradek/streams/internal/core"
)

// Cluster has committed records, and the offsets of one group.
type Cluster struct {
	Logs    map[core.Partition][]core.Record
	Offsets core.Offsets
}

// NewCluster returns an empty cluster, in which all partitions exist.
func NewCluster() *Cluster { return &Cluster{map[core.Partition][]core.Record{}, core.Offsets{}} }

// Append adds a copy of a record to a log.
func (c *Cluster) Append(p core.Partition, r core.Record) {
	r.Key, r.Value, r.Offset = bytes.Clone(r.Key), bytes.Clone(r.Value), c.End(p)
	c.Logs[p] = append(c.Logs[p], r)
}

// End returns the next offset of a log.
func (c *Cluster) End(p core.Partition) int64 { return int64(len(c.Logs[p])) }

// NewClient returns the only member of the group. Its records are appended when it commits.
func (c *Cluster) NewClient() core.Client { return &client{Cluster: c} }

type client struct {
	*Cluster
	Cursors
	transaction []core.Output
}

func (c *client) Committed([]core.Partition) (core.Offsets, error) { return c.Offsets, nil }

func (c *client) Bounds(partitions []core.Partition) (starts, ends core.Offsets, err error) {
	ends = core.Offsets{}
	for _, p := range partitions {
		ends[p] = c.End(p)
	}
	return nil, ends, nil
}

func (c *client) Poll(time.Duration) (batches []core.Batch, err error) {
	for _, cursor := range c.Unpaused() {
		if p, end := cursor.Partition, c.End(cursor.Partition); cursor.Offset < end {
			batches = append(batches, core.Batch{From: p, Records: slices.Clone(c.Logs[p][cursor.Offset:]), Next: end, End: end})
			cursor.Offset = end
		}
	}
	return batches, nil
}

func (c *client) Produce(outputs []core.Output) error {
	c.transaction = append(c.transaction, outputs...)
	return nil
}

func (c *client) Flush() (core.Offsets, error) {
	ends := core.Offsets{}
	for _, o := range c.transaction {
		ends[o.To] = max(ends[o.To], c.End(o.To)) + 1
	}
	return ends, nil
}

func (c *client) Commit(offsets core.Offsets) error {
	for _, o := range c.transaction {
		c.Append(o.To, o.Record)
	}
	c.transaction = nil
	maps.Copy(c.Offsets, offsets)
	return nil
}

func (*client) Purge(core.Offsets) {}
func (*client) Rebalance()         {}
