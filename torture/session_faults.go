package torture

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"odradek/checker"
)

// Fault is a fault that a run has injected. Times count from the start of the history.
type Fault struct {
	Step
	From, To time.Duration

	// Unavailable has, for each workload, the longest time without a success on one of its partitions or
	// transactional producers. It is measured from the start of the fault to that of the first fault after its end.
	Unavailable map[string]time.Duration

	affected []int32 // the nodes that are not healed yet
}

// Follow carries out the faults, and then heals those that are left, also if ctx has ended. If the cluster does not
// recover from a fault, it injects no more, and the result of Finish is invalid. An error is one of the nemesis or
// the plan.
func (s *Session) Follow(ctx context.Context, f Faults) (err error) {
	for _, step := range f.Plan {
		for _, id := range step.Nodes {
			if !slices.Contains(s.brokers, id) {
				return fmt.Errorf("%q: the cluster has only the brokers %v", step, s.brokers)
			}
		}
	}
	if f.Plan == nil {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, f.For)
		defer cancel()
	}
	s.log("all workloads are running")
	s.from = s.history.now()
	for step := range f.steps(s.brokers) {
		if err != nil || ctx.Err() != nil || len(s.anomalies) > 0 {
			break
		}
		err = s.takeStep(ctx, f.Nemesis, step)
	}
	s.to = s.history.now()
	if f.Plan == nil {
		s.noteUnusedKinds(f.Kinds)
	}
	return errors.Join(err, s.heal(f.Nemesis, s.brokers))
}

// noteUnusedKinds keeps a run that was too short for its faults from looking like a test of them.
func (s *Session) noteUnusedKinds(kinds []string) {
	for _, kind := range kinds {
		if !slices.ContainsFunc(s.faults, func(f Fault) bool { return f.Verb == kind }) {
			s.note("the fault %s was not tested: the run ended before its turn", kind)
		}
	}
}

func (s *Session) takeStep(ctx context.Context, nemesis Nemesis, step Step) error {
	switch step.Verb {
	case waitVerb:
		sleep(ctx, step.Wait)
	case recoverVerb:
		s.expectRecovery(ctx)
	case healVerb:
		return s.heal(nemesis, step.Nodes)
	default:
		return s.inject(nemesis, step)
	}
	return nil
}

func (s *Session) hasFault() bool {
	return slices.ContainsFunc(s.faults, func(f Fault) bool { return len(f.affected) > 0 })
}

// expectRecovery waits for the recovery, and notes an anomaly if there is none.
func (s *Session) expectRecovery(ctx context.Context) {
	switch err := s.AwaitRecovery(ctx); {
	case err == nil && len(s.faults) > 0:
		s.log("recovered")
	case err != nil && ctx.Err() == nil:
		s.anomalies = append(s.anomalies, checker.Anomaly{Name: notRecovered, Detail: err.Error()})
	}
}

// inject starts a fault. The nemesis is never interrupted, because half a fault might not be healed.
func (s *Session) inject(nemesis Nemesis, step Step) error {
	ctx, cancel := context.WithTimeout(context.Background(), s.config.RecoveryTimeout)
	defer cancel()
	s.log("%v", step)
	now := s.history.now()
	s.history.annotate(now, checker.Fault, step.String())
	s.faults = append(s.faults, Fault{Step: step, From: time.Duration(now), affected: slices.Clone(step.Nodes)})
	return nemesis.Inject(ctx, step.Verb, step.Nodes)
}

// heal ends the faults of these nodes.
func (s *Session) heal(nemesis Nemesis, nodes []int32) (err error) {
	for i := range s.faults {
		f := &s.faults[i]
		for _, id := range nodes {
			if slices.Contains(f.affected, id) {
				err = errors.Join(err, s.healNode(nemesis, f, id))
			}
		}
	}
	return err
}

func (s *Session) healNode(nemesis Nemesis, f *Fault, id int32) error {
	ctx, cancel := context.WithTimeout(context.Background(), s.config.RecoveryTimeout)
	defer cancel()
	step := Step{Verb: healVerb, Nodes: []int32{id}}
	s.log("%v", step)
	err := nemesis.Heal(ctx, f.Verb, id)
	f.To = time.Duration(s.history.now())
	if err != nil {
		return fmt.Errorf("node %d may still have the fault %s: %w", id, f.Verb, err)
	}
	f.affected = slices.DeleteFunc(f.affected, func(other int32) bool { return other == id })
	if !s.hasFault() {
		s.history.annotate(int64(f.To), checker.Heal, step.String())
	}
	return nil
}

// measureUnavailability completes the faults. end is when the workloads were stopped.
func (s *Session) measureUnavailability(end int64) {
	for i := range s.faults {
		f := &s.faults[i]
		until := end
		if next := slices.IndexFunc(s.faults, func(g Fault) bool { return g.From > f.To }); next >= 0 {
			until = int64(s.faults[next].From)
		}
		f.Unavailable = map[string]time.Duration{}
		for _, w := range s.workloads {
			f.Unavailable[w.kind.name] = w.progress.longestGap(int64(f.From), until)
		}
	}
}
