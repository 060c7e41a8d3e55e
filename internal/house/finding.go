package house

import (
	"cmp"
	"fmt"
	"go/token"
	"slices"
)

// Finding is a violation of a rule.
type Finding struct {
	Path string // of the file, from the root of the module
	Line int
	Rule string // the name of the rule
	Text string // what is wrong, and the reason or a better way
}

func (f Finding) String() string {
	return fmt.Sprintf("%s:%d: %s: %s", f.Path, f.Line, f.Rule, f.Text)
}

// rule checks one file.
type rule struct {
	name  string
	check func(f *File, report reporter)
}

type reporter func(at token.Pos, format string, args ...any)

// rules check single files. Rules about whole packages are called by Check.
var rules = []rule{
	{"package", inKnownPackage},
	{"determinism", callsNothingNondeterministic},
	{"determinism", withoutMapOrder},
	{"determinism", startsNoGoroutines},
	{"records", readsRecordsWithBudget},
	{"package doc", hasPackageDoc},
	{"term", usesStandardTerms},
	{"term", reservesMark},
	{"doc comment", hasDocComments},
	{"size", isShortFile},
	{"line", hasShortLines},
	{"condition", hasPlainConditions},
}

// Check returns all violations, ordered by file and line.
func (t *Tree) Check() (found []Finding) {
	for _, f := range t.Files {
		for _, r := range rules {
			r.check(f, func(at token.Pos, format string, args ...any) {
				line := t.fset.Position(at).Line
				found = append(found, Finding{f.Path, line, r.name, fmt.Sprintf(format, args...)})
			})
		}
	}
	found = append(found, t.undocumentedPackages()...)
	found = append(found, t.packagesWithoutFixedSeeds()...)
	found = append(found, t.largeTypes()...)
	found = append(found, t.joinedFileNames()...)
	found = append(found, t.brokenLinks()...)
	slices.SortStableFunc(found, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.Line, b.Line))
	})
	return found
}
