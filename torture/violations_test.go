package torture

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// violation is a way in which the proxy breaks a promise.
type violation struct {
	promise      string // as docs/evaluate/torture.md words it
	name         string
	workloads    string // it gets a run with each of them
	newHandler   func() handler
	consequences string // the anomalies that may come with that of the promise
	config       Config
}

func violations() []violation {
	return slices.Concat(logViolations, groupViolations, transactionViolations, shareViolations)
}

// promise is a row of the table in the guide.
type promise struct {
	workloads []string
	anomaly   string
}

func documentedPromises(t *testing.T) map[string]promise {
	guide, err := os.ReadFile("../docs/evaluate/torture.md")
	must(t, err)
	_, table, _ := strings.Cut(string(guide), "| promise | workloads | anomaly |\n|---|---|---|\n")
	table, _, _ = strings.Cut(table, "\n\n")
	all := map[string]promise{}
	for row := range strings.Lines(strings.ReplaceAll(table, "`", "")) {
		cells := strings.Split(strings.Trim(row, "| \n"), " | ")
		if len(cells) != 3 {
			t.Fatalf("the row %q does not have three cells", row)
		}
		all[cells[0]] = promise{strings.Fields(cells[1]), cells[2]}
	}
	return all
}

func TestEachPromiseOfTheGuideHasAViolation(t *testing.T) {
	promises := documentedPromises(t)
	broken := map[string][]string{} // the workloads, by promise
	for _, v := range violations() {
		broken[v.promise] = append(broken[v.promise], strings.Fields(v.workloads)...)
		if _, isDocumented := promises[v.promise]; !isDocumented {
			t.Errorf("docs/evaluate/torture.md lacks the promise %q", v.promise)
		}
	}
	withoutPromise := WorkloadNames()
	for text, p := range promises {
		for _, workload := range p.workloads {
			withoutPromise = slices.DeleteFunc(withoutPromise, func(name string) bool { return name == workload })
			if !slices.Contains(broken[text], workload) {
				t.Errorf("no violation breaks the promise %q in the workload %s", text, workload)
			}
		}
	}
	if len(withoutPromise) > 0 {
		t.Errorf("docs/evaluate/torture.md has no promise of the workloads %v", withoutPromise)
	}
}
