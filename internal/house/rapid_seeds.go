package house

const (
	rapidPath = "pgregory.net/rapid"
	fixedSeed = "internal/fixedseed"
)

// packagesWithoutFixedSeeds returns packages whose rapid tests draw new cases in every run, so that
// they fail by chance. A file that build constraints leave out does not fix the seed.
func (t *Tree) packagesWithoutFixedSeeds() (found []Finding) {
	done := map[string]bool{}
	for _, f := range t.Files {
		if _, ok := f.importLine(t, f.module+"/"+fixedSeed); ok && f.info != nil {
			done[f.dir()] = true
		}
	}
	for _, f := range t.Files {
		line, ok := f.importLine(t, rapidPath)
		if !ok || !f.Test || done[f.dir()] {
			continue
		}
		done[f.dir()] = true // one finding for each package
		found = append(found, Finding{f.Path, line, "seed",
			"rapid draws new cases in every run unless a test file of the package imports " + f.module +
				"/" + fixedSeed})
	}
	return found
}

// importLine returns the line on which the file imports a package.
func (f *File) importLine(t *Tree, path string) (line int, ok bool) {
	for _, spec := range f.AST.Imports {
		if importPath(spec) == path {
			return t.fset.Position(spec.Pos()).Line, true
		}
	}
	return 0, false
}
