package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"slices"
	"strings"
)

// A build takes as long as forty seeds. So one program gets all mutants that change only the bodies of functions, each
// behind a switch. A function gets the changed body as a closure, and a mark before the first statement that differs:
//
//	func f(n int) int {
//		if switches.IsOn[7] { return func() int { CHANGED BODY }() }
//		...
//		switches.IsReached[7] = true
//		...
//	}
//
// As with a patch, all lines keep their numbers.

const switchesImport = `; import mutantSwitches "odradek/mutants/switches"`

// switchedFiles holds the text that is inserted into files, by their absolute paths.
type switchedFiles map[string][]insertion

// insertion is a text that goes before the byte at an offset.
type insertion struct {
	offset int
	text   string
}

// add adds a patch behind the switch with a number, and returns the names of the functions that it changes. It adds
// nothing and returns nil if the patch also changes a type, constant, variable or signature, or adds a function.
func (s switchedFiles) add(p patch, number int) (functions []string, err error) {
	patched, err := p.apply()
	if err != nil {
		return nil, err
	}
	added := switchedFiles{}
	for name, text := range patched {
		original, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		before, err := parseSource(name, string(original))
		if err != nil {
			return nil, err
		}
		after, err := parseSource(name, text)
		if err != nil {
			return nil, err
		}
		changed, isPossible := changedFunctions(before, after)
		if !isPossible {
			return nil, nil
		}
		for _, f := range changed {
			functions = append(functions, name+":"+f.name)
			added[name] = append(added[name], f.insertions(number)...)
		}
		added[name] = append(added[name], addedImports(before, after)...)
	}
	for name, all := range added {
		s[name] = append(s[name], all...)
	}
	return functions, nil
}

// apply returns the content of the files with all insertions.
func (s switchedFiles) apply() (map[string]string, error) {
	files := map[string]string{}
	for name, all := range s {
		original, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		slices.SortStableFunc(all, func(a, b insertion) int { return cmp.Compare(a.offset, b.offset) })
		var text strings.Builder
		copied, isInserted := 0, map[insertion]bool{} // several mutants may add the same import
		for _, x := range all {
			if !isInserted[x] {
				text.Write(original[copied:x.offset])
				text.WriteString(x.text)
				copied, isInserted[x] = x.offset, true
			}
		}
		files[name] = text.String() + string(original[copied:])
	}
	return files, nil
}

// source is a parsed Go file. The offset of a position is its distance from FileStart.
type source struct {
	*ast.File
	text string
}

func parseSource(name, text string) (source, error) {
	f, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
	return source{f, text}, err
}

func (s source) offset(at token.Pos) int { return int(at - s.FileStart) }

func (s source) between(from, to token.Pos) string { return s.text[s.offset(from):s.offset(to)] }

// declarations returns the functions of a file by their signatures, and the code of its types, constants and variables.
func (s source) declarations() (functions map[string]*ast.FuncDecl, others string) {
	functions = map[string]*ast.FuncDecl{}
	for _, d := range s.Decls {
		if f, isFunction := d.(*ast.FuncDecl); isFunction {
			functions[inOneLine(s.between(f.Pos(), f.Type.End()))] = f
		} else if d.(*ast.GenDecl).Tok != token.IMPORT {
			others += inOneLine(s.between(d.Pos(), d.End()))
		}
	}
	return functions, others
}

// addedImports returns the imports that the changed functions need.
func addedImports(before, after source) []insertion {
	at := before.offset(before.Name.End())
	added := []insertion{{at, switchesImport}}
	for _, spec := range after.Imports {
		if !slices.ContainsFunc(
			before.Imports,
			func(x *ast.ImportSpec) bool { return x.Path.Value == spec.Path.Value },
		) {
			added = append(added, insertion{at, "; import " + after.between(spec.Pos(), spec.End())})
		}
	}
	return added
}

// changedFunction is a function with two bodies.
type changedFunction struct {
	name          string
	before, after source
	old, new      *ast.FuncDecl
}

