package partition

import "slices"

// Waiter is called once when its wait ends. err is nil or a *kerr.Error.
type Waiter interface{ Done(err error) }

// waitlist holds waiters, ordered by the last offset that they need. New waiters nearly always
// belong at the end, because appends come in order.
type waitlist struct {
	list []waitEntry
	head int // waiters before this index are done
}

// waitEntry is a waiter with the last offset that it needs.
type waitEntry struct {
	last int64
	w    Waiter
}

// add adds a waiter that needs all records up to an offset.
func (l *waitlist) add(last int64, w Waiter) {
	i := len(l.list)
	for i > l.head && l.list[i-1].last > last {
		i--
	}
	l.list = slices.Insert(l.list, i, waitEntry{last, w})
}

func (l *waitlist) isEmpty() bool { return l.head == len(l.list) }

// complete calls the waiters whose last offset is below end with result.
func (l *waitlist) complete(end int64, result error) {
	for l.head < len(l.list) && l.list[l.head].last < end {
		w := l.list[l.head].w
		l.list[l.head] = waitEntry{}
		l.head++
		w.Done(result)
	}
	if l.head > len(l.list)/2 { // reuse the memory of waiters that are done
		n := copy(l.list, l.list[l.head:])
		clear(l.list[n:])
		l.list, l.head = l.list[:n], 0
	}
}

// fail calls all waiters with an error.
func (l *waitlist) fail(err error) {
	due := l.list[l.head:]
	l.list, l.head = nil, 0
	for _, x := range due {
		x.w.Done(err)
	}
}
