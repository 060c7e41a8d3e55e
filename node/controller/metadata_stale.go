package controller

import (
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/message"
)

// A node without any space for its metadata log replays no more changes. A client that is connected only to this
// node would never learn that its partitions have other leaders. So the node refuses Metadata requests while it is
// behind the active controller, and the client turns to another one.

// staleAfter is the time that a node has to replay the metadata version of a heartbeat response.
const staleAfter = 500 * time.Millisecond

// isMetadataDirExhausted reports whether the metadata log may lack the space for further records.
func (c *Controller) isMetadataDirExhausted() bool {
	return slices.ContainsFunc(c.diskSpaces, func(d *diskSpace) bool {
		return d.dir == c.metadataDir && d.level == logdir.SpaceExhausted
	})
}

// checkStale compares the metadata of this node with a version of the active controller; -1: it is unknown.
func (c *Controller) checkStale(version int64) {
	if version < 0 && !c.isMetadataStale {
		return
	}
	c.After(staleAfter, func() {
		isStale := c.image.Version() < version && c.isMetadataDirExhausted()
		if isStale == c.isMetadataStale {
			return
		}
		c.isMetadataStale = isStale
		for i := range c.shards {
			c.Out.Send(i+1, message.MetadataStale(isStale))
		}
		if isStale {
			c.Out.Logf(env.Error, "the metadata log in %s has no room, and is behind: "+
				"clients must get their metadata from other nodes. Free space on the disk", c.metadataDir)
		}
	})
}
