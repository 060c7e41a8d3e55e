package house

import (
	"path"
	"slices"
	"strings"
)

// meaninglessNames do not say what a package is for.
var meaninglessNames = []string{"util", "utils", "common", "helpers", "misc", "shared"}

// hasPackageDoc reports package names without a meaning, and package comments in other files
// than doc.go or, in a small package, the file with the package's name.
func hasPackageDoc(f *File, report reporter) {
	base := path.Base(f.dir())
	if slices.Contains(meaninglessNames, base) {
		report(f.AST.Package, "the name %s does not say what the package is for", base)
	}
	if !f.Test && f.AST.Doc != nil && !f.mayHavePackageDoc() {
		report(f.AST.Package, "the comment on package %s belongs in doc.go or %[1]s.go", f.AST.Name.Name)
	}
}

func (f *File) mayHavePackageDoc() bool {
	file := path.Base(f.Path)
	return file == "doc.go" || file == f.AST.Name.Name+".go"
}

// undocumentedPackages returns packages without a package comment.
func (t *Tree) undocumentedPackages() (found []Finding) {
	documented := map[string]bool{}
	for _, f := range t.Files {
		documented[f.dir()] = documented[f.dir()] || (f.AST.Doc != nil && !f.Test)
	}
	for _, f := range t.Files {
		if !documented[f.dir()] && !strings.HasSuffix(f.AST.Name.Name, "_test") {
			documented[f.dir()] = true // once
			found = append(found, Finding{f.Path, t.fset.Position(f.AST.Package).Line, "package doc",
				"package " + f.AST.Name.Name + " has no package comment"})
		}
	}
	return found
}
