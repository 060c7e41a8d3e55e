package core_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"odradek/streams/internal/core"
)

const largeState = 1_000_000

// newPlan returns stages with one source and one store each.
func newPlan(t *testing.T, stages int, partitions func(string) int32) *core.Plan {
	topology := &core.Topology{}
	for i := range stages {
		source := &core.Source{Topic: fmt.Sprint("in", i)}
		topology.Sources = append(topology.Sources, source)
		topology.Stores = append(topology.Stores,
			&core.StoreSpec{Index: i, Changelog: fmt.Sprint("log", i), Source: source})
	}
	plan, err := core.NewPlan(topology, partitions)
	must(t, err)
	return plan
}

func TestRebalancesAreCooperativeAndEndInAnEvenAssignment(t *testing.T) {
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		plan := newPlan(t, 1+random.IntN(3), func(string) int32 { return 1 + random.Int32N(8) })
		standbys := random.IntN(3)
		var members []core.Member
		for range 5 {
			members = slices.DeleteFunc(members, func(core.Member) bool { return random.IntN(3) == 0 })
			for range 1 + random.IntN(2) {
				members = append(members, core.Member{Tasks: map[core.TaskID]core.LocalTask{}})
			}
			if err := rebalanceUntilStable(plan, members, standbys); err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
		}
	}
}

func rebalanceUntilStable(plan *core.Plan, members []core.Member, standbys int) error {
	var previous []core.Assignment
	for range 12 {
		next := core.Assign(plan, members, standbys)
		if err := checkMoves(members, next); err != nil {
			return err
		} else if reflect.DeepEqual(next, previous) {
			return checkBalance(plan, next, min(standbys, len(members)-1))
		}
		for m, a := range next {
			follow(members[m], a)
		}
		previous = next
	}
	return fmt.Errorf("the assignment keeps changing: %v", previous)
}

func follow(m core.Member, a core.Assignment) {
	for task, local := range m.Tasks {
		m.Tasks[task] = core.LocalTask{Position: local.Position}
	}
	for _, task := range slices.Concat(a.Active, a.Standby, a.WarmUp) {
		active := slices.Contains(a.Active, task)
		m.Tasks[task] = core.LocalTask{Active: active, CaughtUp: !active, Position: largeState}
	}
}

func checkMoves(members []core.Member, next []core.Assignment) error {
	for m, a := range next {
		for _, task := range a.Active {
			for o, other := range members {
				if o != m && (other.Tasks[task].Active || slices.Contains(next[o].Active, task) ||
					other.Tasks[task].Position > members[m].Tasks[task].Position) {
					return fmt.Errorf("member %d gets task %d, but member %d runs it or has its state", m, task, o)
				}
			}
		}
	}
	return nil
}

func checkBalance(plan *core.Plan, assignments []core.Assignment, standbys int) error {
	var active, standby int
	for _, a := range assignments {
		active, standby = active+len(a.Active), standby+len(a.Standby)+len(a.WarmUp)
		if extra := len(a.Active) - len(plan.Tasks)/len(assignments); extra < 0 || extra > 1 {
			return fmt.Errorf("uneven: %v", assignments)
		}
	}
	if active != len(plan.Tasks) || standby != standbys*active {
		return fmt.Errorf("%d active tasks and %d standbys: %v", active, standby, assignments)
	}
	return nil
}
