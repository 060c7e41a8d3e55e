package share

import (
	"slices"
	"sort"
	"time"
)

// Backoffs are the times at which the backoffs of stored records end. They are not stored. They let a Partition
// continue the waits of the previous one in its leader epoch and state epoch, which has ended for lack of consumers.
type Backoffs struct {
	since   time.Duration // when the first Partition was loaded; the waits from earlier leaders count from then
	running []backoff     // ascending. Those that were over are left out: counted from since, they are over, too
	resumed time.Duration // when the current Partition took them over
}

// backoff is the wait of the offsets from first to last.
type backoff struct {
	first, last int64
	end         time.Duration
}

// Bytes returns the memory that the running backoffs take.
func (b Backoffs) Bytes() int { return 24 * cap(b.running) }

// search returns the index of the first running backoff that has an offset or a higher one.
func (b Backoffs) search(offset int64) int {
	return sort.Search(len(b.running), func(i int) bool { return b.running[i].last >= offset })
}

// endOf returns the end of a stored record's backoff. wait is its length by the current settings, which may shorten it.
func (b Backoffs) endOf(offset int64, wait time.Duration) time.Duration {
	if i := b.search(offset); i < len(b.running) && b.running[i].first <= offset {
		return min(b.running[i].end, b.resumed+wait)
	}
	return b.since + wait
}

// Backoffs returns those that the next Partition needs; false: it needs none.
func (p *Partition) Backoffs(now time.Duration) (b Backoffs, any bool) {
	var running []backoff
	for _, e := range p.entries {
		isWaiting := e.phase == blocked || e.phase == delayed || e.phase == releasing
		switch n := len(running); {
		case !isWaiting || e.deadline <= now || e.deadline == never:
		case n > 0 && running[n-1].last+1 == e.offset && running[n-1].end == e.deadline:
			running[n-1].last++
		default:
			running = append(running, backoff{e.offset, e.offset, e.deadline})
		}
	}
	own := len(running)
	running = slices.Concat(running, p.backoffs.running[p.backoffs.search(p.next):])
	if own < len(running) {
		running[own].first = max(running[own].first, p.next)
	}
	return Backoffs{since: p.backoffs.since, running: running},
		p.Settings.Backoff > 0 && p.Unfinished()+len(p.ahead) > 0
}

// Resume continues backoffs in a new Partition.
func (p *Partition) Resume(now time.Duration, b Backoffs) {
	p.backoffs = Backoffs{b.since, b.running, now}
}
