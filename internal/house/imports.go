package house

import "strings"

// importRule forbids packages to import others.
type importRule struct {
	from   []string // these packages, and all below them, do not import ...
	except []string // ... except these
	to     []string // ... these, and all below them
	tests  bool     // test files may
	reason string
}

var importRules = []importRule{
	{from: allRoots, except: []string{"cmd"}, to: []string{"cmd"},
		reason: "commands are not libraries"},
	{from: allRoots, except: []string{"cmd", "node/host", "kafkatest"}, to: []string{"node/host"},
		reason: "only cmd and kafkatest run on the real clock, network and disk"},
	{from: []string{"cmd/odradek/internal/admin"}, to: []string{"cmd"},
		reason: "both command lines use it, so it knows the output and the connections of neither"},
	{from: []string{"node/env"}, to: allRoots, tests: true,
		reason: "the interfaces to clock, network and disk depend on nothing"},
	{from: []string{"node"}, tests: true,
		to: []string{
			"sim", "checker", "models", "faults", "kafkatest", "interop", "maelstrom", "streams", "bench",
			"conformance",
		},
		reason: "a node does not depend on what runs or checks it"},
	{from: []string{"models"}, to: []string{"node"},
		reason: "a model that uses the code repeats its bugs"},
	{from: []string{"checker", "conformance"}, to: []string{"node", "sim"},
		reason: "a checker works on histories of any broker"},
	{from: []string{"sim/world"}, to: []string{"sim"},
		reason: "the world runs any machines under any faults"},
	{from: []string{"sim/cluster"}, to: []string{"sim/workload", "sim/campaign"},
		reason: "scripted tests use a cluster without drawing it"},
	{from: []string{"sim/workload"}, to: []string{"sim/campaign"},
		reason: "a workload knows of the faults only by its Conditions"},
	{from: []string{"node/machine"},
		to: []string{"node/storage", "node/partition", "node/quorum", "node/meta", "node/group", "node/txn",
			"node/local", "node/logdir", "node/message", "node/replicas", "node/coordinator", "node/controller", "node/broker"},
		reason: "the event loop does not know which machine it runs"},
	{from: []string{"node/storage/segment"},
		to: []string{"node/storage/producers", "node/storage/journal", "node/storage/manifest", "node/storage/compact",
			"node/storage/recovery"},
		reason: "segments know nothing of what is derived from their batches"},
	{from: []string{"node/storage/producers", "node/storage/journal"}, to: []string{"node/storage/segment"},
		reason: "the log passes batches to them; they do not read its segments"},
	{from: []string{"node/controller"},
		to: []string{
			"node/partition", "node/replicas", "node/coordinator", "node/group", "node/txn", "node/broker",
		},
		reason: "the controller reaches shards by messages alone"},
	{from: []string{"node/local"}, to: []string{"node/logdir", "node/message", "node/quorum", "node/controller"},
		reason: "no part of the controller reaches another one through what they share"},
	{from: []string{"node/logdir"}, to: []string{"node/message"},
		reason: "a log directory reports to its owner, which sends the messages"},
	{from: []string{"node/logdir", "node/message", "node/partition", "node/coordinator"},
		to:     []string{"node/controller", "node/broker"},
		reason: "they reach the controller by messages alone"},
	{from: []string{"node/replicas"},
		to:     []string{"node/quorum", "node/controller", "node/coordinator", "node/group", "node/txn", "node/broker"},
		reason: "replicas report upward through their Owner, and to the controller by messages"},
	{from: []string{"node/group"}, to: []string{"node/txn", "node/meta", "node/partition"}, reason: separateReason},
	{from: []string{"node/txn"}, to: []string{"node/group", "node/meta", "node/partition"}, reason: separateReason},
	{from: []string{"node/meta"}, to: []string{"node/group", "node/txn", "node/partition"}, reason: separateReason},
	{from: []string{"node/coordinator"}, to: []string{"node/group", "node/txn", "node/broker"},
		reason: "it runs any state machine, on any log"},
	{
		from:   []string{"node/quorum"},
		to:     []string{"node/meta", "node/group", "node/txn", "node/partition", "node/broker"},
		reason: "records are opaque bytes to the quorum",
	},
}

const separateReason = "group, txn, meta and partition meet in the broker only"

var allRoots = []string{
	"cmd", "node", "faults", "sim", "models", "checker", "kafkatest", "interop", "maelstrom", "streams",
	"tla", "deploy",
	"bench", "conformance", "internal",
}

// followsImportRules reports forbidden imports. A test file may always import the package that it tests.
func followsImportRules(f *File, report reporter) {
	for _, spec := range f.AST.Imports {
		to, ours := strings.CutPrefix(importPath(spec), f.module+"/")
		if !ours || to == f.dir() {
			continue
		}
		for _, w := range importRules {
			if w.forbids(f, to) {
				report(spec.Pos(), "%s imports %s: %s", f.dir(), to, w.reason)
			}
		}
	}
}

func (w importRule) forbids(f *File, to string) bool {
	if f.Test && w.tests {
		return false
	}
	return below(f.dir(), w.from...) && !below(f.dir(), w.except...) && below(to, w.to...)
}
