package txn

import (
	"testing"

	"odradek/node/assert"
)

func TestAnImpossibleStateIsNotWritten(t *testing.T) {
	for name, x := range map[string]*transaction{
		"forgotten":              {written: stateOngoing, state: stateEmpty},
		"decision changed":       {written: statePrepareCommit, state: statePrepareAbort},
		"nothing to commit":      {written: stateCompleteAbort, state: statePrepareCommit},
		"completed as the other": {written: statePrepareAbort, state: stateCompleteCommit},
		"marker missing": {
			written: statePrepareCommit, state: stateCompleteCommit, pendingMarkers: map[partition]bool{{}: true},
		},
	} {
		if assert.Catch(func() { New(&Config{}, nil, 0).write(x, x.producer) }) == "" {
			t.Errorf("%s: no assertion fails", name)
		}
	}
	undecided := &transaction{written: stateOngoing, state: statePrepareCommit}
	if assert.Catch(func() { New(&Config{}, nil, 0).writeMarker(undecided, partition{}) }) == "" {
		t.Error("a marker is sent before its decision is written")
	}
}
