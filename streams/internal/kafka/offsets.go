package kafka

import (
	"context"
	"errors"
	"time"

	"odradek/streams/internal/core"
)

func (c *Client) requests() Requests { return Requests{c.ctx, c.data, c.plan} }

// Committed implements core.Client.
func (c *Client) Committed(partitions []core.Partition) (offsets core.Offsets, err error) {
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
