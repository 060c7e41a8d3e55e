package logdir

import (
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/meta"
)

// Dir is a log directory: an entry of log.dirs.
type Dir struct {
	Path        string
	ID          env.UUID // zero: the directory could not be read at the start, and is offline
	OldJournals []string // file names of the journals that an earlier process left; only the controller uses them
}

// DirName returns the name of a partition's directory: <topic>-<partition>.
func DirName(topic string, index int32) string { return fmt.Sprintf("%s-%d", topic, index) }

// AssignedDir returns the log directory that the metadata assigns to a node's replica, or nil.
func AssignedDir(p *meta.Partition, node int32, dirs []*Dir) *Dir {
	id, isKnown := p.DirOf(node)
	at := slices.IndexFunc(dirs, func(d *Dir) bool { return d.ID == id })
	if !isKnown || at < 0 {
		return nil
	}
	return dirs[at]
}

// DefaultDir returns the log directory of a partition for which the metadata assigns none.
func DefaultDir(key meta.PartitionKey, dirs []*Dir, shards int) *Dir {
	return dirs[key.Hash()/uint64(shards)%uint64(len(dirs))]
}

// Space is a level of free space on the disk of a log directory.
type Space int

// The levels of free space.
const (
	SpaceAmple     Space = iota
	SpaceScarce          // records of clients and leaders are refused, committed offsets are accepted
	SpaceExhausted       // half of the reserve is used: the rest is for the metadata log
)
