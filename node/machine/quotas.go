package machine

import (
	"time"

	"odradek/node/env"
)

// Quotas count work against the request_percentage of the client that has caused it, when that work is not done in the
// step of its request: in a task, in another shard, or after the response.
type Quotas interface {
	// Charge counts processing time.
	Charge(*env.Cause, time.Duration)
	// Debt returns how long the client needs to pay for the time that Charge has counted, and whether it has a quota.
	Debt(*env.Cause) (debt time.Duration, hasQuota bool)
}

// Charge counts processing time for the cause of the current work.
func (m *Machine) Charge(d time.Duration) {
	if cause := m.Cause(); cause != nil && m.Quotas != nil {
		m.Quotas.Charge(cause, d)
	}
}

// Debt returns how long further work for the current cause should wait, and whether that cause has a quota.
func (m *Machine) Debt() (debt time.Duration, hasQuota bool) {
	if cause := m.Cause(); cause != nil && m.Quotas != nil {
		return m.Quotas.Debt(cause)
	}
	return 0, false
}

// IsInDebt reports whether further work for the current cause should wait.
func (m *Machine) IsInDebt() bool {
	debt, _ := m.Debt()
	return debt > 0
}

// AwaitQuota suspends a task while its cause is in debt, unless isAborted reports true. It notices that, and a change
// of the quota, within a second. The only possible error is env.ErrCancelled.
func (m *Machine) AwaitQuota(t *env.Task, isAborted func() bool) error {
	for debt, _ := m.Debt(); debt > 0 && !isAborted(); debt, _ = m.Debt() {
		if err := m.Sleep(t, min(debt, time.Second)); err != nil {
			return err
		}
	}
	return nil
}
