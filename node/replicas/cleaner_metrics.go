package replicas

import (
	"time"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/metrics"
	"odradek/node/storage/compact"
)

// cleanerMetrics are the values of the cleaner's gauges.
type cleanerMetrics struct {
	lastRound  time.Duration // when it began
	dirtyRatio float64       // the highest one in that round
	delayMs    int64         // the longest time by which max.compaction.lag.ms was exceeded
	last       compact.Stats // of the last cleaning
}

func (m *cleanerMetrics) beginRound(now time.Duration) {
	m.lastRound, m.dirtyRatio, m.delayMs = now, 0, 0
}

// observe counts the backlog of a log. Its records before deadline, in ms, should be compacted.
func (m *cleanerMetrics) observe(b compact.Backlog, deadline int64) {
	m.dirtyRatio = max(m.dirtyRatio, b.DirtyRatio())
	if b.OldestDirty > 0 && b.OldestDirty < deadline {
		m.delayMs = max(m.delayMs, deadline-b.OldestDirty)
	}
}

// addMetrics adds the metrics of the last round and the last cleaning.
func (c *cleaner) addMetrics(out *machine.Scrape) {
	m := &c.metrics
	out.AddFloat(metrics.MaxDirtyPercent, 100*m.dirtyRatio)
	out.Add(metrics.TimeSinceCleanerRun, c.sinceLastRound())
	out.AddFloat(metrics.CleanerBufferPercent, 100*m.last.BufferUtilization)
	out.AddFloat(metrics.CleanerRecopyPercent, percent(m.last.WrittenBytes, m.last.ReadBytes))
	out.AddFloat(metrics.MaxCleanTime, m.last.Time.Seconds())
	out.AddFloat(metrics.MaxCompactionDelay, float64(m.delayMs)/1000)
}

// sinceLastRound returns the time since the last round began, in ms, or 0 if there was none.
func (c *cleaner) sinceLastRound() int64 {
	if c.metrics.lastRound == 0 {
		return 0
	}
	return (c.shard.Now.Mono - c.metrics.lastRound).Milliseconds()
}

// report logs a cleaning, with the figures that Kafka logs.
func (c *cleaner) report(r *Replica, x compact.Stats) {
	c.metrics.last = x
	c.shard.Out.Logf(env.Info, "%s: cleaned log (dirty section = [%d, %d]): "+
		"%.1f MB processed in %.3f seconds (%.1f MB/sec), "+
		"indexed %.1f MB/sec, cleaned %.1f MB/sec, "+
		"buffer utilization %.1f%%, start size %d bytes (%d messages), "+
		"end size %d bytes (%d messages), %.1f%% size reduction",
		r.Path(), x.Dirty.From, x.Dirty.To,
		megabytes(x.ReadBytes), x.Time.Seconds(), megabytesPerSecond(x.ReadBytes, x.Time),
		megabytesPerSecond(x.IndexedBytes, x.IndexTime), megabytesPerSecond(x.ReadBytes, x.Time-x.IndexTime),
		100*x.BufferUtilization, x.ReadBytes, x.ReadRecords,
		x.WrittenBytes, x.WrittenRecords, percent(x.ReadBytes-x.WrittenBytes, x.ReadBytes))
}

func percent(part, whole int64) float64 { return 100 * float64(part) / float64(max(whole, 1)) }

func megabytes(bytes int64) float64 { return float64(bytes) / (1 << 20) }

func megabytesPerSecond(bytes int64, d time.Duration) float64 {
	return megabytes(bytes) / max(d, time.Microsecond).Seconds()
}
