package recovery

import (
	"cmp"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"strings"
	"testing"

	"odradek/node/storage/loss"
)

var writePage = flag.Bool("write", false, "write the table of recovery in docs/internals/design.md")

const (
	designPage = "../../../docs/internals/design.md"
	tableHead  = "| subject | evidence | action | loss, because |\n|---|---|---|---|\n"
)

func TestDesignPageHasTheTable(t *testing.T) {
	page, err := os.ReadFile(designPage)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, found := strings.Cut(string(page), tableHead)
	if !found {
		t.Fatalf("docs/internals/design.md has no table that begins with\n%s", tableHead)
	}
	_, after, _ := strings.Cut(rest, "\n\n")
	want := before + tableHead + readNames(t).rows() + "\n" + after
	switch {
	case *writePage:
		if err := os.WriteFile(designPage, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	case string(page) != want:
		t.Error("docs/internals/design.md is out of date: run go test ./node/storage/recovery -run Design -write")
	}
}

// names has the comments of the constants in decide.go, in the order of their values.
type names struct{ subjects, facts, actions []string }

func readNames(t *testing.T) (n names) {
	t.Helper()
	source, err := parser.ParseFile(token.NewFileSet(), "decide.go", nil, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	lists := map[string]*[]string{"subject": &n.subjects, "evidence": &n.facts, "action": &n.actions}
	var list *[]string
	ast.Inspect(source, func(node ast.Node) bool {
		if spec, ok := node.(*ast.ValueSpec); ok && spec.Comment != nil {
			if kind, ok := spec.Type.(*ast.Ident); ok {
				list = lists[kind.Name]
			}
			*list = append(*list, strings.TrimSpace(spec.Comment.Text()))
		}
		return true
	})
	return n
}

func (n names) evidence(e evidence) string {
	var facts []string
	for bit, text := range n.facts {
		if e.has(1 << bit) {
			facts = append(facts, text)
		}
	}
	return cmp.Or(strings.Join(facts, "; "), "otherwise")
}

// rows returns the table in Markdown, without its head.
func (n names) rows() string {
	var b strings.Builder
	for s, rows := range table {
		title := n.subjects[s] + " "
		for _, r := range rows {
			reason := ""
			if r.loss != loss.None {
				reason = r.loss.String() + " "
			}
			fmt.Fprintf(&b, "| %s| %s | %s | %s|\n", title, n.evidence(r.facts), n.actions[r.action], reason)
			title = ""
		}
	}
	return b.String()
}
