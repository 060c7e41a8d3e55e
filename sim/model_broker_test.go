package sim_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"odradek/faults"
	_ "odradek/internal/fixedseed"
	"odradek/node/env"
	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/internal/modelbroker"
	"odradek/sim/world"
)

const modelSeeds = 60

func TestBrokerModelThatSyncsFirstPasses(t *testing.T) {
	faultCount, boots, acked := 0, 0, 0
	for seed := range uint64(modelSeeds) {
		v := sim.Run(seed, modelbroker.Options(seed, false))
		if v.Outcome != sim.Passed {
			t.Errorf("seed %d: %v: %s\n%v", seed, v.Outcome, v.Reason, v.Plan)
		}
		faultCount, boots, acked = faultCount+v.Faults, boots+v.ProcessStarts, acked+v.Result.Stats.Acked
	}
	if faultCount < modelSeeds || boots < 2*modelSeeds || acked < 20*modelSeeds {
		t.Errorf("only %d faults, %d boots and %d acknowledgements", faultCount, boots, acked)
	}
}

// firstViolation returns the first seed in which a modelBroker that replies before it syncs is
// found.
func firstViolation(t *testing.T) (uint64, sim.Verdict) {
	for seed := range uint64(modelSeeds) {
		if v := sim.Run(seed, modelbroker.Options(seed, true)); v.Outcome == sim.Violation {
			return seed, v
		}
	}
	t.Fatal("no seed finds that it replies before it syncs")
	return 0, sim.Verdict{}
}

func TestBrokerModelThatRepliesFirstFailsUnderPowerCuts(t *testing.T) {
	seed, v := firstViolation(t)
	if v.Result.Count("lost-write") == 0 && v.Result.Count("inconsistent-offsets") == 0 &&
		v.Result.Count("append-below-end") == 0 {
		t.Errorf("seed %d: %s", seed, v.Reason)
	}
	withoutFaults := modelbroker.Options(seed, true)
	withoutFaults.Plan, withoutFaults.Params.Ending = faults.Plan{}, campaign.EndByStop
	if v := sim.Run(seed, withoutFaults); v.Outcome != sim.Passed {
		t.Errorf("seed %d without faults: %v", seed, v.Reason)
	}
}

func TestRunsEndAllFaults(t *testing.T) {
	o := modelbroker.Options(1, false)
	o.Plan = faults.Plan{{Kind: faults.DiskFull, Until: 1000 * time.Hour}}
	if v := sim.Run(1, o); v.Outcome != sim.Passed || v.Faults != 1 || v.Result.Stats.Acked == 0 {
		t.Fatal(v.Outcome, v.Reason)
	}
}

func TestAPanicIsAVerdictWithItsSeed(t *testing.T) {
	o := modelbroker.Options(1, false)
	o.New = func(campaign.Params, world.Boot) []env.Machine {
		return []env.Machine{stepFunc(func(env.Time, env.Event, *env.Outbox) { panic("ouch") })}
	}
	v := sim.Run(1, o)
	if v.Outcome != sim.Crashed || v.Seed != 1 || !strings.Contains(v.Reason, "ouch") ||
		!strings.Contains(v.Reason, "goroutine") {
		t.Fatal(v.Outcome, v.Reason)
	}
}

func TestNodesWithoutResponsesLoseLiveness(t *testing.T) {
	o := modelbroker.Options(1, false)
	o.New = func(campaign.Params, world.Boot) []env.Machine {
		return []env.Machine{stepFunc(func(_ env.Time, ev env.Event, out *env.Outbox) {
			if _, ok := ev.(env.Started); ok {
				out.Emit(env.Ready{})
			}
		})}
	}
	if v := sim.Run(1, o); v.Outcome != sim.Stuck {
		t.Fatal(v.Outcome, v.Reason)
	}
}

func TestAPlanThatWasPrintedPlaysTheSameRun(t *testing.T) {
	seed, v := firstViolation(t)
	o := modelbroker.Options(seed, true)
	plan, err := faults.Parse(v.Plan.String())
	params, err2 := campaign.ParseParams(v.Params.String())
	if err != nil || err2 != nil {
		t.Fatal(err, err2)
	}
	if plan == nil {
		plan = faults.Plan{}
	}
	o.Plan, o.Params = plan, &params
	if again := sim.Run(seed, o); again.Hash != v.Hash || again.Reason != v.Reason {
		t.Fatalf("%x and %x", v.Hash, again.Hash)
	}
}

func TestParamsSurviveTheirTextForm(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		k := campaign.Default.Draw(rapid.Uint64().Draw(t, "seed"), campaign.Forced{})
		back, err := campaign.ParseParams(k.String())
		if err != nil || !reflect.DeepEqual(back, k) {
			t.Fatalf("%v became %v (%v)", k, back, err)
		}
	})
}

// stepFunc is a machine whose Step is a function.
type stepFunc func(env.Time, env.Event, *env.Outbox)

func (f stepFunc) Step(now env.Time, ev env.Event, out *env.Outbox) { f(now, ev, out) }
func (stepFunc) Discard()                                           {}
