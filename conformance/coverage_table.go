package conformance

import (
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// String returns a table with the covered targets of each request, and the reasons for the
// others.
func (c Coverage) String() string {
	var b strings.Builder
	for key := range int16(kmsg.MaxKey + 1) {
		c.writeAPI(&b, kmsg.NameForKey(key))
	}
	for _, line := range c.Contradictions() {
		fmt.Fprintf(&b, "\n%s is in a script, but errors.txt does not list it, or gives a reason why no script has it",
			line)
	}
	fmt.Fprintf(&b, "\n%d versions and errors, %d neither covered nor explained\n", len(c.targets), len(c.Missing()))
	return b.String()
}

func (c Coverage) writeAPI(b *strings.Builder, api string) {
	var covered, rest []string
	for _, a := range c.targets {
		switch {
		case a.api != api:
		case c.covered[api][a.item]:
			covered = append(covered, a.item)
		case a.reason == "":
			rest = append(rest, a.item+": UNCOVERED")
		default:
			rest = append(rest, a.item+": "+a.reason)
		}
	}
	if len(covered)+len(rest) == 0 {
		return
	}
	fmt.Fprintf(b, "\n%s\n  covered: %s\n", api, strings.Join(covered, " "))
	for _, line := range rest {
		fmt.Fprintf(b, "  %s\n", line)
	}
}
