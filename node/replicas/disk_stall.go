package replicas

import (
	"time"

	"odradek/node/storage"
)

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
