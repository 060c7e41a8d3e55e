package txn

import "odradek/node/assert"

// assertTransition is called before a state is written: a decision is never changed, an ongoing transaction ends only
// by a decision, and it is complete only when all markers are written.
func (t *transaction) assertTransition() {
	wasEnding := t.written == statePrepareCommit || t.written == statePrepareAbort
	var isValid bool
	switch t.state {
	case stateEmpty:
		isValid = !wasEnding && t.written != stateOngoing
	case stateOngoing, statePrepareAbort:
		isValid = !wasEnding
	case statePrepareCommit:
		isValid = t.written == stateOngoing
	case stateCompleteCommit, stateCompleteAbort:
		isValid = wasEnding && t.state == completeState(t.written) && len(t.unmarked) == 0
	}
	if !isValid {
		assert.Failf("transactional id %.200q changes from %v to %v, with %d markers to write",
			t.id, t.written, t.state, len(t.unmarked))
	}
}

// assertDecided is called before a marker is sent: its decision precedes it in the log.
func (t *transaction) assertDecided() {
	if !t.isEnding() || t.written != t.state {
		assert.Failf("transactional id %.200q gets a marker in the state %v, and the log has %v", t.id, t.state, t.written)
	}
}
