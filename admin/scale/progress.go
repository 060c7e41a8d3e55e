package scale

import "time"

// Progress is the state of an execution.
type Progress struct {
	Moved, Partitions int
	Bytes             int64 // to be copied in all, when the plan was made
	BytesLeft         int64 // it grows if producers write faster than the replicas are copied

	TimeLeft  time.Duration // 0: unknown
	IsStalled bool          // there was no progress for stallTime
	Stopped   []int32       // the fenced brokers that moves wait for
	Err       error         // why the last step has failed; it is repeated
}

const (
	// meterWindow is the time over which the speed is measured.
	meterWindow = 2 * time.Minute
	stallTime   = 30 * time.Second
)

// meter estimates the remaining time from the recent speed.
type meter struct{ samples []sample }

type sample struct {
	Progress
	at time.Time
}

// add records a measurement, and returns it with TimeLeft and IsStalled.
func (m *meter) add(now time.Time, p Progress) Progress {
	m.samples = append(m.samples, sample{p, now})
	for len(m.samples) > 2 && now.Sub(m.samples[0].at) > meterWindow {
		m.samples = m.samples[1:]
	}
	first := m.samples[0]
	elapsed := now.Sub(first.at)
	switch copied, moved := first.BytesLeft-p.BytesLeft, p.Moved-first.Moved; {
	case copied > 0 && p.BytesLeft > 0:
		p.TimeLeft = extrapolate(elapsed, copied, p.BytesLeft)
	case moved > 0 && p.BytesLeft == 0:
		p.TimeLeft = extrapolate(elapsed, int64(moved), int64(p.Partitions-p.Moved))
	default:
		p.IsStalled = copied <= 0 && moved == 0 && elapsed >= stallTime
	}
	return p
}

// extrapolate returns the time for the work that is left; at most a year.
func extrapolate(elapsed time.Duration, done, left int64) time.Duration {
	return time.Duration(min(float64(elapsed)*float64(left)/float64(done), float64(365*24*time.Hour)))
}
