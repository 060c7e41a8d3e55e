package replicas

import (
	"testing"

	"odradek/node/assert"
)

func TestAnImpossibleTransitionFailsAnAssertion(t *testing.T) {
	for _, events := range [][]lifecycleEvent{
		{eventOpened, eventOpened},
		{eventClosed, eventReassigned},
		{eventOpened, eventRemoved, eventClosed},
		{eventRemoved, eventRemoved},
		{eventFailed, eventRemoved, eventReassigned},
	} {
		r := &Replica{s: &Set{}}
		for i, e := range events {
			failure := assert.Catch(func() { r.transition(e) })
			if isLast := i == len(events)-1; isLast != (failure != "") {
				t.Errorf("%v, at event %d: %q", events, i, failure)
			}
		}
	}
}

func TestRemovalIsFinalAndOnlyAReassignmentEndsAFailure(t *testing.T) {
	for i, next := range transitions {
		from := lifecycle(i)
		for e, to := range next {
			isRemoved := from.isRemoved() || e == eventRemoved
			isFailed := (from.isFailed() || e == eventFailed) && e != eventReassigned
			if to.isRemoved() != isRemoved || to.isFailed() != isFailed || to.isInService() == (isRemoved || isFailed) {
				t.Errorf("event %q leads from state %d to %d", e, from, to)
			}
		}
	}
}
