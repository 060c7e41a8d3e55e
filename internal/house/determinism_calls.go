package house

import (
	"go/ast"
	"go/token"
	"regexp"
	"strings"
)

// forbiddenCalls are functions whose result differs from run to run, in packages that
// deterministic code may import otherwise. The value is the reason, or what to use instead.
var forbiddenCalls = map[string]string{
	"time.Now":                "the time is an argument",
	"time.Since":              "the time is an argument",
	"time.Until":              "the time is an argument",
	"time.Sleep":              "use a timer of node/env",
	"time.After":              "use a timer of node/env",
	"time.AfterFunc":          "use a timer of node/env",
	"time.Tick":               "use a timer of node/env",
	"time.NewTimer":           "use a timer of node/env",
	"time.NewTicker":          "use a timer of node/env",
	"time.LoadLocation":       "it reads files",
	"(time.Time).Local":       "the time zone depends on the machine",
	"runtime.SetFinalizer":    "the garbage collector runs at any time",
	"runtime.AddCleanup":      "the garbage collector runs at any time",
	"runtime.NumCPU":          "the result depends on the machine",
	"runtime.GOMAXPROCS":      "the result depends on the machine",
	"runtime.NumGoroutine":    "the result depends on the machine",
	"fmt.Print":               "log through node/env",
	"fmt.Printf":              "log through node/env",
	"fmt.Println":             "log through node/env",
	"(reflect.Value).MapKeys": "its order differs from run to run",
}

// pointerVerb matches the formatting verb that prints an address.
var pointerVerb = regexp.MustCompile(`%[-+# 0-9.*\[\]]*p`)

// callsNothingNondeterministic reports goroutines, channels and forbidden calls.
func callsNothingNondeterministic(f *File, report reporter) {
	if !f.deterministic() {
		return
	}
	ast.Inspect(f.AST, func(n ast.Node) bool {
		if word := concurrencyConstruct(n); word != "" {
			report(n.Pos(), "%s: deterministic code runs in one goroutine", word)
		}
		if e, ok := n.(ast.Expr); ok {
			f.checkExpression(e, report)
		}
		return true
	})
}

// concurrencyConstruct returns the name of a construct that only concurrent code has, or "".
func concurrencyConstruct(n ast.Node) string {
	switch n := n.(type) {
	case *ast.GoStmt:
		return "go statement"
	case *ast.SelectStmt:
		return "select"
	case *ast.ChanType:
		return "channel type"
	case *ast.SendStmt:
		return "send to a channel"
	case *ast.UnaryExpr:
		if n.Op == token.ARROW {
			return "receive from a channel"
		}
	}
	return ""
}

func (f *File) checkExpression(e ast.Expr, report reporter) {
	switch e := e.(type) {
	case *ast.BasicLit:
		if e.Kind == token.STRING && pointerVerb.MatchString(strings.ReplaceAll(e.Value, "%%", "")) {
			report(e.Pos(), "%%p prints an address, which differs from run to run")
		}
	case *ast.SelectorExpr:
		f.checkFunctionName(e, f.functionName(e), report)
	}
}

func (f *File) checkFunctionName(e *ast.SelectorExpr, name string, report reporter) {
	if reason, bad := forbiddenCalls[name]; bad {
		report(e.Pos(), "%s: %s", name, reason)
	}
	for _, pkg := range []string{"math/rand.", "math/rand/v2."} {
		top, ok := strings.CutPrefix(name, pkg)
		if ok && !strings.HasPrefix(top, "New") {
			report(e.Pos(), "%s: random numbers come from a seeded *rand.Rand, which is an argument", name)
		}
	}
}
