package house

import (
	"go/ast"
	"go/types"
)

// orderless are functions that return a sequence in the order of a map.
var orderless = map[string]bool{
	"maps.Keys": true, "maps.Values": true, "maps.All": true, "(reflect.Value).MapRange": true,
}

// sorters are functions that return the contents of a map in a fixed order, each with the iterators
// for which it does. maps.Values is not fixed by a comparison function: it may treat two values as
// equal, which then keep the map's order.
var sorters = map[string][]string{
	"slices.Sorted":           {"maps.Keys", "maps.Values"},
	"slices.SortedFunc":       {"maps.Keys"},
	"slices.SortedStableFunc": {"maps.Keys"},
}

// withoutMapOrder reports iterations over maps in any but sorted order.
func withoutMapOrder(f *File, report reporter) {
	if !f.deterministic() {
		return
	}
	sorted := map[ast.Expr]bool{}
	ast.Inspect(f.AST, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.RangeStmt:
			if f.isMap(n.X) {
				report(n.Pos(),
					"range over a map: its order differs from run to run; slices.Sorted(maps.Keys(m)) has one")
			}
		case *ast.CallExpr:
			f.addSorted(n, sorted)
		case *ast.SelectorExpr:
			if name := f.functionName(n); orderless[name] && !sorted[n] {
				report(n.Pos(), "%s outside slices.Sorted: its order differs from run to run", name)
			}
		}
		return true
	})
}

// addSorted adds function to sorted if call is slices.Sorted(function(m)).
func (f *File) addSorted(call *ast.CallExpr, sorted map[ast.Expr]bool) {
	may := sorters[f.functionName(call.Fun)]
	if len(may) == 0 || len(call.Args) == 0 {
		return
	}
	inner, ok := ast.Unparen(call.Args[0]).(*ast.CallExpr)
	if !ok {
		return
	}
	for _, name := range may {
		if f.functionName(inner.Fun) == name {
			sorted[ast.Unparen(inner.Fun)] = true
		}
	}
}

func (f *File) isMap(e ast.Expr) bool {
	if f.info == nil {
		return false
	}
	t := f.info.TypeOf(e)
	if t == nil {
		return false
	}
	if p, ok := types.Unalias(t).(*types.TypeParam); ok {
		return hasMap(p.Constraint())
	}
	_, is := t.Underlying().(*types.Map)
	return is
}

// hasMap reports whether a constraint allows a map, as ~map[K]V does.
func hasMap(t types.Type) bool {
	switch t := t.Underlying().(type) {
	case *types.Map:
		return true
	case *types.Union:
		for i := range t.Len() {
			if hasMap(t.Term(i).Type()) {
				return true
			}
		}
	case *types.Interface:
		for i := range t.NumEmbeddeds() {
			if hasMap(t.EmbeddedType(i)) {
				return true
			}
		}
	}
	return false
}
