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
	Topics  map[string][]core.Record // the records of all partitions, in the order of their appends
	Commits core.Commits
	// Events counts the fetches that found records, and the commits.
	Events int
	// FetchSize chooses how many of n > 0 unread records a fetch returns. If it is nil, that is all.
	FetchSize func(p core.Partition, n int) int
}

// NewCluster returns an empty cluster, in which all partitions exist.
func NewCluster() *Cluster {
	return &Cluster{
		Logs: map[core.Partition][]core.Record{}, Topics: map[string][]core.Record{}, Commits: core.Commits{},
	}
}

// Append adds a copy of a record to a log.
func (c *Cluster) Append(p core.Partition, r core.Record) {
	r.Key, r.Value, r.Offset = bytes.Clone(r.Key), bytes.Clone(r.Value), c.End(p)
	c.Logs[p] = append(c.Logs[p], r)
	c.Topics[p.Topic] = append(c.Topics[p.Topic], r)
}

// End returns the next offset of a log.
func (c *Cluster) End(p core.Partition) int64 { return int64(len(c.Logs[p])) }

// NewClient returns a member of the group. Its records are appended when it commits.
func (c *Cluster) NewClient() core.Client { return &client{Cluster: c} }

type client struct {
	*Cluster
	Cursors
	transaction []core.Output
}

func (c *client) Committed([]core.Partition) (core.Commits, error) { return c.Commits, nil }

func (c *client) Bounds(partitions []core.Partition) (starts, ends core.Offsets, err error) {
	ends, err = c.Ends(partitions)
	return nil, ends, err
}

func (c *client) Ends(partitions []core.Partition) (core.Offsets, error) {
	ends := core.Offsets{}
	for _, p := range partitions {
		ends[p] = c.End(p)
	}
	return ends, nil
}

func (*client) NextOffset(_ core.Partition, offset int64) (int64, error) { return offset, nil }

func (c *client) Poll(time.Duration) (batches []core.Batch, err error) {
	for _, cursor := range c.Unpaused() {
		p := cursor.Partition
		unread := c.Logs[p][cursor.Offset:]
		if len(unread) == 0 {
			continue
		}
		c.Events++
		if c.FetchSize != nil {
			unread = unread[:c.FetchSize(p, len(unread))]
		}
		if len(unread) > 0 {
			cursor.Offset += int64(len(unread))
			batches = append(batches,
				core.Batch{From: p, Records: slices.Clone(unread), Next: cursor.Offset, End: c.End(p)})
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

func (c *client) Commit(commits core.Commits) error {
	for _, o := range c.transaction {
		c.Append(o.To, o.Record)
	}
	c.transaction = nil
	c.Events++
	maps.Copy(c.Commits, commits)
	return nil
}

func (*client) Purge(core.Offsets) {}
func (*client) Rebalance()         {}
