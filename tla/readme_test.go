package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var actionRow = regexp.MustCompile(`(?m)^\| ([\w, ]+) \| ([a-z/]+) \| ([\w.]+) \|$`)

// readActionTable returns the actions in the table of README.md, and the functions that implement
// them, by package.
func readActionTable(t *testing.T) (actions []string, functions map[string][]string) {
	t.Helper()
	functions = map[string][]string{}
	for _, m := range actionRow.FindAllStringSubmatch(readFile(t, "README.md"), -1) {
		actions = append(actions, strings.Split(m[1], ", ")...)
		functions[m[2]] = append(functions[m[2]], m[3])
	}
	if len(actions) == 0 {
		t.Fatal("README.md has no table of actions")
	}
	return actions, functions
}

func readFile(t *testing.T, file string) string {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func TestTheFunctionsOfTheActionsExist(t *testing.T) {
	_, functions := readActionTable(t)
	for dir, names := range functions {
		there := declaredFunctions(t, filepath.Join("..", dir))
		for _, name := range names {
			if !slices.Contains(there, name) {
				t.Errorf("%s has no %s", dir, name)
			}
		}
	}
}

// declaredFunctions returns the functions of a package; methods as Type.Name.
func declaredFunctions(t *testing.T, dir string) (names []string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		f, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range f.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok {
				names = append(names, receiverPrefix(fn)+fn.Name.Name)
			}
		}
	}
	return names
}

func receiverPrefix(fn *ast.FuncDecl) string {
	if fn.Recv == nil {
		return ""
	}
	of := fn.Recv.List[0].Type
	if star, ok := of.(*ast.StarExpr); ok {
		of = star.X
	}
	if name, ok := of.(*ast.Ident); ok {
		return name.Name + "."
	}
	return ""
}

// Regular expressions that find the names of actions in the definition of a module's Step.
// conditionNames are other names in it.
var (
	stepDefinition = regexp.MustCompile(`(?ms)^(?:M?Step|Alone) ==\n(.*?)\n\n`)
	actionName     = regexp.MustCompile(`\b[A-Z]\w*[a-z]\w*\b`)
	conditionNames = []string{
		"Alone", "BrokerEpochs", "Leading", "Len", "Losses", "MayFetch", "MaxCrashes", "MaxLosses", "MaxRecords", "Nil",
		"Replicas", "Retries", "Staying", "View",
	}
)

func TestEveryActionIsInTheTable(t *testing.T) {
	known, _ := readActionTable(t)
	for _, module := range []string{"IsrReplication.tla", "IsrMessages.tla"} {
		steps := stepDefinition.FindAllStringSubmatch(readFile(t, module), -1)
		if len(steps) == 0 {
			t.Fatalf("%s has no Step", module)
		}
		for _, step := range steps {
			for _, name := range actionName.FindAllString(step[1], -1) {
				if !slices.Contains(conditionNames, name) && !slices.Contains(known, name) {
					t.Errorf("%s of %s is not in the table of README.md", name, module)
				}
			}
		}
	}
}

// Each property of the specification has the name of the invariant in sim/invariant.
func TestInvariantsAreNamedAsInTheSimulator(t *testing.T) {
	var words strings.Builder
	for _, file := range []string{"disk.go", "metadata.go", "replica.go"} {
		words.WriteString(readFile(t, filepath.Join("..", "sim", "invariant", file)))
	}
	ours := []string{"NeverCommittedLost"} // in the simulator, T1 to T3 are checked by the clients' history
	definition := regexp.MustCompile(`(?m)^(Never\w+) ==`)
	for _, m := range definition.FindAllStringSubmatch(readFile(t, "IsrReplication.tla"), -1) {
		name := invariantName(m[1])
		if !slices.Contains(ours, m[1]) && !strings.Contains(words.String(), `"`+name+`"`) {
			t.Errorf("%s: the simulator knows no %s", m[1], name)
		}
	}
}

// invariantName converts NeverInISRAndELR to in-isr-and-elr.
func invariantName(name string) string {
	wordPattern := regexp.MustCompile(`ISR|ELR|[A-Z][a-z]+`)
	return strings.ToLower(strings.Join(wordPattern.FindAllString(strings.TrimPrefix(name, "Never"), -1), "-"))
}
