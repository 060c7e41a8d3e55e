package invariant

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/storage/manifest"
	"odradek/sim/world"
)

// Until an upgrade is finalized, the first release must be able to start on the files of each node. This file says
// what commit 74741a95 can read. Its versions are not those of the node, which change with later releases.

// firstReleaseRecords has the newest version of each type of metadata record that the first release can read.
var firstReleaseRecords = map[uint64]uint64{
	0: 4, 1: 0, 2: 0, 3: 2, 4: 0, 5: 2, 9: 0, 11: 0, 12: 0, 14: 0, 15: 0, 17: 3, 18: 0, 19: 0, 20: 0, 22: 0, 28: 0,
}

// otherDataVersion matches a quorum-state that does not have version 1.
var otherDataVersion = regexp.MustCompile(`"data_version":([2-9]|1[0-9])`)

// firstReleaseInterval: the files of a node are checked after the steps of its controller whose number is a multiple.
const firstReleaseInterval = 16

// checkFirstRelease checks the files of a node, unless the upgrade is finalized.
func (x *Checker) checkFirstRelease(n *world.Node) (err error) {
	if x.isFinalized || x.NewestImage == nil || x.steps%firstReleaseInterval != 0 {
		return nil
	}
	x.coverage["files checked before an upgrade is finalized"]++
	for _, root := range n.Dirs() {
		for _, dir := range []string{root, path.Join(root, "__cluster_metadata-0")} {
			n.Disk().EachWritten(dir, func(name string, data []byte) {
				if reason := newerThanFirstRelease(name, data); reason != "" && err == nil {
					err = fmt.Errorf("written-before-finalization: %s/%s of node %d has %s, "+
						"which the first release cannot read", dir, name, id(n), reason)
				}
			})
		}
	}
	return err
}

// newerThanFirstRelease returns what the first release cannot read in a file, or "".
func newerThanFirstRelease(name string, data []byte) string {
	hasOtherMagic := func(magic string) bool {
		version, hasName := bytes.CutPrefix(data, []byte(magic[:len(magic)-1]))
		return hasName && len(version) > 0 && version[0] != magic[len(magic)-1]
	}
	switch {
	case name == "meta.properties":
		return repeatedLine(data)
	case hasOtherMagic("ODRMNFT2"), hasOtherMagic("ODRJRNL1"):
		return "another magic string"
	case name == manifest.FileName && hasEntryWithEpoch(data):
		return "an entry with a leader epoch"
	case name == "quorum-state" && otherDataVersion.Match(data):
		return "another data_version"
	case strings.HasSuffix(name, ".log"), strings.HasSuffix(name, ".checkpoint"):
		return newerRecord(data)
	}
	return ""
}

// hasEntryWithEpoch reports whether a manifest has an entry of kind 8.
func hasEntryWithEpoch(file []byte) (found bool) {
	m, _ := manifest.Read(file)
	for _, name := range slices.Sorted(maps.Keys(m.Expected)) {
		found = found || m.Expected[name].NextEpoch > 0
	}
	return found
}

// repeatedLine describes the first line that meta.properties has twice.
func repeatedLine(text []byte) string {
	seen := map[string]bool{}
	for line := range strings.Lines(string(text)) {
		if seen[line] {
			return fmt.Sprintf("the repeated line %q", line)
		}
		seen[line] = true
	}
	return ""
}

// newerRecord describes the first unknown record in a file of the metadata log. Those after the record that
// finalizes a level do not count: they are committed only if it is.
func newerRecord(file []byte) string {
	for b, err := range record.Batches(file) {
		if err != nil || record.Check(b) != nil {
			return ""
		}
		for r, err := range record.Records(b, nil, len(file)) {
			if err != nil || b.IsControl() || len(r.Value) < 3 {
				break
			}
			for level := meta.LevelRecovery; level <= meta.LatestLevel; level++ {
				if bytes.Equal(r.Value, meta.Encode(nil, meta.LevelRecord(level))) {
					return ""
				}
			}
			key, size := binary.Uvarint(r.Value[1:])
			version, _ := binary.Uvarint(r.Value[1+size:])
			if newest, isKnown := firstReleaseRecords[key]; !isKnown || version > newest {
				return fmt.Sprintf("a record of type %d, version %d", key, version)
			}
		}
	}
	return ""
}
