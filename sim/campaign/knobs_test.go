package campaign

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"odradek/node/config"
)

// smallValue returns the value of a knob in a run, or 0.
func smallValue(k Params, x knob) int64 {
	if slices.Contains(constantKnobs, x) {
		return x.in(&k).Int()
	}
	return k.SmallSettings[x.name]
}

func TestEveryKnobIsSmallInAFairShareOfTheSeeds(t *testing.T) {
	const seeds = 300
	for _, c := range []Campaign{Default, LoseDisks} {
		counts := map[knob]int{}
		for seed := range uint64(seeds) {
			k := c.Draw(seed, Forced{})
			for _, x := range slices.Concat(constantKnobs, settingKnobs) {
				value := smallValue(k, x)
				if value != 0 && (value < x.low || value > x.high) {
					t.Fatalf("seed %d: %s is %d, outside its range", seed, x.name, value)
				}
				counts[x] += int(min(value, 1))
			}
		}
		for x, n := range counts {
			if n < seeds/10 || n > seeds/2 {
				t.Errorf("campaign %v: %s is small in %d of %d seeds", c, x.name, n, seeds)
			}
		}
	}
}

func TestEveryKnobHasAnEffect(t *testing.T) {
	var files []string
	err := filepath.WalkDir("../../node", func(path string, _ os.DirEntry, err error) error {
		if filepath.Ext(path) == ".go" {
			files = append(files, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	used, use := map[string]bool{}, regexp.MustCompile(`[kK]nobs\.(\w+)`)
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range use.FindAllSubmatch(text, -1) {
			used[string(match[1])] = used[string(match[1])] || !strings.HasSuffix(file, "knobs.go")
		}
	}
	for _, x := range constantKnobs {
		if !used[x.name] {
			t.Errorf("no code of the node reads the knob %s", x.name)
		}
	}
	for _, x := range settingKnobs {
		isSupported := func(key config.Key) bool { return key.Name == x.name && key.Is(config.Supported) }
		if !slices.ContainsFunc(config.BrokerKeys(), isSupported) {
			t.Errorf("the setting %s has no effect", x.name)
		}
	}
}

func TestKnobsArePrintedParsedAndRemoved(t *testing.T) {
	var drawn Params
	for seed := uint64(0); drawn.Knobs.ScanBytes == 0 || len(drawn.SmallSettings) == 0; seed++ {
		drawn = Default.Draw(seed, Forced{})
	}
	k, err := ParseParams(drawn.String())
	if err != nil || k.Knobs != drawn.Knobs || !slices.Equal(k.Settings(0), drawn.Settings(0)) {
		t.Fatalf("parsed %v, %v; want %v", k, err, drawn)
	}
	for _, remove := range k.KnobSimplifications() {
		remove(&k)
	}
	if text := k.String(); strings.Contains(text, `"Knobs"`) || strings.Contains(text, `"SmallSettings"`) {
		t.Errorf("knobs are left in %s", text)
	}
	k.Knobs.ScanBytes = 1
	if _, err := ParseParams(k.String()); err == nil {
		t.Error("a value below the range of a knob was accepted")
	}
}

// undrawnSettings has patterns of the keys for which the nodes of no run start with a small value, and the reasons.
var undrawnSettings = map[string]string{
	`^(connections?|socket|sasl|queued)\.`:                      "the host applies them, which the simulator replaces",
	`^group\..*(max|min)\.|^(offset.metadata|transaction)\.max`: "they only refuse requests or other settings",
	`^log\.(index.interval|retention|segment.bytes|message)`:    "workloads set them for their topics",
	`message\.(max\.)?bytes`:                                    "the same",
	`^log\.(local.retention|remote.copy.lag)`:                   "the same",
	`\.(hours|minutes)$|expir|regex.refresh`:                    "long runs reach the defaults",
	`^(offsets.topic|transaction.state.log|share.*)\.segment`:   "at least 1 MiB; log.roll.ms ends these segments",
	`^metadata.log.segment.bytes$`:                              "at least 8 MiB; runs set its internal variant",
	`window.size.seconds$|fetch.min.bytes$`:                     "the default is the smallest value",
	`^group.share.initialize.retry`:                             "it applies only after errors that no fault causes",
	`^odradek\.limit\.`:                                         "the second act of the hostile client reaches them",
	`^log\.flush\.`:                                             "by default each record is synced at once",
}

// A new setting with a size or a period fails this test until it is drawn, or has a reason.
func TestEverySizeAndPeriodAmongTheSettingsIsDrawnOrHasAReason(t *testing.T) {
	isDrawn := map[string]bool{}
	for seed := range uint64(300) {
		for _, s := range Default.Draw(seed, Forced{}).Settings(0) {
			isDrawn[s.Key] = true
		}
	}
	hasUnit := regexp.MustCompile(`\.(bytes|size|slots|ms|seconds|minutes|hours)$`)
	for _, key := range config.BrokerKeys() {
		hasReason := false
		for pattern := range undrawnSettings {
			hasReason = hasReason || regexp.MustCompile(pattern).MatchString(key.Name)
		}
		if key.Is(config.Supported) && hasUnit.MatchString(key.Name) && !isDrawn[key.Name] && !hasReason {
			t.Errorf("no run has a small %s", key.Name)
		}
	}
}
