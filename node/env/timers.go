package env

import (
	"container/heap"
	"time"
)

// Timers are the timers of a machine, by key. The machine requests one Wake for the earliest.
// Timers with the same time fire in the order in which they were set.
type Timers[K comparable] struct {
	heap  timerHeap[K]
	byKey map[K]*timer[K]
	free  []*timer[K] // for reuse
	seq   uint64
}

// timer is one timer.
type timer[K comparable] struct {
	key   K
	at    time.Duration
	seq   uint64 // orders timers with the same time
	index int    // in the heap
	isSet bool   // it is in byKey
}

// Set sets the timer of a key. It replaces the previous one.
func (t *Timers[K]) Set(key K, at time.Duration) {
	if t.byKey == nil {
		t.byKey = map[K]*timer[K]{}
	}
	if old := t.byKey[key]; old != nil {
		t.seq++
		old.at, old.seq = at, t.seq
		heap.Fix(&t.heap, old.index)
		return
	}
	n := t.Add(key, at).timer
	t.byKey[key], n.isSet = n, true
}

// TimerHandle identifies a timer from Add. The zero value identifies none.
type TimerHandle[K comparable] struct {
	timer *timer[K]
	seq   uint64
}

// Add adds a timer that Set and Cancel do not find. It needs no map, so it suits the timeouts of frequent
// requests.
func (t *Timers[K]) Add(key K, at time.Duration) TimerHandle[K] {
	t.seq++
	n := t.alloc()
	n.key, n.at, n.seq = key, at, t.seq
	heap.Push(&t.heap, n)
	return TimerHandle[K]{n, n.seq}
}

// Remove removes a timer from Add, unless it has fired or was removed before.
func (t *Timers[K]) Remove(h TimerHandle[K]) {
	if h.timer != nil && h.timer.seq == h.seq {
		heap.Remove(&t.heap, h.timer.index)
		t.release(h.timer)
	}
}

// maxFreeTimers limits the timers that are kept for reuse.
const maxFreeTimers = 1024

// alloc returns an unused timer.
func (t *Timers[K]) alloc() *timer[K] {
	if len(t.free) == 0 {
		return &timer[K]{}
	}
	last := len(t.free) - 1
	n := t.free[last]
	t.free = t.free[:last]
	return n
}

// release returns a timer for reuse.
func (t *Timers[K]) release(n *timer[K]) {
	*n = (timer[K]{})
	if len(t.free) < maxFreeTimers {
		t.free = append(t.free, n)
	}
}

// Cancel removes the timer of a key, if there is one.
func (t *Timers[K]) Cancel(key K) {
	if old := t.byKey[key]; old != nil {
		heap.Remove(&t.heap, old.index)
		delete(t.byKey, key)
		t.release(old)
	}
}

// Pop removes the earliest timer if its time has come, and returns its key.
func (t *Timers[K]) Pop(now time.Duration) (key K, due bool) {
	if len(t.heap) == 0 || t.heap[0].at > now {
		return key, false
	}
	first := heap.Pop(&t.heap).(*timer[K])
	key = first.key
	if first.isSet {
		delete(t.byKey, key)
	}
	t.release(first)
	return key, true
}

// Next returns the time of the earliest timer.
func (t *Timers[K]) Next() (at time.Duration, any bool) {
	if len(t.heap) == 0 {
		return 0, false
	}
	return t.heap[0].at, true
}

// timerHeap implements heap.Interface: the timer that is due first is at the top.
type timerHeap[K comparable] []*timer[K]

func (h timerHeap[K]) Len() int { return len(h) }
func (h timerHeap[K]) Less(i, j int) bool {
	if h[i].at != h[j].at {
		return h[i].at < h[j].at
	}
	return h[i].seq < h[j].seq
}
func (h timerHeap[K]) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].index, h[j].index = i, j
}
func (h *timerHeap[K]) Push(x any) {
	n := x.(*timer[K])
	n.index = len(*h)
	*h = append(*h, n)
}
func (h *timerHeap[K]) Pop() any {
	last := len(*h) - 1
	n := (*h)[last]
	(*h)[last] = nil
	*h = (*h)[:last]
	return n
}
