package workload

import (
	"fmt"
	"strings"
	"time"

	"odradek/node/record"
)

// segmentSummary is what retention depends on.
type segmentSummary struct {
	file         string
	maxTimestamp int64 // in ms; -1: none
}

// checkRetention reports an error unless every replica deletes the files that retention.ms and retention.bytes no
// longer cover. The history shows if records were deleted too early.
func (lw *logWorkload) checkRetention() error {
	retention := lw.env.params.Retention
	if retention == 0 || lw.env.w.NewestImage() == nil {
		return nil
	}
	if len(lw.env.nodes) == 1 && retention < 2*time.Second { // a cluster has waited for stable leaders
		lw.env.w.RunFor(retention)
	}
	oldest := lw.env.wallClock() - retention.Milliseconds()
	if lw.env.params.IsLong() {
		oldest -= longOverdue.Milliseconds()
	}
	if !lw.env.hasExactClocks() {
		oldest = 0
	}
	lw.env.eventually(10*time.Second, func() string {
		for _, t := range lw.env.partitions {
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
func (lw *logWorkload) overdueSegment(t topicPartition, oldest int64) string {
	p, limit := lw.env.newestPartition(t), lw.env.params.Expiry.LogBytes
	name := fmt.Sprintf("%s-%d", t.topic, t.index)
	for _, id := range p.ISR {
		var first segmentSummary
		var rest int64
		lw.env.eachReplicaFile(t, p, id, func(file string, data []byte) {
			switch {
			case !strings.HasSuffix(file, ".log"):
			case first.file == "":
				first = summarizeSegment(file, data)
			default:
				rest += int64(len(data))
			}
		})
		switch {
		case first.maxTimestamp > 0 && first.maxTimestamp < oldest:
			return fmt.Sprintf("node %d keeps %s/%s, which was %d ms beyond retention.ms",
				id, name, first.file, oldest-first.maxTimestamp)
		case limit > 0 && rest >= limit:
			return fmt.Sprintf("node %d keeps %s/%s, although %d bytes follow it and retention.bytes is %d",
				id, name, first.file, rest, limit)
		}
	}
	return ""
}

func summarizeSegment(file string, data []byte) segmentSummary {
	s := segmentSummary{file, record.NoTimestamp}
	for b, err := range record.Batches(data) {
		if err != nil {
			break
		}
		s.maxTimestamp = max(s.maxTimestamp, b.MaxTimestamp())
	}
	return s
}
