package sweep

import (
	"strings"
	"testing"

	"odradek/sim"
)

// A seed that failed in a worker and passes in this process is a failure. A worker that exited
// says nothing about its seed.
func TestAnAlarmIsNotForgottenBecauseTheNextRunIsFine(t *testing.T) {
	o := Spec{}.Options()
	if v := confirmVerdict(3, o, nil); v.Outcome != sim.Passed {
		t.Fatalf("seed 3 alone: %v: %s", v.Outcome, v.Reason)
	}
	alarm := sim.Verdict{Seed: 3, Hash: 0xabc, Outcome: sim.Stuck, Reason: "a producer waits"}
	v := confirmVerdict(3, o, &timedVerdict{Verdict: alarm})
	if v.Outcome != sim.Stuck || !strings.Contains(v.Reason, "0000000000000abc: a producer waits") {
		t.Errorf("told of an alarm, it says %v: %s", v.Outcome, v.Reason)
	}
}
