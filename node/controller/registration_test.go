package controller

import "testing"

func TestABrokerThatShutsDownDoesNotRegister(t *testing.T) {
	for _, shutsDown := range []bool{false, true} {
		n := newTestNode(t, "")
		n.Do(func() {
			n.registration.register() // waits for the comparison of clocks
			if shutsDown {
				n.registration.shutdown(func() {})
			}
			n.registration.isAllowed = true
			n.registration.Fired()
		})
		hasSent := !n.registration.mustRegister
		if hasSent == shutsDown {
			t.Errorf("shutdown: %v; it has sent a registration: %v", shutsDown, hasSent)
		}
	}
}
