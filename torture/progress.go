package torture

import (
	"slices"
	"sync"
	"time"
)

// progress has the times at which a workload succeeded: a write was acknowledged, or an offset or a transaction was
// committed. A series is a part that can be unavailable by itself: a partition, or a transactional producer.
type progress struct {
	mu      sync.Mutex
	series  [][]int64 // times of the history, ascending
	invoked []int64   // of each series: the latest invocation of an operation that succeeded
	lastErr error
}

func newProgress(series int) *progress {
	return &progress{series: make([][]int64, series), invoked: make([]int64, series)}
}

func (p *progress) succeed(series int32, invoked int64, r *Recorder) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.series[series] = append(p.series[series], r.now())
	p.invoked[series] = max(p.invoked[series], invoked)
}

// fail keeps an error to explain a lack of progress.
func (p *progress) fail(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lastErr = err
}

// succeededSince reports whether each series has succeeded with an operation that began after a time. It also
// returns the last error of the workload.
func (p *progress) succeededSince(at int64) (_ bool, lastErr error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Min(p.invoked) > at, p.lastErr
}

func (p *progress) count() (n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, times := range p.series {
		n += len(times)
	}
	return n
}

// longestGap returns the longest time between from and to in which one series had no success.
func (p *progress) longestGap(from, to int64) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	longest := int64(0)
	for _, times := range p.series {
		first, _ := slices.BinarySearch(times, from)
		end, _ := slices.BinarySearch(times, to)
		last := from
		for _, at := range times[first:end] {
			longest, last = max(longest, at-last), at
		}
		longest = max(longest, to-last)
	}
	return time.Duration(longest)
}

// activeShare divides the time between from and to into slots, and returns the share of those with a success.
func (p *progress) activeShare(from, to int64, slot time.Duration) float64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	active := map[int64]bool{}
	for _, times := range p.series {
		for _, at := range times {
			if from <= at && at <= to {
				active[(at-from)/int64(slot)] = true
			}
		}
	}
	return float64(len(active)) / float64((to-from)/int64(slot)+1)
}
