package house

import (
	"go/ast"
	"slices"
)

const (
	recordPackage = "odradek/node/record"
	kmsgPackage   = "github.com/twmb/franz-go/pkg/kmsg"
)

// unbudgetedReads are the names with which records can be decoded without a limit for work or memory, and the packages
// of a node that may use each. Those read the node's own logs, or set the Meter of their Compressor.
var unbudgetedReads = map[string][]string{
	"odradek/internal/wholebatch.Records": nil,
	kmsgPackage + ".Record":               nil,
	kmsgPackage + ".RecordBatch":          nil,
	recordPackage + ".ReadOwn": {
		"node/quorum", "node/controller", "node/coordinator", "node/tier", "node/adopt",
	},
	recordPackage + ".NewCompressor": {"node/broker", "node/replicas", "node/storage/decompress"},
}

// readsRecordsWithBudget reports code of a node that could decode a client's batch without a budget.
func readsRecordsWithBudget(f *File, report reporter) {
	if f.Test || !below(f.dir(), "node") || below(f.dir(), "node/record") {
		return
	}
	ast.Inspect(f.AST, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			allowed, isListed := unbudgetedReads[f.functionNameWithoutTypes(n)]
			if isListed && !below(f.dir(), allowed...) {
				report(n.Pos(), "%s has no budget: use record.Read with a Compressor of decompress.Pacer", n.Sel.Name)
			}
		case *ast.CompositeLit:
			if f.needsCompressor(n) && !slices.ContainsFunc(n.Elts, setsCompressor) {
				report(n.Pos(), "without a Compressor the work has no limit: use one of decompress.Pacer")
			}
		}
		return true
	})
}

// needsCompressor reports whether a literal is a record.Budget or a record.Filter.
func (f *File) needsCompressor(lit *ast.CompositeLit) bool {
	kind, ok := lit.Type.(*ast.SelectorExpr)
	if !ok {
		return false
	}
	name := f.functionNameWithoutTypes(kind)
	return name == recordPackage+".Budget" || name == recordPackage+".Filter"
}

func setsCompressor(element ast.Expr) bool {
	pair, ok := element.(*ast.KeyValueExpr)
	if !ok {
		return false
	}
	key, ok := pair.Key.(*ast.Ident)
	return ok && key.Name == "Compressor"
}
