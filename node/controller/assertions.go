package controller

import "odradek/node/assert"

// assertCanDecide is called before a decision: it is made by the active controller, on metadata that has all earlier
// decisions.
func (a *activeController) assertCanDecide() {
	if a.resigned || a.current != nil || a.c.active != a {
		assert.Failf("the controller of epoch %d decides although it has resigned (%t), or a change is not complete (%t)",
			a.epoch, a.resigned, a.current != nil)
	}
}
