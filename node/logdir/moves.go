package logdir

import (
	"encoding/hex"
	"path"
	"slices"
	"strings"

	"odradek/node/env"
	"odradek/node/local"
)

// Move is the move of a replica to another log directory. Its work directory there exists from the request until only
// one copy is left, and contains the copy until that is complete:
//
//	<to>/<name>.<id>-moving/<name>  --complete-->  <to>/<name>
//
// Kafka's suffix -future is not used: Kafka would take an empty work directory for the log.
type Move struct {
	Name    string // of the partition's directory
	To      *Dir
	WorkDir string
	Unused  *Dir // has a second directory of the partition, which the metadata did not name at the start; may be nil
}

const (
	moveSuffix    = "-moving"
	moveNameBytes = len(".") + 2*len(env.UUID{}) + len(moveSuffix)
)

// MaxMovableName is the length of the longest name of a partition's directory that can be moved, as in Kafka.
const MaxMovableName = 255 - moveNameBytes

// NewMove returns a move whose work directory has a random id.
func NewMove(name string, to *Dir, id env.UUID) Move {
	return Move{Name: name, To: to, WorkDir: path.Join(to.Path, name+"."+hex.EncodeToString(id[:])+moveSuffix)}
}

// IsMoveDir reports whether a name is that of the work directory of a Move.
func IsMoveDir(name string) bool {
	return strings.HasSuffix(name, moveSuffix) && len(name) > moveNameBytes && name[len(name)-moveNameBytes] == '.'
}

// foundMove returns the move that has a work directory.
func foundMove(d *Dir, name string) Move {
	return Move{Name: name[:len(name)-moveNameBytes], To: d, WorkDir: path.Join(d.Path, name)}
}

// reviewMoves selects the moves that the shards continue, and removes the work directories of the others.
//
// Both copies of a complete move stay: a request of the previous process may change the assignment until this one is
// registered.
func reviewMoves(node *local.Node, startup *Startup, deleted *DeletedDirs) {
	for _, m := range startup.foundMoves {
		var assigned *Dir
		if _, p := partitionIn(node.Image, m.Name); p != nil {
			assigned = AssignedDir(p, node.ID(), startup.Dirs)
		}
		obsolete := m
		if assigned != nil && startup.Moves[m.Name].Unused == nil {
			m.Unused = startup.takeDuplicate(m, assigned)
			obsolete, startup.Moves[m.Name] = startup.Moves[m.Name], m
		}
		if obsolete.To != nil {
			deleted.Keep(DeletedDir{LogDir: obsolete.To.Path, Path: obsolete.WorkDir})
		}
	}
}

// dropObsoleteMoves removes the work directories of replicas that were deleted since reviewMoves. No shard would.
func dropObsoleteMoves(node *local.Node, startup *Startup, deleted *DeletedDirs) {
	for _, m := range startup.foundMoves {
		_, p := partitionIn(node.Image, m.Name)
		if startup.Moves[m.Name].WorkDir == m.WorkDir && (p == nil || !slices.Contains(p.Replicas, node.ID())) {
			delete(startup.Moves, m.Name)
			deleted.Keep(DeletedDir{LogDir: m.To.Path, Path: m.WorkDir})
		}
	}
}

// takeDuplicate returns the log directory with the unassigned one of the two copies that a move has left, and removes
// them from DuplicateDirs. It returns nil if there are no such copies.
func (s *Startup) takeDuplicate(m Move, assigned *Dir) (unused *Dir) {
	for i, x := range s.DuplicateDirs {
		pair := []*Dir{s.PartitionDirs[m.Name], x.Dir}
		if at := slices.Index(pair, assigned); x.Name == m.Name && at >= 0 && slices.Contains(pair, m.To) {
			s.DuplicateDirs = slices.Delete(s.DuplicateDirs, i, i+1)
			s.PartitionDirs[m.Name] = assigned
			return pair[1-at]
		}
	}
	return nil
}
