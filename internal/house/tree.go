package house

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

// Tree is a module, parsed and type-checked, its tests included.
type Tree struct {
	Files []*File // ordered by path

	fset      *token.FileSet
	root      string
	folder    string // of the module, from the root
	documents []document
	added     map[string]bool
}

// File is one Go file.
type File struct {
	Path string // from the root of the module, with slashes
	Test bool
	AST  *ast.File

	text      string
	positions *token.File
	info      *types.Info // nil when build constraints leave the file out
	module    string
}

const need = packages.NeedName | packages.NeedFiles | packages.NeedImports | packages.NeedModule |
	packages.NeedSyntax | packages.NeedTypes | packages.NeedTypesInfo | packages.NeedTypesSizes

// Load reads the module whose root is dir. A module that does not compile is an
// error.
func Load(dir string) (*Tree, error) { return LoadNested(dir, ".") }

// LoadNested reads the module in a folder of the repository whose root is dir. Its files have
// paths from the root, so the same rules apply to them.
func LoadNested(dir, folder string) (*Tree, error) {
	root, err := filepath.Abs(dir)
	if err != nil {
		return nil, fmt.Errorf("house: %w", err)
	}
	t := &Tree{fset: token.NewFileSet(), root: root, folder: folder, added: map[string]bool{}}
	config := packages.Config{Mode: need, Dir: filepath.Join(root, folder), Fset: t.fset, Tests: true}
	pkgs, err := packages.Load(&config, "./...")
	if err != nil {
		return nil, fmt.Errorf("house: load %s: %w", root, err)
	}
	for _, p := range pkgs {
		if err := t.add(p); err != nil {
			return nil, err
		}
	}
	t.documents, err = readDocuments(root)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(t.Files, func(a, b *File) int { return cmp.Compare(a.Path, b.Path) })
	return t, nil
}

func (t *Tree) add(p *packages.Package) error {
	if p.Module == nil { // the main package that runs a test
		return nil
	}
	var failed []error
	for _, e := range p.Errors {
		failed = append(failed, e)
	}
	if len(failed) > 0 {
		return fmt.Errorf("house: %s: %w", p.ID, errors.Join(failed...))
	}
	for _, f := range p.Syntax {
		if err := t.addFile(f, p.TypesInfo, p.Module.Path); err != nil {
			return err
		}
	}
	return t.addIgnored(p)
}

// addIgnored adds what build constraints leave out.
func (t *Tree) addIgnored(p *packages.Package) error {
	for _, name := range p.IgnoredFiles {
		if !strings.HasSuffix(name, ".go") {
			continue
		}
		f, err := parser.ParseFile(t.fset, name, nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return fmt.Errorf("house: %w", err)
		}
		if err := t.addFile(f, nil, p.Module.Path); err != nil {
			return err
		}
	}
	return nil
}

// addFile adds one file, once: a package and its test variant have files in common.
func (t *Tree) addFile(f *ast.File, info *types.Info, module string) error {
	at := t.fset.File(f.FileStart)
	name, err := filepath.Rel(t.root, at.Name())
	if err != nil || strings.HasPrefix(name, "..") || t.added[name] {
		return nil
	}
	text, err := os.ReadFile(at.Name())
	if err != nil {
		return fmt.Errorf("house: %w", err)
	}
	t.added[name] = true
	t.Files = append(t.Files, &File{
		Path:      filepath.ToSlash(name),
		Test:      strings.HasSuffix(name, "_test.go"),
		AST:       f,
		text:      string(text),
		positions: at,
		info:      info,
		module:    strings.TrimSuffix(module, "/"+t.folder),
	})
	return nil
}

// dir is the file's folder, from the root of the module.
func (f *File) dir() string { return path.Dir(f.Path) }
