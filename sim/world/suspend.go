package world

import "time"

// Suspend lets time pass in which nothing runs, as if all computers were suspended together. An idle cluster
// exchanges hundreds of heartbeats and fetches in a second, so that days cannot be simulated step by step.
//
// The virtual time and both clocks of all nodes advance by d. Afterwards each timer of a node that is due fires once:
// sessions and requests time out, and each periodic job runs one time. Messages, disk operations, faults and the
// timers of clients keep the time that they had left. It must not be called from a scheduled function.
func (w *World) Suspend(d time.Duration) {
	w.now += d
	w.suspended += d
	for i := range w.queue.items {
		w.queue.items[i].at += d
	}
	for _, n := range w.nodes {
		if n.process != nil {
			n.process.renewAlarms()
		}
	}
}

// runningTime returns the virtual time without the suspensions. It orders what is in flight during one.
func (w *World) runningTime() time.Duration { return w.now - w.suspended }
