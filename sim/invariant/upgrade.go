package invariant

import (
	"bytes"
	"fmt"
	"path"
	"strings"

	"odradek/internal/wholebatch"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/sim/world"
)

// Until an upgrade to meta.TestLevel is finalized, a binary without that level must be able to start on the files of
// each node.

// upgradeInterval: the files of a node are checked after the steps of its controller whose number is a multiple.
const upgradeInterval = 16

// checkUpgrade checks the files of a node during an upgrade.
func (x *Checker) checkUpgrade(n *world.Node) (err error) {
	if x.steps%upgradeInterval != 0 || !x.isUpgrading() {
		return nil
	}
	x.coverage["files checked before an upgrade is finalized"]++
	for _, root := range n.Dirs() {
		for _, dir := range []string{root, path.Join(root, logdir.MetadataLog)} {
			n.Disk().EachWritten(dir, func(name string, data []byte) {
				if reason := newerFormat(name, data); reason != "" && err == nil {
					err = fmt.Errorf("written-before-finalization: %s/%s of node %d has %s, "+
						"which the previous binary cannot read", dir, name, id(n), reason)
				}
			})
		}
	}
	return err
}

// isUpgrading reports whether a broker supports meta.TestLevel, and no node has seen it finalized.
func (x *Checker) isUpgrading() bool {
	if x.isFinalized || x.NewestImage == nil {
		return false
	}
	for b := range x.NewestImage.Brokers() {
		if b.LatestLevel() == meta.TestLevel {
			return true
		}
	}
	return false
}

// newerFormat returns what needs meta.TestLevel in a file, or "".
func newerFormat(name string, data []byte) string {
	switch {
	case name == logdir.MetaPropertiesFile:
		if p, err := logdir.ParseMetaProperties(data); err == nil && meta.Level(p.Level) == meta.TestLevel {
			return fmt.Sprintf("level %d", p.Level)
		}
	case strings.HasSuffix(name, ".log"), strings.HasSuffix(name, ".checkpoint"):
		return newerRecord(data)
	}
	return ""
}

// newerRecord describes the first record of meta.TestLevel in a file of the metadata log. Those after the record that
// finalizes the level do not count: they are committed only if it is.
func newerRecord(file []byte) string {
	finalization := meta.Encode(nil, meta.LevelRecord(meta.TestLevel))
	for b, err := range record.Batches(file) {
		if err != nil || record.Check(b) != nil {
			return ""
		}
		for r, err := range wholebatch.Records(b, nil, len(file)) {
			if err != nil || b.IsControl() {
				break
			}
			if bytes.Equal(r.Value, finalization) {
				return ""
			}
			if reason := meta.NeedsNewerBinary(r.Value, meta.LatestLevel); reason != "" {
				return reason
			}
		}
	}
	return ""
}
