package replicas

import (
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/storage"
)

var errOffline = errors.New("log directory is offline")

// logDirs is what a shard knows about the log directories of its node.
type logDirs struct {
	shard   *shard
	all     []*logdir.Dir
	absent  []env.UUID              // see logdir.Startup
	offline map[string]bool         // those that have failed, by path
	space   map[string]logdir.Space // whether the disk is full or nearly so, by path

	preferred map[string]*logdir.Dir // for replicas that do not exist yet, by the names of their directories

	// The partition directories that were found at the start, by their names.
	found          map[string]*logdir.Dir // their log directories
	manifestTopics map[string]env.UUID    // see logdir.Startup
}

// choose returns the log directory of a replica: the one where its files are, else the one that the metadata name,
// else one with room. If the files may be in a directory that is not there, the result has no path. isOld says that
// an earlier process may have had the replica.
func (l *logDirs) choose(key meta.PartitionKey, name string, p *meta.Partition, isOld bool) *logdir.Dir {
	node, found := l.shard.nodeID(), l.found[name]
	id, isKnown := p.DirOf(node)
	assigned := logdir.AssignedDir(p, node, l.all)
	isEligible := !l.shard.isRegistered() || slices.Contains(p.ISR, node) || slices.Contains(p.ELR, node)
	switch {
	case isKnown && assigned == nil:
		return &logdir.Dir{ID: id}
	case assigned != nil && (found == nil || l.offline[found.Path] || l.offline[assigned.Path]):
		return assigned
	case found != nil:
		return found
	case l.preferred[name] != nil && slices.Contains(l.forNewReplicas(), l.preferred[name]):
		return l.preferred[name]
	case !isOld || !isEligible || len(l.absent) == 0:
		return logdir.DefaultDir(key, l.forNewReplicas(), l.shard.staticConfig.NumShards)
	case len(l.absent) == 1:
		return &logdir.Dir{ID: l.absent[0]}
	}
	return &logdir.Dir{ID: meta.LostDir()}
}

// forNewReplicas returns the log directories that have room and are not cordoned. If there is none, it returns those
// that have room, else those that are online, else all.
func (l *logDirs) forNewReplicas() []*logdir.Dir {
	online := slices.DeleteFunc(slices.Clone(l.all), func(d *logdir.Dir) bool { return l.offline[d.Path] })
	isFull := func(d *logdir.Dir) bool { return l.isFull(d.Path) }
	withRoom := slices.DeleteFunc(slices.Clone(online), isFull)
	uncordoned := slices.DeleteFunc(slices.Clone(withRoom), l.isCordoned)
	switch {
	case len(uncordoned) > 0:
		return uncordoned
	case len(withRoom) > 0:
		return withRoom
	case len(online) > 0:
		return online
	}
	return l.all
}

// isCordoned reports whether the metadata have a log directory as cordoned.
func (l *logDirs) isCordoned(d *logdir.Dir) bool {
	b := l.shard.image.Broker(l.shard.nodeID())
	return b != nil && slices.Contains(b.CordonedLogDirs, d.ID)
}

// isAssigned reports whether the metadata have this log directory for the node's replica of a partition, or do not
// have the partition.
func (l *logDirs) isAssigned(key meta.PartitionKey, d *logdir.Dir) bool {
	p := l.shard.image.Partition(key)
	if p == nil {
		return true
	}
	id, isKnown := p.DirOf(l.shard.nodeID())
	return id == d.ID || (!isKnown && len(l.all) == 1 && d.Path != "")
}

// isUnusable reports whether a log directory is missing or offline.
func (l *logDirs) isUnusable(d *logdir.Dir) bool { return d.Path == "" || l.offline[d.Path] }

// unknownTopic is the id of no topic.
var unknownTopic = env.UUID{15: 2}

// previousTopic returns the topic of a log's directory if the manifest names another topic than the replica's; else
// zero. Records that have appeared since the start, and that this process has not written, are of an unknown topic:
// someone has restored them. closed is the summary of the closed log, or nil.
func (l *logDirs) previousTopic(f *logFiles, closed *storage.Log) env.UUID {
	isNew := l.found[f.name] == nil && !f.manifestEntry.HasRecords() && (closed == nil || closed.End() == 0)
	if isNew {
		return unknownTopic
	}
	if id := l.manifestTopics[f.name]; id != f.topicID {
		return id
	}
	return env.UUID{}
}

// TakeDirOffline takes all replicas of a log directory offline.
func (s *Set) TakeDirOffline(d message.DirOffline) {
	s.dirs.offline[d.Path] = true
	if j := s.journals.in(d.Path); j != nil {
		j.Stop()
	}
	for _, r := range s.All() {
		if r.files.dir.Path == d.Path && !r.state.isRemoved() {
			r.fail(fmt.Errorf("%w: %s", errOffline, d.Reason))
			r.notifyOwner()
			r.partition.Close(kerr.KafkaStorageError)
			r.FetchReady() // leaves the fetch session
			s.loader.prioritize(r)
		}
	}
}

// SetDirSpace notes how much space a log directory has. Followers fetch again if it has room for more
// records.
func (s *Set) SetDirSpace(d message.DirSpace) {
	s.dirs.space[d.Dir] = d.Level
	for _, r := range s.All() {
		if f := r.fetching.fetcher; f != nil && r.files.dir.Path == d.Dir {
			f.session.remove(r.key) // the size of its fetch changes
			f.schedule(r)
		}
	}
}

// IsFull reports whether the log directory has no room for more records of the partition. The
// offsets topic may use more of the disk: committed offsets are small, and no group works without
// them.
func (r *Replica) IsFull() bool {
	if meta.HasCoordinators(r.topic.name) {
		return r.s.dirs.space[r.files.dir.Path] >= logdir.SpaceExhausted
	}
	return r.s.dirs.space[r.files.dir.Path] >= logdir.SpaceScarce
}

// hasNoDisk reports whether the metadata say that another broker's replica of the partition is in a log directory
// that is offline or full.
func (r *Replica) hasNoDisk(broker int32) bool {
	p, b := r.s.shard.image.Partition(r.key), r.s.shard.image.Broker(broker)
	return p != nil && b != nil && (p.IsInOfflineDir(b) || p.IsInFullDir(b, r.topic.name))
}

// isFull reports whether a directory refuses records for lack of space.
func (l *logDirs) isFull(dir string) bool { return l.space[dir] != logdir.SpaceAmple }
