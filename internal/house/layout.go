package house

import "strings"

// packageRoots are the packages of docs/internals/design.md; each may have packages below it.
var packageRoots = []string{
	"cmd/odradek",
	"node/assert", "node/probe",
	"node/recovery", "node/adopt", "node/tier", "node/share", "node/delivery",
	"node/env", "node/record", "node/wire", "node/storage", "node/partition", "node/quorum", "node/meta",
	"node/machine", "node/metrics", "node/local", "node/logdir", "node/message", "node/controller", "node/replicas",
	"node/coordinator", "node/group", "node/txn", "node/access", "node/config", "node/broker", "node/host",
	"faults", "sim", "models", "checker", "kafkatest", "interop", "maelstrom", "streams", "tla", "deploy",
	"bench", "conformance", "internal", "mutants", "admin", "torture",
}

// allRoots are the directories at the top of the repository that contain packages.
var allRoots = []string{
	"cmd", "node", "faults", "sim", "models", "checker", "kafkatest", "interop", "maelstrom", "streams", "tla",
	"deploy", "bench", "conformance", "internal", "mutants", "admin", "torture",
}

// inKnownPackage reports packages outside of packageRoots.
func inKnownPackage(f *File, report reporter) {
	if !below(f.dir(), packageRoots...) {
		report(f.AST.Package, "%s is not a known package: add it to packageRoots in layout.go, or move it", f.dir())
	}
}

// deterministic reports whether the file runs in the simulator, where it must do the same in
// every run of a seed. Tests may start goroutines and read the clock, and so may the code that
// starts the runs.
func (f *File) deterministic() bool {
	usesHost := below(f.dir(), "node/host", "sim/sweep", "sim/explore")
	return !f.Test && below(f.dir(), "node", "sim", "faults") && !usesHost
}

// below reports whether folder is one of roots, or inside one.
func below(folder string, roots ...string) bool {
	for _, root := range roots {
		if folder == root || strings.HasPrefix(folder, root+"/") {
			return true
		}
	}
	return false
}
