package machine

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"odradek/node/env"
)

// Scope is the lifetime of a role that can end while its machine runs, such as a leader in one epoch. The role starts
// its tasks and timers in the scope, and none of them runs after End. So a task need not check after each operation
// whether the role still exists.
//
// A task that changes files does not belong into a scope: it has to finish, so that the next user finds them closed.
type Scope struct {
	m        *Machine
	tasks    []*env.Task // that are running
	cause    *env.Cause  // of its tasks; nil: that of the step
	hasEnded bool
}

// ErrScopeEnded means that work was given up because its Scope has ended.
var ErrScopeEnded = errors.New("the role of this node has ended")

// NewScope returns a scope that lasts until End.
func (m *Machine) NewScope() *Scope { return &Scope{m: m} }

// HasEnded reports whether End was called. A nil scope has ended.
func (s *Scope) HasEnded() bool { return s == nil || s.hasEnded }

// AdoptCause lets the client of the current work pay for the later tasks of the scope.
func (s *Scope) AdoptCause() { s.cause = cmp.Or(s.m.Cause(), s.cause) }

// End cancels the tasks of the scope, and drops its timers.
func (s *Scope) End() {
	tasks := s.tasks
	s.tasks, s.hasEnded = nil, true
	for _, t := range tasks {
		t.Cancel()
	}
}

// Start is Machine.Start for a task that ends with the scope. done is not called then.
func (s *Scope) Start(run func(*env.Task) error, done func(error)) {
	if s.HasEnded() {
		return
	}
	s.m.Start(func(t *env.Task) error {
		s.tasks = append(s.tasks, t)
		t.SetCause(cmp.Or(s.cause, t.Out().Cause))
		err := run(t)
		s.tasks = slices.DeleteFunc(s.tasks, func(other *env.Task) bool { return other == t })
		return err
	}, done)
}

// Do lets a task that outlives the scope run a function in it. It returns the function's error, or ErrScopeEnded.
func (s *Scope) Do(t *env.Task, run func(*env.Task) error) error {
	isDone, result := false, ErrScopeEnded
	s.Start(run, func(err error) { isDone, result = true, err })
	if err := t.Await(func() bool { return isDone || s.HasEnded() }); err != nil {
		return err
	}
	return result
}

// After is Machine.After, unless the scope ends first.
func (s *Scope) After(wait time.Duration, do func()) {
	if s.HasEnded() {
		return
	}
	s.m.After(wait, func() {
		if !s.hasEnded {
			do()
		}
	})
}

// Every calls do periodically until the scope ends, first after one period.
func (s *Scope) Every(period time.Duration, do func()) {
	s.After(period, func() {
		do()
		s.Every(period, do)
	})
}
