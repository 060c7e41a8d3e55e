package kafka

import (
	"context"
	"errors"
	"time"

	"odradek/streams/internal/core"
)

func (c *Client) requests() Requests { return Requests{c.ctx, c.data, c.plan} }

// Committed implements core.Client.
func (c *Client) Committed(partitions []core.Partition) (offsets core.Commits, err error) {
	err = c.retry(func() error {
		offsets, err = c.requests().Committed(partitions)
		return err
	})
	if errors.Is(err, core.ErrUnstable) {
		return nil, err
	}
	return offsets, c.failure("fetch committed offsets", err)
}

// Bounds implements core.Client.
func (c *Client) Bounds(partitions []core.Partition) (starts, ends core.Offsets, err error) {
	err = c.retry(func() error {
		starts, ends, err = c.requests().Bounds(partitions)
		return err
	})
	return starts, ends, c.failure("list offsets", err)
}

// probeTimeout limits the requests without which the worker can continue.
const probeTimeout = time.Second

// Ends implements core.Client. It ignores errors: Poll reports those that last.
func (c *Client) Ends(partitions []core.Partition) (core.Offsets, error) {
	ctx, cancel := context.WithTimeout(c.ctx, probeTimeout)
	defer cancel()
	ends, err := Requests{ctx, c.data, c.plan}.Ends(partitions)
	if err != nil {
		c.Log.Debug("quiet partitions are not idle, because their ends are unknown", "error", err)
		return nil, nil
	}
	return ends, nil
}

// NextOffset implements core.Client. It ignores errors: Poll reports those that last.
func (c *Client) NextOffset(p core.Partition, offset int64) (int64, error) {
	leader, _, err := c.data.PartitionLeader(p.Topic, p.Index)
	if err != nil || leader < 0 {
		return offset, nil
	}
	ctx, cancel := context.WithTimeout(c.ctx, probeTimeout)
	defer cancel()
	next, err := Requests{ctx, c.data.Broker(int(leader)), c.plan}.NextOffset(p, offset)
	if err != nil {
		c.Log.Debug("the partition could not be examined for offsets without records", "partition", p, "error", err)
	}
	return next, nil
}

// Purge implements core.Client.
func (c *Client) Purge(offsets core.Offsets) {
	ctx, cancel := context.WithTimeout(c.ctx, time.Minute)
	c.purges.Go(func() {
		defer cancel()
		if err := (Requests{ctx, c.data, c.plan}).DeleteRecords(offsets); err != nil && c.ctx.Err() == nil {
			c.Log.Warn("processed records of repartition topics were not deleted", "error", err)
		}
	})
}
