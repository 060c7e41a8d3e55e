package controller

import (
	"time"

	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/logdir"
	"odradek/node/message"
)

// staleCheck makes the shards refuse Metadata requests while a full or stalled disk keeps this node behind the
// active controller. A node that cannot write its metadata log replays no more changes. A client that is connected only
// to this node would never learn that its partitions have other leaders; now it turns to another node.
type staleCheck struct {
	node *local.Node
	dirs *logdir.Manager

	isStale bool
}

// staleAfter is the time that a node has to replay the metadata version of a heartbeat response.
const staleAfter = 500 * time.Millisecond

// check compares the metadata of this node with a version of the active controller; -1: it is unknown.
func (s *staleCheck) check(version int64) {
	if version < 0 && !s.isStale {
		return
	}
	s.node.After(staleAfter, func() {
		isStale := s.node.Image.Version() < version && s.dirs.IsMetadataDirBlocked()
		if isStale == s.isStale {
			return
		}
		s.isStale = isStale
		s.node.Broadcast(message.MetadataStale(isStale))
		if isStale && s.dirs.Space.IsMetadataDirExhausted() {
			s.node.Out.Logf(env.Error, "the metadata log in %s has no room, and is behind: "+
				"clients must get their metadata from other nodes. Free space on the disk",
				s.dirs.Set.MetadataDir().Path)
		}
	})
}
