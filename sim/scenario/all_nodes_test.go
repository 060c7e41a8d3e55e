package scenario_test

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"odradek/node/env"
	"odradek/sim/world"
)

// remedy is the most that an operator has to do after an accident.
type remedy int

const (
	nothing        remedy = iota
	electLeaders          // odradek cluster elect-leaders
	recoverCluster        // odradek cluster recover
)

// accidentRow is a row of "Missing and damaged files" in docs/internals/design.md, or a file of the metadata log.
type accidentRow struct {
	name     string
	patterns string // of paths in the log directory, separated by spaces
	from, to int    // which of the matching paths: indexes, from the end if negative; to 0: up to the last
	remedy   remedy
}

var accidentRows = []accidentRow{
	{"oldest segments", "t-0/*.log", 0, 2, nothing},
	{"closed segment", "t-0/*.log", 2, 3, nothing},
	{"newest segment", "t-0/*.log", -1, 0, electLeaders},
	{"all segments", "t-0/*.log", 0, 0, electLeaders},
	{"partition", "t-0/*", 0, 0, electLeaders},
	{"indexes", "t-0/*index", 0, 0, nothing},
	{"snapshots", "t-0/*.snapshot", 0, 0, nothing},
	{"epochs", "t-0/leader-epoch-checkpoint", 0, 0, nothing},
	{"partition.metadata", "t-0/partition.metadata", 0, 0, nothing},
	{"recovery-point", "t-0/recovery-point", 0, 0, nothing},
	{"all but segments", "t-0/*index t-0/*.snapshot t-0/[a-z]*", 0, 0, nothing},
	{"meta.properties", "meta.properties", 0, 0, nothing},
	{"its copy", "odradek-meta.properties", 0, 0, nothing},
	{"manifest", "odradek-manifest", 0, 0, electLeaders},
	{"journals", "odradek-journal-*", 0, 0, electLeaders},
	{"reserve", "odradek-reserve .kafka_cleanshutdown", 0, 0, nothing},
	{"history", "odradek-metadata-history", 0, 0, nothing},
	{"all files of Odradek", "odradek-* */odradek-* */recovery-point", 0, 0, electLeaders},
	{"quorum-state", "__cluster_metadata-0/quorum-state", 0, 0, nothing},
	{"second vote", "__cluster_metadata-0/odradek-quorum-state", 0, 0, nothing},
	{"both votes", "__cluster_metadata-0/*quorum-state", 0, 0, nothing},
	{"metadata indexes", "__cluster_metadata-0/*index __cluster_metadata-0/*.snapshot", 0, 0, nothing},
	{"metadata epochs", "__cluster_metadata-0/leader-epoch-checkpoint", 0, 0, nothing},
	{"metadata recovery-point", "__cluster_metadata-0/recovery-point", 0, 0, nothing},
	{"metadata tmp", "__cluster_metadata-0/*.tmp", 0, 0, nothing},
	{"metadata checkpoint", "__cluster_metadata-0/*.checkpoint", 0, 0, recoverCluster},
	{"metadata segments", "__cluster_metadata-0/*.log", 0, 0, recoverCluster},
	{"metadata directory", "__cluster_metadata-0/*", 0, 0, recoverCluster},
	{"both meta.properties", "*meta.properties", 0, 0, recoverCluster},
}

// paths returns the files of a node that the row is about.
func (r accidentRow) paths(n *world.Node) (all []string) {
	for _, file := range n.Disk().Paths() {
		matches := func(pattern string) bool { is, _ := path.Match("data/"+pattern, file); return is }
		if slices.ContainsFunc(strings.Fields(r.patterns), matches) {
			all = append(all, file)
		}
	}
	slices.Sort(all)
	from, to := r.from, r.to
	if from < 0 {
		from += len(all)
	}
	if to == 0 {
		to = len(all)
	}
	return all[max(from, 0):min(to, len(all))]
}

