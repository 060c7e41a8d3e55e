package recovery

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Names that read or change files.
const (
	reads  = "List Read ReadFile ReadIntactBatch FindIntactBatch EachBatch EachHeader "
	writes = "Write Sync SyncDir Truncate Remove Rename Mkdir CutFile RemoveLast RemoveOld ReplaceFile " +
		"WriteAndRename WriteFlag DoInOrder RunFileOps Save SaveDamage writeAt "
)

func TestTheSurveyOnlyReadsAndApplyOnlyWrites(t *testing.T) {
	for pattern, forbidden := range map[string]string{
		"survey*.go": writes + "decide action applier",
		"decide.go":  reads + writes + "env state",
		"apply*.go":  reads + "decide evidence survey",
	} {
		files, err := filepath.Glob(pattern)
		if err != nil || len(files) == 0 {
			t.Fatalf("no file matches %s: %v", pattern, err)
		}
		for _, name := range files {
			positions := token.NewFileSet()
			source, err := parser.ParseFile(positions, name, nil, 0)
			if err != nil {
				t.Fatal(err)
			}
			for node := range ast.Preorder(source) {
				if id, ok := node.(*ast.Ident); ok && slices.Contains(strings.Fields(forbidden), id.Name) {
					t.Errorf("%v: %s belongs to another stage", positions.Position(id.Pos()), id.Name)
				}
			}
		}
	}
}
