package broker

import (
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/machine"
	"odradek/node/metrics"
)

// startShareMetrics starts the lookups for the partitions of share groups, unless those of an earlier scrape are still
// running. The function that it returns waits for them until lagWait has passed, and adds the metrics.
func (ls *lagLookups) startShareMetrics(out *machine.Scrape, offsets []shareOffset) (finish func()) {
	isOver := true
	if len(offsets) > 0 && !ls.hasPendingShares {
		isOver, ls.hasPendingShares = false, true
		ls.machine.After(lagWait, func() { isOver = true })
		ls.machine.TakeTurn(int16(kmsg.DescribeShareGroupOffsets), func() {
			ls.findShareOffsets(offsets, func() { isOver, ls.hasPendingShares = true, false })
		})
	}
	return func() {
		if !isOver {
			_ = out.Task.Await(func() bool { return isOver }) // a cancelled scrape is dropped
		}
		addShareOffsets(out, offsets)
	}
}

func addShareOffsets(out *machine.Scrape, offsets []shareOffset) {
	var unknown int64
	for _, o := range offsets {
		out.Visited(1)
		labels := []string{o.group, o.topic.Topic, strconv.Itoa(int(o.Partition))}
		if o.StartOffset >= 0 {
			out.Add(metrics.ShareGroupStartOffset, o.StartOffset, labels...)
		}
		if o.Lag >= 0 {
			out.Add(metrics.ShareGroupLag, o.Lag, labels...)
		} else {
			unknown++
		}
	}
	out.Add(metrics.UnknownShareLags, unknown)
}
