package controller

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/mutant"
	"odradek/node/storage/diskio"
	"odradek/node/wire"
)

// metadataLog is the name of the directory of the metadata log.
const metadataLog = "__cluster_metadata-0"

// The following methods implement quorum.Owner.

// Send sends a frame of the quorum to another controller.
func (c *Controller) Send(to int32, frame []byte, _ *env.Outbox) {
	if l := c.linkTo(to); l != nil {
		c.counters.sent++
		c.counters.sentBytes += int64(len(frame))
		req := &wire.RaftRequest{Frame: frame}
		req.Tags = c.versionTags()
		l.Post(wire.AppendRequest(nil, 0, "odradek", c.withPosition(req)))
	}
}

// Committed replays committed records, here and in all shards.
func (c *Controller) Committed(now env.Time, first int64, values [][]byte, epoch int32, _ *env.Outbox) {
	if first+int64(len(values)) <= c.image.Version()+1 || c.hasStopped {
		return // already replayed: the log was reopened
	}
	records := make([]meta.Record, len(values))
	for i, v := range values {
		r, err := meta.Decode(v)
		if err != nil {
			c.stop(fmt.Errorf("cannot read record %d of the metadata log: %w", first+int64(i), err))
			return
		}
		records[i] = r
	}
	c.deletedDirs.noteDeletions(records)
	cause := c.active.causeOfCommit()
	c.Out.For(cause, func() { c.replay(first, records) })
	if c.hasStopped {
		return
	}
	c.noteLevel()
	c.countCommitted(records, epoch)
	c.publishSecurityChanges(records)
	if c.shardsStarted {
		c.warnOfIgnoredConfigs(records)
		c.broadcast(message.Change{First: first, Records: records, Cause: cause})
	}
	c.startShardsIfCaughtUp()
	c.respondToPendingPulls()
	c.registration.metadataReplayed()
	if c.active != nil {
		c.active.recordsCommitted(first+int64(len(records)), epoch)
	}
}

// replay applies committed records to the image. It stops the node if one does not fit.
func (c *Controller) replay(first int64, records []meta.Record) {
	isFirstBatch := c.image.Version() < 0
	for i, r := range records {
		if err := c.image.Replay(first+int64(i), r); err != nil {
			c.stop(fmt.Errorf("the metadata log is inconsistent: %w. If other controllers have a working quorum, run %s. Otherwise %s",
				err, joinCommand, recoverAdvice))
			return
		}
	}
	if isFirstBatch && c.image.Finalized(meta.LevelRecovery) && !c.history.Origin.IsZero() {
		c.history.KeepsOrigin = true
	}
}

// Leading makes this node the active controller.
func (c *Controller) Leading(now env.Time, epoch int32, out *env.Outbox) {
	out.Logf(env.Info, "this node is the active controller, epoch %d", epoch)
	c.setLeader(c.config.NodeID)
	c.startShardsIfCaughtUp()
	c.active = newActive(c, epoch)
	c.active.start()
	c.registration.heartbeatNow()
}

// Following is called when another node is the active controller, or none is known.
func (c *Controller) Following(_ env.Time, leader, epoch int32, out *env.Outbox) {
	if leader == noNode {
		out.Logf(env.Info, "no active controller is known, epoch %d: waiting for an election", epoch)
	} else {
		out.Logf(env.Info, "the active controller is node %d, epoch %d", leader, epoch)
	}
	c.setLeader(leader)
	c.startShardsIfCaughtUp()
	c.registration.heartbeatNow()
	if a := c.active; a != nil {
		c.active = nil
		a.resign()
	}
}

// oldControllerTimeout is how long pending requests may wait for a controller that is no longer
// active. If it is running, it responds at once; if it hangs, the requests would wait for 30 s.
const oldControllerTimeout = time.Second

// setLeader sets the node id of the active controller.
func (c *Controller) setLeader(leader int32) {
	if l := c.links[c.leader]; l != nil && leader != c.leader {
		l.ResetTimeouts(oldControllerTimeout)
	}
	if l := c.clientLink; l != nil && leader != c.leader {
		c.clientLink = nil
		c.After(oldControllerTimeout, l.Close)
	}
	c.leader = leader
}

// LoadSnapshot replaces the metadata.
func (c *Controller) LoadSnapshot(_ env.Time, end int64, _ int32, values iter.Seq[[]byte], _ *env.Outbox) {
	if end <= c.image.Version()+1 && !mutant.On("I1") { // I1: an old snapshot replaces newer metadata when the log is reopened
		return
	}
	var records []meta.Record
	for v := range values {
		r, err := meta.Decode(v)
		if err != nil {
			c.stop(fmt.Errorf("cannot read the metadata snapshot at offset %d: %w", end, err))
			return
		}
		records = append(records, r)
	}
	image := meta.ImageFromSnapshot(c.image.ClusterID, end, records)
	*c.image = *image
	c.noteLevel()
	c.publishSecurity()
	if c.shardsStarted {
		c.warnOfIgnoredConfigs(records)
		c.broadcast(message.Change{IsSnapshot: true, First: end - int64(len(records)), Records: records})
	}
}

// Snapshot returns the metadata as records.
func (c *Controller) Snapshot() iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for r := range c.image.Records() {
			if !yield(meta.Encode(nil, r)) {
				return
			}
		}
	}
}

// Failed is called when the metadata log cannot be used any more.
func (c *Controller) Failed(_ env.Time, err error, _ *env.Outbox) {
	if errors.Is(err, diskio.ErrNewerFormat) {
		err = tooOld(err)
	}
	if !c.stopping {
		c.metadataLogFailed(c.explainHistory(err))
	}
}

// linkTo returns the connection to another controller, or nil if its address is unknown.
func (c *Controller) linkTo(id int32) *machine.Link {
	if c.links[id] == nil && c.addressOf(id) != "" {
		c.links[id] = c.newControllerLink(func() string { return c.addressOf(id) })
		c.links[id].OnDisconnect = func() { c.controllerDisconnected(id) }
	}
	return c.links[id]
}

// addressOf returns the address of a controller, or "" if it is unknown.
func (c *Controller) addressOf(id int32) string {
	voters := c.knownVoters()
	at := slices.IndexFunc(voters, func(v voter) bool { return v.ID == id })
	if at < 0 {
		return ""
	}
	return address(voters[at])
}

// address returns the address of a voter as host:port.
func address(v voter) string { return config.Listener{Host: v.Host, Port: int(v.Port)}.Address() }

// controllerDisconnected is called when the connection to another controller was closed.
func (c *Controller) controllerDisconnected(id int32) {
	if id == c.leader && !c.hasStopped {
		c.closeClientLink(id)
		if c.quorum != nil {
			c.quorum.SuspectLeader(c.Now, id, c.Out)
		}
		c.registration.heartbeatNow()
	}
}
