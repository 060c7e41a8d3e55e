package torture

import (
	"reflect"
	"strings"
	"testing"
)

func TestDrawnStepsAreAValidPlanAndDependOnlyOnTheSeed(t *testing.T) {
	draw := func(seed uint64) (steps []Step, text string) {
		for step := range (Faults{Kinds: []string{"kill", "pause"}, AtOnce: 2, Seed: seed}).steps([]int32{0, 5, 7}) {
			if len(steps) == 100 {
				break
			}
			if len(step.Nodes) > 2 {
				t.Error(step)
			}
			steps, text = append(steps, step), text+step.String()+"; "
		}
		return steps, text
	}
	_, text := draw(1)
	again, _ := draw(1)
	other, _ := draw(2)
	parsed, err := ParsePlan(text)
	if err != nil || !reflect.DeepEqual(parsed, again) || reflect.DeepEqual(parsed, other) {
		t.Errorf("%v: %s", err, text)
	}
}

func TestAWrongPlanIsExplained(t *testing.T) {
	for text, want := range map[string]string{
		" ; ": "no step", "kill": "not a step", "kill x": "not a step", "kill -1": "not a step", "wait 3": "not a step",
		"recover 1": "not a step", "heal 1": "has no fault", "kill 1; pause 1": "has a fault already",
		"kill 1,1": "has a fault already",
	} {
		if _, err := ParsePlan(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}
