package expiry

import "odradek/sim/workload/client"

// expiryWorkload runs a producer and a member that pause until their state may have expired.
type expiryWorkload struct {
	env      *client.Env
	producer *expiringProducer
}

// Phases returns what the clients do in a run.
func Phases(e *client.Env) client.Phases {
	ew := &expiryWorkload{env: e}
	return client.Phases{
		Start: func() {
			ew.producer = startExpiringProducer(e)
			ew.startMember()
		},
		IsIdle:      func() bool { return ew.producer.isIdle() },
		Pending:     func() string { return "a producer id did not expire" },
		CheckStable: func() error { return client.ErrorUnless(ew.waitForGroup(), "an empty group did not expire") },
	}
}
