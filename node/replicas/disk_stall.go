package replicas

import (
	"time"

	"odradek/node/storage"
)

// maxStall is how long a log may wait for its disk before other replicas take over the partitions of its directory.
// Shorter stalls are normal while the kernel writes back its cache.
const maxStall = 5 * time.Second

// diskStall measures for how long a log has been waiting for its disk.
type diskStall struct {
	ackLimit int64 // of the log at the last tick
	duration time.Duration
}

// measure is called every tickPeriod. It returns for how long the log has had unsynced records without progress.
func (d *diskStall) measure(l *storage.Log) time.Duration {
	if acked := l.AckLimit(); acked >= l.End() || acked != d.ackLimit {
		d.ackLimit, d.duration = acked, 0
	} else {
		d.duration += tickPeriod
	}
	return d.duration
}
