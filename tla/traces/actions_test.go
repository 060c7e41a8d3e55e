package main

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/production"
	"odradek/sim/tracing"
)

// specSection returns the text of a specification between two lines with the given beginnings.
func specSection(t *testing.T, file, from, to string) string {
	t.Helper()
	text, err := os.ReadFile("../" + file)
	if err != nil {
		t.Fatal(err)
	}
	_, rest, found := strings.Cut(string(text), "\n"+from)
	if !found {
		t.Fatalf("%s has no line that begins with %q", file, from)
	}
	part, _, _ := strings.Cut(rest, "\n"+to)
	return part
}

var helpers = []string{"Len", "Leading", "View", "MayFetch"} // names in Step that are not actions

// actionsOf returns the actions of IsrReplication that its Step names.
func actionsOf(t *testing.T) []string {
	t.Helper()
	found := map[string]bool{"Elect": true}
	step := specSection(t, "IsrReplication.tla", "Step ==", "Next ==")
	for _, m := range regexp.MustCompile(`\b([A-Z]\w+)\(`).FindAllStringSubmatch(step, -1) {
		if !slices.Contains(helpers, m[1]) {
			found[m[1]] = true
		}
	}
	if !strings.Contains(step, `\/ Elect`) {
		t.Error("Elect is no action any more")
	}
	return slices.Sorted(maps.Keys(found))
}

func TestTracesKnowTheActionsOfTheSpecification(t *testing.T) {
	known := map[string]bool{}
	actionName := regexp.MustCompile(`a\[1\] = "(\w+)"`)
	for _, m := range actionName.FindAllStringSubmatch(specSection(t, "IsrTraces.tla", "Do(a) ==", "----"), -1) {
		known[m[1]] = true
	}
	if have, want := slices.Sorted(maps.Keys(known)), actionsOf(t); !slices.Equal(have, want) {
		t.Errorf("IsrTraces knows %v, and IsrReplication has %v", have, want)
	}
}

// run identifies a run of the simulator.
type run struct {
	campaign campaign.Campaign
	seed     uint64
}

// runs yields the seeds that `make tla` checks, in which every action occurred when this test was
// written, followed by many others. The rarest action occurs in one seed of a hundred.
func runs(yield func(run) bool) {
	for _, r := range []run{
		{campaign.LoseDisks, 1}, {campaign.LoseDisks, 4}, {campaign.TruncateTail, 14}, {campaign.TruncateTail, 2},
		{campaign.Crashes, 23}, {campaign.LoseDisks, 111},
	} {
		if !yield(r) {
			return
		}
	}
	for seed := range uint64(400) {
		for _, c := range []campaign.Campaign{campaign.LoseDisks, campaign.TruncateTail, campaign.Crashes} {
			if !yield(run{c, seed}) {
				return
			}
		}
	}
}

func TestEachActionOccursInFreshTraces(t *testing.T) {
	count := map[string]int{}
	missing := actionsOf(t)
	for r := range runs {
		for _, tr := range record(r.seed, r.campaign) {
			tr.Actions(count)
		}
		previous := len(missing)
		missing = slices.DeleteFunc(missing, func(name string) bool { return count[name] > 0 })
		t.Logf("%s %d: %d actions more", r.campaign, r.seed, previous-len(missing))
		if len(missing) == 0 {
			return
		}
	}
	t.Errorf("%v do not occur: %v", missing, count)
}

func TestARunIsTheSameWhenItIsRecorded(t *testing.T) {
	k, plan := drawRun(2, campaign.Crashes)
	r := tracing.NewRecorder(2, k)
	o := sim.RunOptions{Params: &k, Plan: plan, New: production.New}
	alone := sim.Run(2, o)
	if recorded := sim.Run(2, recordedOptions(o, r)); recorded.Hash != alone.Hash || len(r.Traces()) == 0 {
		t.Errorf("trace hash %x, and %x with a recorder, %d traces", alone.Hash, recorded.Hash, len(r.Traces()))
	}
}
