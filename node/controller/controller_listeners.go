package controller

import (
	"fmt"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/message"
	"odradek/node/meta"
)

// These methods implement metalog.Listener and logdir.Listener: they pass the news of one part to the others.

// Replaying is called before committed records are applied to the image.
func (c *Controller) Replaying(records []meta.Record) *env.Cause {
	c.dirs.Deleted.NoteDeletions(records)
	return c.active.CauseOfCommit()
}

// Replayed is called when committed records are applied to the image.
func (c *Controller) Replayed(change message.Change, epoch int32) {
	if c.onDecision != nil {
		c.onDecision(change.First, c.node.Image)
	}
	c.dirs.Level.Update()
	c.publisher.publishChange(change)
	c.lifecycle.loadIfCaughtUp()
	c.log.Pulls.RespondToPending()
	c.registration.metadataReplayed()
	c.active.Committed(change.First+int64(len(change.Records)), epoch)
}

// SnapshotLoaded is called when a snapshot has replaced the image.
func (c *Controller) SnapshotLoaded(change message.Change) {
	if c.onDecision != nil {
		c.onDecision(-1, c.node.Image)
	}
	c.dirs.Level.Update()
	c.publisher.publishChange(change)
}

// Progressed is called when the metadata log may have caught up.
func (c *Controller) Progressed() { c.lifecycle.loadIfCaughtUp() }

// Leading makes this node the active controller.
func (c *Controller) Leading(epoch int32) {
	c.lifecycle.loadIfCaughtUp()
	c.active.Activate(epoch)
	c.registration.heartbeatNow()
}

// Following is called when another node is the active controller, or none is known.
func (c *Controller) Following() {
	c.lifecycle.loadIfCaughtUp()
	c.registration.heartbeatNow()
	c.active.Resign()
}

// LeaderChanged lets the broker show itself to an active controller that is new, or has lost its connection.
func (c *Controller) LeaderChanged() { c.registration.heartbeatNow() }

// DirOffline takes a log directory offline in all shards. The node stops when no directory is left, as in Kafka, or
// when no other node has its metadata log.
func (c *Controller) DirOffline(dir, reason string) {
	c.node.Broadcast(message.DirOffline{Path: dir, Reason: reason})
	if err := c.dirs.Set.CheckAnyOnline(); err != nil {
		c.node.Stop(err)
		return
	}
	if c.IsRequired(dir) {
		c.node.Stop(fmt.Errorf("log directory %s has the metadata log, without which this controller cannot run: %s. "+
			"Repair or mount the disk, and start the node again", dir, reason))
		return
	}
	c.Out.Advisef(env.Advice{Action: env.RestartNode, Path: dir}, env.Warn,
		"the node serves its other log directories. To use %s again, repair or replace its disk "+
			"and restart the node; or remove it from log.dirs (docs/operate/recovery.md)", dir)
	c.registration.reportOfflineDirs()
}

// IsRequired reports whether a directory has the metadata log, and no other node can provide a copy.
func (c *Controller) IsRequired(dir string) bool {
	canCopyMetadata := c.node.Config.IsBroker() && len(c.log.Replica.OtherControllers()) > 0
	return dir == c.dirs.Set.MetadataDir().Path && !canCopyMetadata
}

// StallChanged informs the active controller that a disk is stalled, or responds again. An active controller whose
// metadata log is on a stalled disk hands over to another voter.
func (c *Controller) StallChanged(dir string, isStalled bool) {
	if isStalled && dir == c.dirs.Set.MetadataDir().Path {
		c.log.Replica.Resign()
	}
	c.registration.heartbeatNow()
	c.stale.check(-1)
}

// SpaceChanged informs the shards and the active controller of a new level of free space. An active controller whose
// metadata log is about to run out of space hands over to another voter.
func (c *Controller) SpaceChanged(dir string, level logdir.Space) {
	c.node.Broadcast(message.DirSpace{Dir: dir, Level: level})
	if level == logdir.SpaceExhausted && dir == c.dirs.Set.MetadataDir().Path {
		c.log.Replica.Resign()
	}
	c.registration.heartbeatNow()
	c.stale.check(-1)
}

// JournalsReplayed lets the shards start their own journals in a directory.
func (c *Controller) JournalsReplayed(dir string) {
	c.node.Broadcast(message.JournalsReplayed{Dir: dir})
}
