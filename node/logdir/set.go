package logdir

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/storage"
	"odradek/node/storage/journal"
)

// Set is the directories of a node: those of log.dirs, and the one with the metadata log.
//
// Invariants: a directory that is offline stays so until the next start. The directory of the metadata log changes
// only after it has gone offline.
type Set struct {
	node      *local.Node
	onOffline func(dir, reason string)

	dirs          []*Dir          // of log.dirs, including offline ones; nil until they are identified
	metadataDir   Dir             // it need not be one of dirs
	offline       map[string]bool // by path
	failures      []string        // path and reason of each offline directory
	unreadIDs     []env.UUID      // that the directories may have which could not be read at the start
	clean         []string        // paths of the directories that the previous process closed cleanly
	hasPartitions bool            // the start has found directories of partitions
}

// CordonedIDs returns the ids of the directories that cordoned.log.dirs names. The result is not nil.
func (s *Set) CordonedIDs() [][16]byte {
	ids := [][16]byte{}
	paths := s.node.EffectiveConfig().List(config.CordonedLogDirs)
	for _, d := range s.dirs {
		if !d.ID.IsZero() && (slices.Contains(paths, "*") || slices.Contains(paths, d.Path)) {
			ids = append(ids, d.ID)
		}
	}
	return ids
}

// All returns the directories of log.dirs, including offline ones.
func (s *Set) All() []*Dir { return s.dirs }

// online yields the directories of log.dirs that are not offline when their turn comes.
func (s *Set) online() iter.Seq[*Dir] {
	return func(yield func(*Dir) bool) {
		for _, d := range s.dirs {
			if !s.offline[d.Path] && !yield(d) {
				return
			}
		}
	}
}

// OnlinePaths yields the paths of AllDirs that are not offline when their turn comes.
func (s *Set) OnlinePaths() iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, dir := range AllDirs(s.node.Config) {
			if !s.offline[dir] && !yield(dir) {
				return
			}
		}
	}
}

// IsOneOfSeveral reports whether log.dirs has this directory and others.
func (s *Set) IsOneOfSeveral(dir string) bool {
	return len(s.node.Config.LogDirs) > 1 && slices.Contains(s.node.Config.LogDirs, dir)
}

// MetadataDir returns the directory that has the metadata log.
func (s *Set) MetadataDir() Dir { return s.metadataDir }

// UseNextMetadataDir makes the first online log directory that of the metadata log. There must be one.
func (s *Set) UseNextMetadataDir() {
	next := slices.Collect(s.online())[0]
	s.node.Out.Logf(env.Warn, "the metadata log is in the offline directory %s. "+
		"The node copies it from the controllers to %s. "+
		"If it was a voter, the quorum has one voter less until the disk is back (docs/operate/recovery.md)",
		s.metadataDir.Path, next.Path)
	s.metadataDir = Dir{Path: next.Path, ID: next.ID}
}

// HasPartitions reports whether the start has found directories of partitions.
func (s *Set) HasPartitions() bool { return s.hasPartitions }

// list finds out how each directory was closed, and adds its partitions to startup. It passes the directories of
// deleted partitions to onDeleted.
func (s *Set) list(t *env.Task, startup *Startup, onDeleted func(t *env.Task, logDir, name string)) error {
	for _, d := range s.dirs {
		err := s.Use(d.Path, func() error {
			if err := s.removeCleanShutdownFile(t, d.Path); err != nil {
				return err
			}
			return s.listDir(t, startup, d, onDeleted)
		})
		if err != nil {
			return err
		}
		if s.offline[d.Path] {
			d.ID = env.UUID{} // its partitions are unknown
		}
	}
	return nil
}

// listDir sorts the entries of a directory into journals, partitions and deleted partitions.
func (s *Set) listDir(t *env.Task, startup *Startup, d *Dir, onDeleted func(*env.Task, string, string)) error {
	done := t.Do(env.Disk{Kind: env.List, Path: d.Path})
	if done.Err != nil {
		return fmt.Errorf("log directory %s: %w", d.Path, done.Err)
	}
	for _, e := range done.Entries {
		switch {
		case !e.Dir && journal.IsFile(e.Name):
			d.oldJournals = append(d.oldJournals, e.Name)
		case !e.Dir || e.Name == MetadataLog || e.Name == KeptKafkaFiles || IsKeptLog(e.Name):
		case IsMoveDir(e.Name):
			startup.foundMoves = append(startup.foundMoves, foundMove(d, e.Name))
		case storage.IsDeleted(e.Name):
			onDeleted(t, d.Path, e.Name)
		case startup.PartitionDirs[e.Name] != nil:
			startup.DuplicateDirs = append(startup.DuplicateDirs, PartitionCopy{Name: e.Name, Dir: d})
		default:
			startup.PartitionDirs[e.Name] = d
			s.hasPartitions = s.hasPartitions || strings.Contains(e.Name, "-") // not lost+found
		}
	}
	return nil
}
