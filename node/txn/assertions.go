package txn

import (
	"odradek/node/assert"
	"odradek/node/coordinator"
)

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
		isValid = wasEnding && t.state == completeState(t.written) && len(t.pendingMarkers) == 0
	}
	if !isValid {
		assert.Failf("transactional id %.200q changes from %v to %v, with %d markers to write",
			t.id, t.written, t.state, len(t.pendingMarkers))
	}
}

// assertDecided is called before a marker is sent: its decision precedes it in the log.
func (t *transaction) assertDecided() {
	if !t.isEnding() || t.written != t.state {
		assert.Failf("transactional id %.200q gets a marker in the state %v, and the log has %v",
			t.id, t.state, t.written)
	}
}

// assertStored is called when a record is written: the next coordinator would load the same transaction from it.
func (t *transaction) assertStored(r coordinator.Record) {
	if !assert.Expensive || r.IsUnreadable {
		return
	}
	next := New(nil, nil, 0)
	err := next.Replay(r, coordinator.Origin{})
	if loaded := next.transactions[t.id]; loaded != nil {
		assert.ReadBack(t.id, t.stored(versionOf(r.Value)), loaded.stored(versionOf(r.Value)))
	} else {
		assert.Failf("transactional id %.200q is not loaded from its record: %v", t.id, err)
	}
}

// stored returns a copy without the fields that a record of a version does not have.
func (t transaction) stored(version int16) transaction {
	t.requestedEpoch, t.pendingMarkers, t.waiting, t.element = 0, nil, nil, nil
	t.addedProducers = 0
	if version == 0 {
		t.previousID, t.nextID, t.clientVersion = 0, 0, 0
	}
	return t
}
