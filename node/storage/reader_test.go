package storage_test

import (
	"testing"

	"odradek/node/env"
	"odradek/node/record"
)

func TestConsumersSkipEmptyBatchesExceptTheLast(t *testing.T) {
	d := newLogOfTenBatches(t, 50)
	first, epoch := d.log.End(), d.log.Epochs().EpochAt(d.log.End()-1)
	for _, hasRecord := range []bool{false, false, true, false, false} { // ten offsets each
		b, err := record.EmptyBatch(0, 9, epoch)
		if hasRecord {
			builder := record.NewBuilder(nil)
			builder.AppendAt(9, record.Record{Key: []byte("key")})
			b, err = builder.Build()
		}
		must(t, err)
		record.Assign(b, d.log.End(), epoch)
		must(t, d.run(func(task *env.Task) error { return d.log.AppendFollower(task.Now(), b, task.Out()) }, nil))
		d.runUntilIdle()
	}
	for _, c := range []struct{ from, limit, want int64 }{
		{0, 50, 20}, {15, 50, 20}, {25, 50, 25}, {30, 50, 40}, {45, 50, 45}, {0, 20, 10},
	} {
		must(t, d.run(func(task *env.Task) error {
			slice, from, err := d.log.Reader().ReadSkippingEmpty(task, first+c.from, 1, first+c.limit, true)
			if from != first+c.want || slice.Size == 0 {
				t.Errorf("%+v: read %d bytes from %d", c, slice.Size, from-first)
			}
			return err
		}, nil))
	}
}
