package compare

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

// maxExamples limits the examples for each kind in a report.
const maxExamples = 5

var kindNames = [...]string{
	Lost: "lost", Repeated: "repeated", Reordered: "reordered", Aborted: "read uncommitted", Unknown: "without input",
}

// History has the faults of a test.
type History struct {
	Faults      []string              // in their order
	CountBefore func(*kgo.Record) int // the number of faults before a record was written
}

// span returns the indexes of the first fault after Since, and of the first after Until.
func (h History) span(f Finding) (from, to int) {
	to = len(h.Faults)
	if f.Until != nil {
		to = h.CountBefore(f.Until)
	}
	if f.Since != nil {
		from = h.CountBefore(f.Since)
	}
	return from, to
}

// Report returns a line for each kind of finding, with an example for each fault that came just before one.
func Report(findings []Finding, h History) string {
	var b strings.Builder
	for kind, name := range kindNames {
		var examples []Finding
		counts := map[int]int{} // by the end of the span
		total := 0
		for _, f := range findings {
			if f.Kind != Kind(kind) {
				continue
			}
			_, to := h.span(f)
			if counts[to] == 0 {
				examples = append(examples, f)
			}
			counts[to]++
			total++
		}
		if total == 0 {
			continue
		}
		slices.SortFunc(examples, func(x, y Finding) int {
			_, xTo := h.span(x)
			_, yTo := h.span(y)
			return cmp.Compare(xTo, yTo)
		})
		fmt.Fprintf(&b, "\n%d %s:", total, name)
		for _, f := range examples[:min(len(examples), maxExamples)] {
			b.WriteString("\n  " + f.Text + h.describeFaults(f, counts))
		}
		if len(examples) > maxExamples {
			fmt.Fprintf(&b, "\n  and more after %d other faults", len(examples)-maxExamples)
		}
	}
	return b.String()
}

// describeFaults returns the lines below an example.
func (h History) describeFaults(f Finding, counts map[int]int) (text string) {
	from, to := h.span(f)
	if counts[to] > 1 {
		text = fmt.Sprintf("\n    and %d more like it", counts[to]-1)
	}
	if to == 0 {
		return text + "\n    no fault came before"
	}
	text += "\n    fault just before: " + h.Faults[to-1]
	if to-from > 1 {
		text += fmt.Sprintf("\n    first of %d faults since the last correct output: %s", to-from, h.Faults[from])
	}
	return text
}
