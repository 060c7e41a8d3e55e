package house

import (
	"go/ast"
)

// goroutineOptions are constructors that start goroutines unless an option says 1.
var goroutineOptions = map[string]string{
	"github.com/klauspost/compress/zstd.NewReader": "github.com/klauspost/compress/zstd.WithDecoderConcurrency",
	"github.com/klauspost/compress/zstd.NewWriter": "github.com/klauspost/compress/zstd.WithEncoderConcurrency",
	"github.com/klauspost/compress/s2.NewWriter":   "github.com/klauspost/compress/s2.WriterConcurrency",
}

// startsNoGoroutines reports calls of these constructors without the option 1 as a literal.
func startsNoGoroutines(f *File, report reporter) {
	if !f.deterministic() {
		return
	}
	ast.Inspect(f.AST, func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			return true
		}
		name := f.functionName(call.Fun)
		if option, ok := goroutineOptions[name]; ok && !f.hasOptionOne(call, option) {
			report(call.Pos(), "%s starts goroutines without the option %s(1)", name, option)
		}
		return true
	})
}

func (f *File) hasOptionOne(call *ast.CallExpr, option string) bool {
	for _, arg := range call.Args {
		opt, ok := ast.Unparen(arg).(*ast.CallExpr)
		if !ok || f.functionName(opt.Fun) != option || len(opt.Args) != 1 {
			continue
		}
		n, ok := opt.Args[0].(*ast.BasicLit)
		return ok && n.Value == "1"
	}
	return false
}
