package invariant

import (
	"fmt"
	"path"
	"strings"

	"odradek/node/env"
	"odradek/node/storage/diskio"
	"odradek/node/storage/journal"
	"odradek/node/storage/manifest"
	"odradek/sim/exemption"
	"odradek/sim/world"
)

// diskSteps checks the order in which nodes change their files. A wrong order loses data only if the power fails
// between two particular operations; these rules fail at the operation.
type diskSteps struct {
	checker   *Checker
	rehearser *rehearser
	marks     storageMarks
}

func newDiskSteps(x *Checker) *diskSteps {
	return &diskSteps{checker: x, rehearser: newRehearser(x), marks: storageMarks{marks: map[int32]env.UUID{}}}
}

// check is called before each change of a disk.
func (s *diskSteps) check(n *world.Node, step world.DiskStep) error {
	if im := s.checker.NewestImage; im != nil {
		if err := s.marks.check(s.checker.w, im); err != nil {
			return err
		}
	}
	if s.checker.w.Exempts(exemption.DamagedReplica, n.WasDamaged()) {
		return nil
	}
	isReplaced := step.Kind == env.Remove || step.Kind == env.Open
	switch {
	case step.Kind == env.Rename && isTemporary(step.Path) && n.Disk().HasUnsyncedData(step.Path):
		return fmt.Errorf("renamed-before-sync: node %d renames %s, which is not synced", id(n), step.Path)
	case isReplaced && isTemporary(step.Path) && n.Disk().IsOpenForWriting(step.Path):
		return fmt.Errorf("two-writers: node %d replaces %s while it is being written", id(n), step.Path)
	case step.Kind == env.Remove && isListedJournal(n, step.Path):
		return fmt.Errorf("listed-journal-removed: node %d removes %s, which its manifest has", id(n), step.Path)
	}
	return s.rehearser.beforeStep(n, step)
}

func isTemporary(file string) bool { return strings.HasSuffix(file, diskio.TmpSuffix) }

// isListedJournal reports whether a file is a journal that the start after a power cut would look for.
func isListedJournal(n *world.Node, file string) bool {
	if !journal.IsFile(path.Base(file)) {
		return false
	}
	_, isListed := durableManifest(n, path.Dir(file)).Journals[path.Base(file)]
	return isListed
}

// durableManifest returns the manifest that a log directory certainly has after a power cut.
func durableManifest(n *world.Node, logDir string) manifest.Manifest {
	file, _ := n.Disk().Durable(logDir + "/" + manifest.FileName)
	m, _ := manifest.Read(file)
	return m
}
