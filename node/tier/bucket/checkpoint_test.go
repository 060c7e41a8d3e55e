package bucket

import (
	"runtime"
	"slices"
	"strings"
	"testing"

	"odradek/node/env"
	"odradek/node/meta"
)

func TestFewLargeRecordsAreEncodedInSlicesAndAllocatedOnce(t *testing.T) {
	const count, size = 250, 32_000
	records := slices.Repeat([]meta.Record{&meta.TopicRecord{Name: strings.Repeat("a", size)}}, count)
	var before, after runtime.MemStats
	var tasks env.Tasks
	var out env.Outbox
	runtime.ReadMemStats(&before)
	tasks.Start(env.Time{}, &out, func(task *env.Task) error {
		_, err := encodeCheckpoint(task, records)
		return err
	}, func(env.Time, error, *env.Outbox) {})
	steps := 1
	for ; tasks.Len() > 0; steps++ {
		yield := out.Take()[0].(*env.Disk)
		yield.OnDone.Completed(env.Time{}, &env.DiskDone{}, &out)
	}
	runtime.ReadMemStats(&after)
	if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 2*count*size || steps < 10 {
		t.Errorf("%d bytes were allocated in %d steps, for a checkpoint of %d", allocated, steps, count*size)
	}
}
