package checker

import (
	"cmp"
	"math"
	"slices"
)

// opEvent is the invocation or the return of an operation.
type opEvent struct {
	at       int64
	isReturn bool
}

// windowCuts returns the times that separate the windows; the last one is after all operations.
// isClean is true if no operation was in progress at any of them. A window ends at the first
// time after half of Options.WindowSize at which nothing is in progress. If there is none until
// twice that size, it ends where the fewest operations are in progress.
func (p *partitionLog) windowCuts() (at []int64, isClean bool) {
	events := p.opEvents()
	isClean = true
	inProgress, done := 0, 0
	best, fewest := -1, 0
	for i := 0; i < len(events); i++ {
		if !events[i].isReturn {
			inProgress++
			continue
		}
		inProgress--
		done++
		last := i+1 == len(events)
		if 2*done >= p.opts.WindowSize && (last || events[i+1].at > events[i].at) &&
			(best < 0 || inProgress <= fewest) {
			best, fewest = i, inProgress
		}
		if best >= 0 && (fewest == 0 || done >= 2*p.opts.WindowSize) && !last {
			at = append(at, events[best].at)
			isClean = isClean && fewest == 0
			i, inProgress, done, best = best, fewest, 0, -1
		}
	}
	return append(at, math.MaxInt64), isClean
}

// opEvents returns the invocations and returns of all operations that returned, ordered by time.
func (p *partitionLog) opEvents() []opEvent {
	var all []opEvent
	for i := range p.claims {
		if s := &p.claims[i]; s.id >= 0 && s.ret != never {
			all = append(all, opEvent{s.invoke, false}, opEvent{s.ret, true})
		}
	}
	slices.SortFunc(all, func(a, b opEvent) int {
		if c := cmp.Compare(a.at, b.at); c != 0 {
			return c
		}
		return cmp.Compare(boolToInt(a.isReturn), boolToInt(b.isReturn))
	})
	return all
}
