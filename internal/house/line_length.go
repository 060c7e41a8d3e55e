package house

import (
	"go/ast"
	"strings"
	"unicode/utf8"
)

const (
	maxColumns = 120
	tabColumns = 4
)

// hasShortLines reports lines of more than maxColumns, except in tables. golines, in `make lint`, reports
// only the lines that it can wrap: not long strings, comments or conditions.
func hasShortLines(f *File, report reporter) {
	tables := f.tableLines()
	for i, line := range strings.Split(f.text, "\n") {
		columns := utf8.RuneCountInString(line) + (tabColumns-1)*strings.Count(line, "\t")
		isPreformatted := strings.HasPrefix(strings.TrimLeft(line, "\t"), "//\t")
		if columns > maxColumns && !tables[i+1] && !isPreformatted {
			report(f.positions.LineStart(i+1), "the line has %d columns, more than %d", columns, maxColumns)
		}
	}
}

// tableLines returns the numbers of the lines that are rows of a table: struct fields with a tag, entries of a
// map whose value is a number or string, and strings of several lines.
func (f *File) tableLines() map[int]bool {
	rows := map[int]bool{}
	ast.Inspect(f.AST, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Field:
			if n.Tag != nil {
				rows[f.positions.Line(n.Tag.Pos())] = true
			}
		case *ast.CompositeLit:
			if _, isMap := n.Type.(*ast.MapType); !isMap {
				break
			}
			for _, entry := range n.Elts {
				value, ok := entry.(*ast.KeyValueExpr).Value.(*ast.BasicLit)
				if ok && f.positions.Line(value.Pos()) > f.positions.Line(n.Lbrace) {
					rows[f.positions.Line(value.Pos())] = true
				}
			}
		case *ast.BasicLit:
			first, last := f.positions.Line(n.Pos()), f.positions.Line(n.End())
			for line := first; first < last && line <= last; line++ {
				rows[line] = true
			}
		}
		return true
	})
	return rows
}
