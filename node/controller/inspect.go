package controller

import (
	"odradek/node/controller/metalog"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/message"
	"odradek/node/meta"
)

// Image returns the committed metadata. It must not be modified.
func (c *Controller) Image() *meta.Image { return c.node.Image }

// ObserveDecisions makes the controller call f after each batch of records that it replays, with the offset of the
// first one. After a snapshot that is -1.
func (c *Controller) ObserveDecisions(f func(first int64, im *meta.Image)) { c.onDecision = f }

// MetadataLogPath returns the directory of the metadata log that the node uses now.
func (c *Controller) MetadataLogPath() string {
	return c.dirs.Set.MetadataDir().Path + "/" + logdir.MetadataLog
}

// MetadataLog returns this node's replica of the metadata log.
func (c *Controller) MetadataLog() *metalog.Replica { return c.log.Replica }

// ActiveEpoch returns the epoch in which this node takes itself for the active controller, if it does.
func (c *Controller) ActiveEpoch() (epoch int32, isActive bool) { return c.active.Epoch() }

// Incarnation returns the incarnation id of this process (KIP-631).
func (c *Controller) Incarnation() env.UUID { return c.registration.incarnation }

// CommittedRecords returns the records in a message from the controller to a shard, and the offset
// of the first one. ok is false if the message does not contain committed records, or contains a
// snapshot.
func CommittedRecords(body any) (first int64, records []meta.Record, ok bool) {
	ch, ok := body.(message.Change)
	if !ok || ch.Startup != nil || ch.IsSnapshot {
		return 0, nil, false
	}
	return ch.First, ch.Records, true
}
