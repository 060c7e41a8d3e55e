package world

import "time"

// WorkInspector knows which requests and jobs of the nodes have not ended.
type WorkInspector interface {
	NoteUnfinished()      // remembers the present work
	CheckFinished() error // returns an error while some of that has not ended
}

// finishPoll is the time between two calls of WorkInspector.CheckFinished.
const finishPoll = 50 * time.Millisecond

// NoteUnfinished lets the WorkInspector remember the work that the nodes have now.
func (w *World) NoteUnfinished() {
	if w.WorkInspector != nil {
		w.WorkInspector.NoteUnfinished()
	}
}

// CheckFinished runs the world until the work of NoteUnfinished has ended. It is a violation if that takes too long.
func (w *World) CheckFinished(timeout time.Duration) {
	x := w.WorkInspector
	if x == nil || w.violation != nil {
		return
	}
	limit := w.now + timeout
	err := x.CheckFinished()
	for err != nil && w.violation == nil && w.crash == nil && w.now < limit {
		w.RunFor(finishPoll)
		err = x.CheckFinished()
	}
	if w.violation == nil {
		w.violation = err
	}
}
