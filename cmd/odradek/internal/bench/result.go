package bench

import (
	"encoding/binary"
	"time"

	"odradek/node/metrics/histogram"
)

// Result holds the figures of one measurement.
type Result struct {
	Name     string
	Elapsed  time.Duration
	Requests int64
	Records  int64
	Bytes    int64 // size of the batches on the wire
	Errors   map[string]int64
	Latency  histogram.Fine // of requests (raw) or records (franz, and end to end)
}

// meter collects the figures of one connection, and ignores what was due before start. It is not
// safe for concurrent use.
type meter struct {
	start time.Time
	Result
}

// countRequest counts an answered request and its latency since it was due.
func (m *meter) countRequest(due time.Time, records, bytes int) {
	if m.countUntimed(due, records, bytes) {
		m.Latency.Add(time.Since(due))
	}
}

// countUntimed counts a request without a latency. It reports whether the request belongs to the
// measurement.
func (m *meter) countUntimed(due time.Time, records, bytes int) bool {
	if due.Before(m.start) {
		return false
	}
	m.Requests++
	m.Records += int64(records)
	m.Bytes += int64(bytes)
	return true
}

// countRecord counts a record that was due at due and arrived at now. It returns false for a record
// of the warmup, which does not count.
func (m *meter) countRecord(due, now time.Time) bool {
	if due.Before(m.start) {
		return false
	}
	m.Records++
	m.Latency.Add(now.Sub(due))
	return true
}

// putTimestamp writes the due time to the start of a value.
func putTimestamp(value []byte, due time.Time) {
	binary.BigEndian.PutUint64(value, uint64(due.UnixNano()))
}

// countTimestamped counts a record whose value starts with its due time. It returns false if the
// record does not count.
func (m *meter) countTimestamped(value []byte, now time.Time) bool {
	if len(value) < timestampSize {
		return false
	}
	return m.countRecord(time.Unix(0, int64(binary.BigEndian.Uint64(value))), now)
}

// countError counts a failed request by its error.
func (m *meter) countError(due time.Time, err error) {
	if !due.Before(m.start) {
		m.addErrors(err.Error(), 1)
	}
}

// countMissed counts requests that were due but not sent.
func (m *meter) countMissed(n int64) {
	if n > 0 {
		m.addErrors("due, but not sent in time", n)
	}
}

func (m *meter) addErrors(message string, n int64) {
	if m.Errors == nil {
		m.Errors = map[string]int64{}
	}
	m.Errors[message] += n
}

// mergeMeters sums the figures of all connections.
func mergeMeters(name string, elapsed time.Duration, meters []*meter) *Result {
	r := &Result{Name: name, Elapsed: elapsed, Errors: map[string]int64{}}
	for _, m := range meters {
		r.Requests += m.Requests
		r.Records += m.Records
		r.Bytes += m.Bytes
		r.Latency.Merge(&m.Latency)
		for message, n := range m.Errors {
			r.Errors[message] += n
		}
	}
	return r
}
