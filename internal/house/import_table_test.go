package house_test

import (
	"flag"
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

var writeImportTable = flag.Bool("write", false, "write the table of packages in docs/internals/design.md")

const importTableHead = "| package | contents | imports |\n|---|---|---|\n"

// The first two columns of the table are written by hand. The third one and the order of the rows
// follow from the code.
func TestImportTableOfTheDesignPageIsCurrent(t *testing.T) {
	const designPage = "../../docs/internals/design.md"
	page, err := os.ReadFile(designPage)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, found := strings.Cut(string(page), importTableHead)
	if !found {
		t.Fatalf("docs/internals/design.md has no table that begins with\n%s", importTableHead)
	}
	rows, after, _ := strings.Cut(rest, "\n\n")
	repository := os.DirFS("../..")
	table := parseImportTable(t, repository, rows)
	table.readImports(t, repository)
	want := before + importTableHead + table.format(t) + "\n" + after
	switch {
	case *writeImportTable:
		if err := os.WriteFile(designPage, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	case string(page) != want:
		t.Error("docs/internals/design.md is out of date: run go test ./internal/house -run ImportTable -write")
	}
}

// packageRow stands for a package, and for those below it that have no row of their own.
type packageRow struct {
	dir, contents string
	imports       []*packageRow
}

type importTable []*packageRow

// parseImportTable returns the rows whose packages exist, without their imports.
func parseImportTable(t *testing.T, repository fs.FS, rows string) (table importTable) {
	for line := range strings.Lines(rows) {
		cells := strings.Split(line, "|")
		if len(cells) != 5 {
			t.Fatalf("this row does not have three cells: %s", line)
		}
		dir := strings.Trim(cells[1], " `")
		if _, err := fs.Stat(repository, dir); err == nil {
			table = append(table, &packageRow{dir: dir, contents: strings.TrimSpace(cells[2])})
		}
	}
	return table
}

// rowOf returns the row that stands for the package in dir, or nil.
func (table importTable) rowOf(dir string) *packageRow {
	for ; dir != "."; dir = path.Dir(dir) {
		for _, row := range table {
			if row.dir == dir {
				return row
			}
		}
	}
	return nil
}

// readImports sets the imports of all rows from the files that are not tests, whatever their build
// tags. Each imported package of this module must have a row.
func (table importTable) readImports(t *testing.T, repository fs.FS) {
	err := fs.WalkDir(repository, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && name != "." && isOutsideModule(repository, name) {
			return fs.SkipDir
		}
		from := table.rowOf(path.Dir(name))
		if from == nil || path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			return nil
		}
		for _, dir := range importedDirs(t, repository, name) {
			to := table.rowOf(dir)
			if to == nil {
				return fmt.Errorf("%s imports %s: add a row for it to the table in docs/internals/design.md", name, dir)
			}
			if to != from && !slices.Contains(from.imports, to) {
				from.imports = append(from.imports, to)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// isOutsideModule reports whether the go command ignores dir, or takes it for another module.
func isOutsideModule(repository fs.FS, dir string) bool {
	_, err := fs.Stat(repository, path.Join(dir, "go.mod"))
	return err == nil || path.Base(dir) == "testdata" || strings.HasPrefix(path.Base(dir), ".")
}

// importedDirs returns the packages of this module that a file imports.
func importedDirs(t *testing.T, repository fs.FS, name string) (dirs []string) {
	source, err := fs.ReadFile(repository, name)
	if err != nil {
		t.Fatal(err)
	}
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.ImportsOnly)
	if err != nil {
		t.Fatal(err)
	}
	for _, spec := range file.Imports {
		if dir, ok := strings.CutPrefix(strings.Trim(spec.Path.Value, `"`), "odradek/"); ok {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

// format returns the rows as Markdown. They keep their order, except that the imports of a row
// move above it.
func (table importTable) format(t *testing.T) string {
	var sorted importTable
	var visit func(row *packageRow, importers []string)
	visit = func(row *packageRow, importers []string) {
		if slices.Contains(importers, row.dir) {
			t.Fatalf("the rows %v have a cycle: give a package below one of them its own row", importers)
		}
		if slices.Contains(sorted, row) {
			return
		}
		for _, imported := range row.imports {
			visit(imported, append(importers, row.dir))
		}
		sorted = append(sorted, row)
	}
	for _, row := range table {
		visit(row, nil)
	}

	var b strings.Builder
	for _, row := range sorted {
		var names []string
		for _, other := range sorted {
			if slices.Contains(row.imports, other) && !row.importsIndirectly(other) {
				names = append(names, "`"+strings.TrimPrefix(other.dir, "node/")+"`")
			}
		}
		if names == nil {
			names = []string{"-"}
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s |\n", row.dir, row.contents, strings.Join(names, " "))
	}
	return b.String()
}

// importsIndirectly reports whether one of the row's imports depends on other.
func (row *packageRow) importsIndirectly(other *packageRow) bool {
	return slices.ContainsFunc(row.imports, func(imported *packageRow) bool {
		return slices.Contains(imported.imports, other) || imported.importsIndirectly(other)
	})
}
