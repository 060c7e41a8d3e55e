package house

import (
	"fmt"
	"go/ast"
	"go/types"
	"strings"
)

const (
	maxFileLines = 600
	maxMethods   = 80
)

// isShortFile reports files of more than maxFileLines.
func isShortFile(f *File, report reporter) {
	if n := strings.Count(f.text, "\n"); n > maxFileLines {
		report(f.AST.Package, "the file has %d lines, more than %d: split it by subject", n, maxFileLines)
	}
}

// largeTypes returns the types with more than maxMethods methods, each at its first method above the limit.
func (t *Tree) largeTypes() (found []Finding) {
	type typeID struct{ dir, pkg, name string }
	methods := map[typeID]int{}
	for _, f := range t.Files {
		for _, d := range f.AST.Decls {
			fn, ok := d.(*ast.FuncDecl)
			if !ok || fn.Recv == nil {
				continue
			}
			name, _, _ := strings.Cut(strings.TrimPrefix(types.ExprString(fn.Recv.List[0].Type), "*"), "[")
			id := typeID{f.dir(), f.AST.Name.Name, name}
			methods[id]++
			if methods[id] == maxMethods+1 {
				text := fmt.Sprintf("%s has more than %d methods: extract a part that owns its state", name, maxMethods)
				found = append(found, Finding{f.Path, t.fset.Position(fn.Pos()).Line, "size", text})
			}
		}
	}
	return found
}
