package sweep

import (
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"odradek/sim"
)

var writeProbes = flag.Bool("write", false, "write probes.txt")

var (
	probeCall     = regexp.MustCompile(`\tprobe\.(When|Reach)\(`)
	probeWithName = regexp.MustCompile(`\tprobe\.(?:When|Reach)\([^"]*"(\w+: [^"]+)"\)`)
)

func TestTheListHasAllProbesOfTheNode(t *testing.T) {
	var names []string
	err := filepath.WalkDir("../../node", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" || filepath.Base(path) == "probe.go" {
			return err
		}
		text, err := os.ReadFile(path)
		calls := probeWithName.FindAllSubmatch(text, -1)
		if len(calls) != len(probeCall.FindAll(text, -1)) {
			t.Errorf(`%s: the name of a probe must be a literal of the form "package: sentence"`, path)
		}
		for _, call := range calls {
			names = append(names, string(call[1]))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	slices.Sort(names)
	if *writeProbes {
		if err := os.WriteFile("probes.txt", []byte(strings.Join(names, "\n")+"\n"), 0o666); err != nil {
			t.Fatal(err)
		}
		return
	}
	if diff := cmp.Diff(names, NewProbeCounts().Unreached()); diff != "" {
		t.Errorf("two probes have one name, or the list is out of date: repeat this test with -write\n%s", diff)
	}
}

func TestASweepCountsTheRunsThatReachEachProbe(t *testing.T) {
	s := New(Options{Seeds: Range{First: 0, End: 3}, Jobs: 1}, "")
	want := NewProbeCounts()
	err := s.Run(t.Context(), func(v sim.Verdict, _ Spec) error {
		for name := range v.Probes {
			want[name]++
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, s.Results.Probes); diff != "" {
		t.Error(diff)
	}
	if n := len(s.Results.Probes.Unreached()); n == 0 || n == len(want) {
		t.Errorf("three seeds have missed %d of %d probes", n, len(want))
	}
}