// changedFunctions returns the functions that differ. It reports whether the files differ in nothing else but imports
// and removed functions.
func changedFunctions(before, after source) (changed []changedFunction, isPossible bool) {
	oldFunctions, oldOthers := before.declarations()
	newFunctions, newOthers := after.declarations()
	for _, name := range slices.Sorted(maps.Keys(newFunctions)) {
		f := changedFunction{name, before, after, oldFunctions[name], newFunctions[name]}
		if f.old == nil {
			return nil, false
		}
		if oldBody, newBody := f.bodies(); oldBody != newBody {
			changed = append(changed, f)
		}
	}
	return changed, oldOthers == newOthers && len(changed) > 0
}

func (f changedFunction) bodies() (old, new string) {
	return f.before.between(f.old.Body.Pos(), f.old.End()), f.after.between(f.new.Body.Pos(), f.new.End())
}

// insertions returns the switch and the mark of a mutant.
func (f changedFunction) insertions(number int) []insertion {
	_, body := f.bodies()
	results := f.before.between(f.old.Type.Params.End(), f.old.Type.End())
	call := fmt.Sprintf("func() %s %s()", results, body)
	if results == "" {
		call += "; return"
	} else {
		call = "return " + call
	}
	return []insertion{
		{
			f.before.offset(f.old.Body.Lbrace + 1),
			inOneLine(fmt.Sprintf("if mutantSwitches.IsOn[%d] { %s }", number, call)),
		},
		{f.before.offset(f.firstDifference()), fmt.Sprintf("mutantSwitches.IsReached[%d] = true; ", number)},
	}
}

// firstDifference returns a position between the statements of the old body. A run that does not pass it is the same
// with the new body.
func (f changedFunction) firstDifference() token.Pos {
	old, new := f.old.Body.List, f.new.Body.List
	start := f.old.Body.Lbrace + 1
	for {
		same := 0
		for same < min(len(old), len(new)) && f.oldCode(old[same]) == f.newCode(new[same]) {
			same++
		}
		if same == len(old) { // statements are added at the end
			return start
		}
		oldInner, newInner := f.onlyDifferentBlock(old[same:], new[same:])
		if len(oldInner) == 0 {
			return old[same].Pos()
		}
		old, new, start = oldInner, newInner, oldInner[0].Pos()
	}
}

// onlyDifferentBlock returns both versions of a block in the first statement, if the lists differ only in that block.
func (f changedFunction) onlyDifferentBlock(old, new []ast.Stmt) (oldInner, newInner []ast.Stmt) {
	if len(old) != len(new) {
		return nil, nil
	}
	oldBlocks, newBlocks := outermostBlocks(old[0]), outermostBlocks(new[0])
	for i := range min(len(oldBlocks), len(newBlocks)) {
		if f.before.around(oldBlocks[i], old) == f.after.around(newBlocks[i], new) {
			return oldBlocks[i], newBlocks[i]
		}
	}
	return nil, nil
}

func (f changedFunction) oldCode(n ast.Node) string {
	return inOneLine(f.before.between(n.Pos(), n.End()))
}

func (f changedFunction) newCode(n ast.Node) string {
	return inOneLine(f.after.between(n.Pos(), n.End()))
}

// around returns the code of some statements without a block inside them.
func (s source) around(block, statements []ast.Stmt) string {
	return inOneLine(s.between(statements[0].Pos(), block[0].Pos()) + " BLOCK " +
		s.between(block[len(block)-1].End(), statements[len(statements)-1].End()))
}

// outermostBlocks returns the lists of statements directly inside a statement that are not empty.
func outermostBlocks(s ast.Stmt) (blocks [][]ast.Stmt) {
	ast.Inspect(s, func(n ast.Node) bool {
		var list []ast.Stmt
		switch n := n.(type) {
		case *ast.BlockStmt:
			list = n.List
		case *ast.CaseClause:
			list = n.Body
		}
		if len(list) == 0 {
			return true
		}
		if _, isSwitch := list[0].(*ast.CaseClause); isSwitch {
			return true
		}
		blocks = append(blocks, list)
		return false
	})
	return blocks
}
