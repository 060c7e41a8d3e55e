package house

import (
	"go/ast"
	"go/token"
	"go/types"
)

// hasPlainConditions reports side effects in the header of an if or switch, and && within || without
// parentheses.
func hasPlainConditions(f *File, report reporter) {
	checkHeader := func(init ast.Stmt) {
		if hasSideEffect(init) {
			report(init.Pos(), "side effect in a header: move it to a line of its own")
		}
	}
	ast.Inspect(f.AST, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.IfStmt:
			checkHeader(n.Init)
		case *ast.SwitchStmt:
			checkHeader(n.Init)
		case *ast.TypeSwitchStmt:
			checkHeader(n.Init)
		case *ast.BinaryExpr:
			if n.Op == token.LOR && (isAnd(n.X) || isAnd(n.Y)) {
				report(n.OpPos, "&& within ||: add parentheses")
			}
		}
		return true
	})
}

// hasSideEffect reports whether the first statement of a header does more than declare variables or set err.
func hasSideEffect(init ast.Stmt) bool {
	assignment, ok := init.(*ast.AssignStmt)
	if !ok {
		return init != nil
	}
	for _, left := range assignment.Lhs {
		if name := types.ExprString(left); assignment.Tok != token.DEFINE && name != "err" && name != "_" {
			return true
		}
	}
	return false
}

func isAnd(e ast.Expr) bool {
	binary, ok := e.(*ast.BinaryExpr)
	return ok && binary.Op == token.LAND
}
