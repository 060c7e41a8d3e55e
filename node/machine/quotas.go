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
	// ChargeFuture counts the estimated time of work that the current step only causes, such as the replication and
	// compaction of what it stores.
	ChargeFuture(*env.Cause, time.Duration)
	// Excess returns how long further work for a client should wait because of Charge, and whether it has a quota.
	Excess(*env.Cause) (excess time.Duration, hasQuota bool)
	// ChargeProduced counts records that the node has written for a client against its producer_byte_rate.
	ChargeProduced(c *env.Cause, bytes int)
	// ProducedExcess returns how long further such records should wait.
	ProducedExcess(*env.Cause) time.Duration
}

// ChargeProduced counts records that were written for the client that pays for the scope.
func (s *Scope) ChargeProduced(bytes int) {
	if s.cause != nil && s.m.Quotas != nil {
		s.m.Quotas.ChargeProduced(s.cause, bytes)
	}
}

// ProducedExcess returns how long further records for the client that pays for the scope should wait.
func (s *Scope) ProducedExcess() time.Duration {
	if s.cause == nil || s.m.Quotas == nil {
		return 0
	}
	return s.m.Quotas.ProducedExcess(s.cause)
}

// ChargeProduced counts bytes of records for the cause of the current work.
func (m *Machine) ChargeProduced(bytes int) {
	if cause := m.Cause(); cause != nil && m.Quotas != nil {
		m.Quotas.ChargeProduced(cause, bytes)
	}
}

// Charge counts processing time for the cause of the current work.
func (m *Machine) Charge(d time.Duration) {
	if cause := m.Cause(); cause != nil && m.Quotas != nil {
		m.Quotas.Charge(cause, d)
	}
}

// StateByteTime is the estimated time to write, replicate, replay and compact one byte of a node's state: of the
// metadata, or of a coordinator's log.
const StateByteTime = 100 * time.Nanosecond

// ChargeFuture counts the time of later work for the cause of the current work.
func (m *Machine) ChargeFuture(d time.Duration) {
	if cause := m.Cause(); cause != nil && m.Quotas != nil {
		m.Quotas.ChargeFuture(cause, d)
	}
}

// Excess returns how long further work for the current cause should wait, and whether that cause has a quota.
func (m *Machine) Excess() (excess time.Duration, hasQuota bool) {
	if cause := m.Cause(); cause != nil && m.Quotas != nil {
		return m.Quotas.Excess(cause)
	}
	return 0, false
}

// ExceedsQuota reports whether further work for the current cause should wait.
func (m *Machine) ExceedsQuota() bool {
	excess, _ := m.Excess()
	return excess > 0
}

// AwaitQuota suspends a task while its cause has an excess, unless isAborted reports true. It notices that, and a
// change of the quota, within a second. The only possible error is env.ErrCancelled.
func (m *Machine) AwaitQuota(t *env.Task, isAborted func() bool) error {
	for excess, _ := m.Excess(); excess > 0 && !isAborted(); excess, _ = m.Excess() {
		if err := m.Sleep(t, min(excess, time.Second)); err != nil {
			return err
		}
	}
	return nil
}