// fileDamages change a file in place, as a script does.
var fileDamages = map[string]func(d *world.Disk, file string, data []byte){
	"deleted": func(d *world.Disk, file string, _ []byte) { d.RemoveAll(file) },
	"emptied": func(d *world.Disk, file string, _ []byte) { changeFile(d, file, env.Disk{Kind: env.Truncate}) },
	"halved": func(d *world.Disk, file string, data []byte) {
		changeFile(d, file, env.Disk{Kind: env.Truncate, Off: int64(len(data) / 2)})
	},
	"flipped": func(d *world.Disk, file string, data []byte) {
		if at := len(strings.TrimRight(string(data), "\x00")) * 2 / 3; len(data) > 0 {
			changeFile(d, file, env.Disk{Kind: env.Write, Off: int64(at), Data: []byte{data[at] ^ 1}})
		}
	},
}

func changeFile(d *world.Disk, file string, change env.Disk) {
	for _, op := range []env.Disk{{Kind: env.Open, Path: file}, change, {Kind: env.Sync}, {Kind: env.Close}} {
		op.File = 1 << 40 // no process has it open
		d.Do(&op)
	}
}

// In which state the accident finds the nodes.
var accidentStates = []string{"stopped", "killed", "running"}

// Every record that is left on any disk is served again, after no more than the documented command.
// With -short each row is run with one combination of damage and state.
func TestTheSameAccidentOnAllNodes(t *testing.T) {
	damages := slices.Sorted(maps.Keys(fileDamages))
	for i, row := range accidentRows {
		for j := range len(damages) * len(accidentStates) {
			damage, state := damages[j%len(damages)], accidentStates[j/len(damages)]
			if testing.Short() && j != (5*i)%(len(damages)*len(accidentStates)) {
				continue
			}
			t.Run(fmt.Sprintf("%s/%s/%s", row.name, damage, state), func(t *testing.T) {
				if wrong := runAccident(t, uint64(100*i+j), row, damage, state); wrong != "" {
					t.Error(wrong)
				}
			})
		}
	}
}

func runAccident(t *testing.T, seed uint64, row accidentRow, damage, state string) (wrong string) {
	c := newAccidentCluster(t, seed)
	c.end(state)
	for _, n := range c.w.Nodes() {
		for _, file := range row.paths(n) {
			data, _ := n.Disk().Cached(file)
			fileDamages[damage](n.Disk(), file, slices.Clone(data))
		}
	}
	left := c.valuesOnDisks()
	if state == "running" { // the damage may show only at the next start
		c.write(3)
		c.runFor(10 * time.Second)
		c.end("killed")
		left = append(left, c.valuesOnDisks()...)
	}
	return c.restartAndCheck(left, row.remedy)
}

// Each node has other closed segments left.
func TestReplicasRepairEachOther(t *testing.T) {
	for _, state := range accidentStates {
		c := newAccidentCluster(t, 1)
		c.end(state)
		for i, n := range c.w.Nodes() {
			n.Disk().RemoveAll(accidentRow{patterns: "t-0/*.log"}.paths(n)[i])
		}
		c.runFor(10 * time.Second)
		c.end("killed")
		if wrong := c.restartAndCheck(c.acknowledged, nothing); wrong != "" {
			t.Errorf("%s: %s", state, wrong)
		}
	}
}

// The copies are those of disk snapshots, or of stopped nodes. They have all records up to then.
func TestAllNodesAreRestoredFromTheSameMoment(t *testing.T) {
	for seed := range uint64(shortened(8)) {
		c := newAccidentCluster(t, seed)
		c.end([]string{"running", "stopped"}[seed%2])
		copied := slices.Clone(c.acknowledged)
		var backups []map[string][]byte
		for _, n := range c.w.Nodes() {
			files := map[string][]byte{}
			for _, file := range n.Disk().Paths() {
				if data, isFile := n.Disk().Cached(file); isFile {
					files[file] = slices.Clone(data)
				}
			}
			backups = append(backups, files)
		}
		c.startAll()
		c.runFor(2 * time.Minute) // for new storage marks
		c.write(5)
		c.end("killed")
		for i, n := range c.w.Nodes() {
			n.Wipe()
			restoreFiles(n, backups[i])
		}
		if wrong := c.restartAndCheck(copied, nothing); wrong != "" {
			t.Errorf("seed %d: %s", seed, wrong)
		}
	}
}

func restoreFiles(n *world.Node, files map[string][]byte) {
	for _, file := range slices.Sorted(maps.Keys(files)) {
		n.Disk().WriteFile(file, files[file])
	}
}
