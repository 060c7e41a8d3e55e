package metrics

import "time"

// period is the shortest time that rates, means and quantiles cover. The longest is twice that.
const period = 30 * time.Second

// recent has a value for the current period, and one for the period before.
type recent[T any] struct {
	current, previous T
	end               time.Duration // of the current period
}

// advance drops the values of older periods.
func (r *recent[T]) advance(now time.Duration) {
	if now >= r.end {
		r.beginPeriod(now)
	}
}

func (r *recent[T]) beginPeriod(now time.Duration) {
	var zero T
	r.previous = r.current
	if now >= r.end+period {
		r.previous = zero
	}
	r.current, r.end = zero, now.Truncate(period)+period
}

// Meter measures the rate and the mean of recent amounts. The zero value is ready for use. All times are
// env.Time.Mono.
type Meter struct{ recent[amounts] }

type amounts struct{ sum, count int64 }

// Add counts an amount.
func (m *Meter) Add(now time.Duration, amount int64) {
	m.advance(now)
	m.current.sum += amount
	m.current.count++
}

// Rate returns the amount per second.
func (m *Meter) Rate(now time.Duration) float64 {
	m.advance(now)
	covered := now - max(0, m.end-2*period)
	return float64(m.current.sum+m.previous.sum) / max(covered, time.Millisecond).Seconds()
}

// Mean returns the mean of the amounts, or 0 if there are none.
func (m *Meter) Mean(now time.Duration) float64 {
	m.advance(now)
	return float64(m.current.sum+m.previous.sum) / float64(max(1, m.current.count+m.previous.count))
}
