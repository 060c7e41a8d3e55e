package logdir

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
)

// Dir is a log directory: an entry of log.dirs.
type Dir struct {
	Path string
	ID   env.UUID // zero: the directory could not be read at the start, and is offline

	oldJournals []string // file names of the journals that an earlier process left
}

// AllDirs returns the paths of the log directories and of the directory of the metadata log, each once.
func AllDirs(b *config.Broker) []string {
	all := slices.Clone(b.LogDirs)
	if own := b.MetadataDir(); !slices.Contains(all, own) {
		all = append(all, own)
	}
	return all
}

// DirName returns the name of a partition's directory: <topic>-<partition>.
func DirName(topic string, index int32) string { return fmt.Sprintf("%s-%d", topic, index) }

// partitionIn returns the topic and the partition to which a directory name belongs, or nil.
func partitionIn(image *meta.Image, name string) (*meta.Topic, *meta.Partition) {
	at := strings.LastIndexByte(name, '-')
	if at < 0 {
		return nil, nil
	}
	t := image.Topic(name[:at])
	index, err := strconv.ParseInt(name[at+1:], 10, 32)
	if t == nil || err != nil {
		return nil, nil
	}
	return t, t.Partition(int32(index))
}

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
