package core

import "fmt"

// recordOverhead is the most that a batch of one record adds to its key, value and headers, in bytes.
// headerOverhead is the same for a header.
const recordOverhead, headerOverhead = 100, 8

// Limits describe the records that a topic accepts. They are checked before a record is produced,
// because a refusal by the broker ends the transaction, and cannot be traced to an input record.
// A field that is 0 is no limit.
type Limits struct {
	BatchBytes        int   // before compression
	BeforeMs, AfterMs int64 // distance of a timestamp from the present
}

func (r *Record) size() int {
	size := recordOverhead + len(r.Key) + len(r.Value)
	for _, h := range r.Headers {
		size += headerOverhead + len(h.Key) + len(h.Value)
	}
	return size
}

// check returns the reason why a record would be refused at a time in milliseconds, or nil.
func (l Limits) check(r *Record, now int64) error {
	switch {
	case l.AfterMs > 0 && r.Time-now > l.AfterMs:
		return timeError(r.Time, "future", "message.timestamp.after.max.ms", l.AfterMs)
	case l.BeforeMs > 0 && now-r.Time > l.BeforeMs:
		return timeError(r.Time, "past", "message.timestamp.before.max.ms", l.BeforeMs)
	}
	return l.checkSize(r.size())
}

func (l Limits) checkSize(size int) error {
	if l.BatchBytes > 0 && size > l.BatchBytes {
		return fmt.Errorf("it needs %d bytes, and max.message.bytes of the topic "+
			"and kgo.ProducerBatchMaxBytes in Options.Client allow %d", size, l.BatchBytes)
	}
	return nil
}

func timeError(ms int64, direction, setting string, limit int64) error {
	return fmt.Errorf("its time %s is too far in the %s for %s=%d", formatTime(ms), direction, setting, limit)
}
