package house

import (
	"go/ast"
	"slices"
)

// Sizes are lengths of files and functions in lines, comments included.
type Sizes struct {
	LongestFile    int
	MedianFile     int
	MedianFunction int
	PerMilleOver70 int // functions of more than 70 lines, of thousand, rounded up
}

const longFunction = 70

// Sizes measures all files and all functions that have a name, tests included.
func (t *Tree) Sizes() Sizes {
	var files, functions []int
	for _, f := range t.Files {
		files = append(files, f.lines)
		for _, d := range f.AST.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok {
				functions = append(functions, t.lineCount(fn))
			}
		}
	}
	return Sizes{
		LongestFile: at(files, 1, 1), MedianFile: at(files, 1, 2),
		MedianFunction: at(functions, 1, 2), PerMilleOver70: perMille(functions),
	}
}

func (t *Tree) lineCount(n ast.Node) int {
	return t.fset.Position(n.End()).Line - t.fset.Position(n.Pos()).Line + 1
}

// at returns the quantile part/whole of the values; 0 if there are none.
func at(values []int, part, whole int) int {
	if len(values) == 0 {
		return 0
	}
	slices.Sort(values)
	return values[(len(values)-1)*part/whole]
}

func perMille(functions []int) int {
	over := 0
	for _, n := range functions {
		if n > longFunction {
			over++
		}
	}
	if over == 0 {
		return 0
	}
	return (over*1000 + len(functions) - 1) / len(functions)
}
