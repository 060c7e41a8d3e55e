package main

import (
	"bytes"
	"fmt"
	"go/parser"
	"go/types"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"

	"odradek/sim/campaign"
	"odradek/sim/workload"
)

func loadAll(t *testing.T) []*mutant {
	t.Chdir("..")
	all, err := loadMutants(nil)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestEveryPatchApplies(t *testing.T) {
	for _, m := range loadAll(t) {
		if _, err := writeOverlay(m.patch, t.TempDir()); err != nil {
			t.Errorf("%s: %v. docs/internals/testing.md says how to update a mutant", patchPath(m.name), err)
		}
	}
}

func TestEveryNamedTestExists(t *testing.T) {
	for _, m := range loadAll(t) {
		for _, x := range m.tests {
			name, _, _ := strings.Cut(x.name, "/")
			files, _ := filepath.Glob(x.dir + "/*_test.go")
			hasTest := func(file string) bool {
				text, err := os.ReadFile(file)
				return err == nil && bytes.Contains(text, []byte("\nfunc "+name+"("))
			}
			if !slices.ContainsFunc(files, hasTest) {
				t.Errorf("%s: %s has no %s", patchPath(m.name), x.dir, x.name)
			}
		}
	}
}

func TestEveryNamedCampaignAndFlagExists(t *testing.T) {
	known := []string{"--campaign", "--journal", "--small"}
	for _, w := range workload.Options() {
		known = append(known, "--"+w.Name)
	}
	for _, m := range loadAll(t) {
		name := flagValue(m.simulatorFlags, "--campaign")
		if _, err := campaign.Parse(name); err != nil {
			t.Errorf("%s: %v", patchPath(m.name), err)
		}
		for _, flag := range m.simulatorFlags {
			if flag != name && !slices.Contains(known, flag) {
				t.Errorf("%s: %s is none of %v", patchPath(m.name), flag, known)
			}
		}
	}
}

// The library streams is left out: it needs a later version of Go.
func TestEveryPatchedPackageHasValidTypes(t *testing.T) {
	if testing.Short() {
		t.Skip("it checks a package for each mutant")
	}
	all := slices.DeleteFunc(loadAll(t), func(m *mutant) bool { return path.Dir(m.name) == "streams" })
	var patterns []string
	for _, m := range all {
		patterns = append(patterns, packagesOf(m)...)
	}
	roots, err := packages.Load(&packages.Config{Mode: packages.LoadAllSyntax &^ packages.NeedTypesInfo}, patterns...)
	if err != nil {
		t.Fatal(err)
	}
	loaded := map[string]*packages.Package{}
	for p := range packages.Postorder(roots) {
		loaded[p.PkgPath] = p
	}
	for _, m := range all {
		files, err := m.patch.apply()
		if err != nil {
			continue // see TestEveryPatchApplies
		}
		c := patchedImporter{loaded, files, map[string]*types.Package{}}
		for _, name := range packagesOf(m) {
			if _, err := c.Import(name); err != nil {
				t.Errorf("%s: %v", patchPath(m.name), err)
			}
		}
	}
}

// packagesOf returns the import paths of the packages that a mutant changes.
func packagesOf(m *mutant) (names []string) {
	for _, f := range m.patch {
		names = append(names, "odradek/"+path.Dir(f.OldName))
	}
	return names
}

// patchedImporter checks the types of loaded packages again, with some files replaced.
type patchedImporter struct {
	loaded  map[string]*packages.Package
	files   map[string]string
	checked map[string]*types.Package
}

// Import returns the types of a package. They are the loaded ones, unless it or a package below it is patched.
func (c patchedImporter) Import(name string) (_ *types.Package, err error) {
	if known := c.checked[name]; known != nil {
		return known, nil
	}
	p := c.loaded[name]
	if p == nil {
		return nil, fmt.Errorf("no package imports %s without the patch", name)
	}
	isAffected := false
	for _, imported := range p.Imports {
		checked, err := c.Import(imported.PkgPath)
		if err != nil {
			return nil, err
		}
		isAffected = isAffected || checked != imported.Types
	}
	syntax := slices.Clone(p.Syntax)
	for i, f := range syntax {
		file := p.Fset.File(f.Pos()).Name()
		if text, isPatched := c.files[file]; isPatched {
			isAffected = true
			syntax[i], err = parser.ParseFile(p.Fset, file, text, parser.SkipObjectResolution)
			if err != nil {
				return nil, err
			}
		}
	}
	c.checked[name] = p.Types
	if isAffected {
		c.checked[name], err = (&types.Config{Importer: c}).Check(name, p.Fset, syntax, nil)
	}
	return c.checked[name], err
}
