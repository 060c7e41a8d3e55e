package faults

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"time"
)

// Damage is what happens to a file or directory of a node, as by an operator or a backup tool.
type Damage struct {
	Action   Action
	Target   Target
	CopiedAt time.Duration // Restore: when the copy was made that replaces the file
}

// Action is the kind of damage.
type Action uint8

// The kinds of damage. If a process has the file open, it keeps using the old file after
// Delete, Rename and Restore; Truncate and Empty change the file that it uses.
const (
	Delete   Action = iota
	Truncate        // keep a prefix of the content or of the directory's entries
	Empty           // keep no content or no entries
	Rename          // append .bak to the name
	Restore         // replace by an older copy
	actions
)

var actionNames = [actions]string{"delete", "truncate", "empty", "rename", "restore"}

func (a Action) String() string { return actionNames[a] }

// Target is the type of the damaged file. Fault.Bit selects one file of this type.
type Target uint8

// The types of files.
const (
	Segment    Target = iota // a .log file of a partition
	Segments                 // the oldest segments of a partition, or all
	Index                    // an offset or time index; it can be rebuilt from the records
	Snapshot                 // a producer snapshot
	Checkpoint               // leader-epoch-checkpoint, partition.metadata or segment-summaries
	RecoveryPoint
	PartitionDir // the directory of a partition
	Journal
	Manifest
	Properties  // meta.properties of a log directory
	LogDir      // a whole log directory
	MetadataLog // a file of the metadata log
	QuorumState // the file with a voter's term and vote
	MetadataDir // the directory of the metadata log
	Votes       // both files with a voter's term and vote
	targets
)

var targetNames = [targets]string{"segment", "segments", "index", "snapshot", "checkpoint", "recovery-point",
	"partition", "journal", "manifest", "meta.properties", "log-dir", "metadata-log", "quorum-state", "metadata-dir",
	"votes"}

func (t Target) String() string { return targetNames[t] }

var filesOfOnePartition = []Target{Segment, Segments, Index, Snapshot, Checkpoint, RecoveryPoint, PartitionDir}

// IsOfPartition reports whether the target belongs to one partition, not to a whole log directory or to the quorum.
func (t Target) IsOfPartition() bool { return slices.Contains(filesOfOnePartition, t) }

// PartitionFiles are the types of files that belong to partitions and log directories, not to
// the metadata quorum.
var PartitionFiles = slices.Concat(filesOfOnePartition, []Target{Journal, Manifest, Properties, LogDir})

// QuorumFiles are the types of files that a voter of the metadata quorum needs.
var QuorumFiles = []Target{MetadataLog, QuorumState, MetadataDir}

// damage returns the text of the File field and the number of the file.
func (f Fault) damage() string {
	s := f.File.Action.String() + " " + f.File.Target.String() + " " + strconv.FormatUint(f.Bit, 10)
	if f.File.Action == Restore {
		s += " " + f.File.CopiedAt.String()
	}
	return s
}

// damage parses a kind of damage, a target and its parameters.
func (w *lineParser) damage(f *Fault) {
	f.File.Action = Action(w.indexOf(actionNames[:]))
	f.File.Target = Target(w.indexOf(targetNames[:]))
	f.Bit = w.number(64)
	if f.File.Action == Restore {
		f.File.CopiedAt = w.duration()
	}
}

// indexOf reads a word and returns its index in allowed.
func (w *lineParser) indexOf(allowed []string) int {
	s := w.next()
	for i, a := range allowed {
		if s == a {
			return i
		}
	}
	w.fail("%q: expected one of %q", s, allowed)
	return 0
}

// damage draws a kind of damage and a target.
func (b Budget) damage(rng *rand.Rand, at time.Duration) Damage {
	d := Damage{Action: Action(rng.IntN(int(actions))), Target: Target(rng.IntN(int(targets)))}
	if len(b.Targets) > 0 {
		d.Target = b.Targets[rng.IntN(len(b.Targets))]
	}
	if d.Action == Restore {
		d.CopiedAt = randomBelow(rng, at)
	}
	return d
}
