package house

import "slices"

// nondeterministicPackages, and all below them, use clocks, files, sockets, threads or
// random numbers without a seed.
var nondeterministicPackages = []string{
	"context", "crypto/rand", "hash/maphash", "log", "net", "os", "os/exec", "plugin", "runtime/cgo", "sync", "syscall",
	"golang.org/x/sync", "golang.org/x/sys",
}

// deterministicSubpackages are the exceptions: they only compute.
var deterministicSubpackages = []string{"net/netip", "net/url"}

// replacements are files that import a package in order to replace its source of random
// numbers by a seeded one, for libraries that read it.
var replacements = map[string]string{"sim/world/crypto_source.go": "crypto/rand"}

// importsNothingNondeterministic reports such imports in deterministic packages.
func importsNothingNondeterministic(f *File, report reporter) {
	if !f.deterministic() {
		return
	}
	for _, spec := range f.AST.Imports {
		at := importPath(spec)
		if below(at, nondeterministicPackages...) && !slices.Contains(deterministicSubpackages, at) &&
			replacements[f.Path] != at {
			report(spec.Pos(), "%s imports %q: clock, network and disk are arguments (node/env)", f.dir(), at)
		}
	}
}
