package main

import (
	"strings"
	"testing"

	"github.com/bluekeyes/go-gitdiff/gitdiff"
)

const exampleDiff = `--- a/x.go
+++ b/x.go
@@ -1,5 +1,7 @@
 a()
 b()
-c()
+if x { // a comment
+	y("//")
+}
 d()
 e()
`

func TestAHunkIsLocatedByItsContent(t *testing.T) {
	files, _, err := gitdiff.Parse(strings.NewReader(exampleDiff))
	if err != nil {
		t.Fatal(err)
	}
	const added = `if x { y ( "//" ) ; } ; `
	for name, c := range map[string]struct{ lines, want string }{ // "|" is a line break
		"unchanged":           {"a()|b()|c()|d()|e()|", "a()|b()||" + added + "d()|e()|"},
		"moved and indented":  {"z()|a()|\tb()|\tc()|d()|e()|", "z()|a()|\tb()||" + added + "d()|e()|"},
		"other outer context": {"b()|c()|d()|z()|", "b()||" + added + "d()|z()|"},
		"best context":        {"b()|c()|d()|a()|b()|c()|d()|e()|", "b()|c()|d()|a()|b()||" + added + "d()|e()|"},
		"a new probe": {
			"b()|probe.Reach(p)|c()|d()|", "b()|probe.Reach(p)||" + added + "d()|",
		},
		"other inner context": {"a()|z()|c()|d()|e()|", "the hunk at line 1 matches nowhere"},
		"other removed line":  {"a()|b()|z()|d()|e()|", "the hunk at line 1 matches nowhere"},
		"ambiguous":           {"b()|c()|d()|b()|c()|d()|", "the hunk at line 1 matches in 2 places"},
	} {
		got, err := applyHunks(strings.ReplaceAll(c.lines, "|", "\n"), files[0].TextFragments)
		if err != nil {
			got = err.Error()
		}
		if got := strings.ReplaceAll(got, "\n", "|"); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
