package logs

import (
	"fmt"
	"strings"
	"time"

	"odradek/sim/workload"
	"odradek/sim/workload/kafka"
)

// checkRetention reports an error unless every replica deletes the files that retention.ms and retention.bytes no
// longer cover. The history shows if records were deleted too early.
func (lw *Workload) checkRetention() error {
	retention := lw.env.Params.Retention
	if retention == 0 || lw.env.World.NewestImage() == nil {
		return nil
	}
	if len(lw.env.Nodes) == 1 && lw.env.Params.HasShortRetention() { // a cluster has waited for stable leaders
		lw.env.World.RunFor(retention)
	}
	oldest := lw.env.WallClock() - retention.Milliseconds()
	if lw.env.Params.IsLong() {
		oldest -= workload.LongOverdue.Milliseconds()
	}
	if !lw.env.ExpiresOnTime() {
		oldest = 0
	}
	lw.env.Eventually(10*time.Second, func() string {
		for _, t := range lw.env.Partitions {
			if problem := lw.overdueSegment(t, oldest); problem != "" {
				return problem
			}
		}
		return ""
	})
	return nil
}

// overdueSegment describes a replica's first segment that is older than oldest, in ms, or that retention.bytes does
// not need. It returns "" if there is none.
func (lw *Workload) overdueSegment(t kafka.Partition, oldest int64) string {
	p, limit := lw.env.NewestPartition(t), lw.env.Params.Expiry.LogBytes
	name := fmt.Sprintf("%s-%d", t.Topic, t.Index)
	for _, id := range p.ISR {
		var first kafka.SegmentSummary
		var rest int64
		hasRecords := false
		lw.env.EachReplicaFile(t, p, id, func(file string, data []byte) {
			switch {
			case !strings.HasSuffix(file, ".log"):
			case first.File == "":
				first, hasRecords = kafka.SummarizeSegment(file, data), len(data) > 0
			default:
				rest += int64(len(data))
			}
		})
		switch {
		case first.MaxTimestamp > 0 && first.MaxTimestamp < oldest:
			return fmt.Sprintf("node %d keeps %s/%s, which was %d ms beyond retention.ms",
				id, name, first.File, oldest-first.MaxTimestamp)
		case hasRecords && first.MaxTimestamp < 0 && oldest > 0 && lw.env.Params.HasShortRetention():
			return fmt.Sprintf("node %d keeps %s/%s, which has no timestamp, beyond retention.ms", id, name, first.File)
		case limit > 0 && rest >= limit:
			return fmt.Sprintf("node %d keeps %s/%s, although %d bytes follow it and retention.bytes is %d",
				id, name, first.File, rest, limit)
		}
	}
	return ""
}
