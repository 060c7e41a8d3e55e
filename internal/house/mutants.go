package house

import (
	"go/ast"
	"go/token"
	"strconv"
)

// mutantLists is the file that lists the mutants.
const mutantLists = "cmd/odradek/mutants.go"

// unlistedMutants returns switches of mutants whose id is not in mutantLists. `odradek mutants`
// would neither run them nor say why not.
func (t *Tree) unlistedMutants() (found []Finding) {
	listed := map[string]bool{}
	for _, f := range t.Files {
		if f.Path == mutantLists {
			f.addStrings(listed)
		}
	}
	for _, f := range t.Files {
		ast.Inspect(f.AST, func(n ast.Node) bool {
			if id, ok := f.mutantID(n); ok && !listed[id] {
				found = append(found,
					Finding{f.Path, t.fset.Position(n.Pos()).Line, "mutant", id + " is not listed in " + mutantLists})
			}
			return true
		})
	}
	return found
}

// addStrings adds all string literals of the file to a set.
func (f *File) addStrings(set map[string]bool) {
	ast.Inspect(f.AST, func(n ast.Node) bool {
		if text, ok := stringLiteral(n); ok {
			set[text] = true
		}
		return true
	})
}

// mutantID returns the id in a call of mutant.On; ok is false for all other nodes.
func (f *File) mutantID(n ast.Node) (id string, ok bool) {
	call, ok := n.(*ast.CallExpr)
	if !ok || len(call.Args) != 1 || f.functionName(call.Fun) != f.module+"/node/mutant.On" {
		return "", false
	}
	return stringLiteral(call.Args[0])
}

func stringLiteral(n ast.Node) (text string, ok bool) {
	l, ok := n.(*ast.BasicLit)
	if !ok || l.Kind != token.STRING {
		return "", false
	}
	text, err := strconv.Unquote(l.Value)
	return text, err == nil
}
