package controller

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/logdir"
	"odradek/node/message"
	"odradek/node/wire"
)

// These methods implement message.Controller: each passes a message of a shard to its part.

// Forward sends a request to the active controller.
func (c *Controller) Forward(q message.ForwardRequest, reply func(kmsg.Response)) {
	q.Req = withBroker(q.Req, c.node.ID(), c.registration.epoch)
	c.forwarder.forward(q, reply)
}

// SetReplayed records the metadata version that the shard with this machine index has replayed.
func (c *Controller) SetReplayed(shard int, version int64) { c.shards.setReplayed(shard, version) }

// AfterDeletions calls done when all shards, even stalled ones, have replayed the current metadata.
func (c *Controller) AfterDeletions(done func()) { c.shards.afterDeletions(done) }

// DescribeStore returns the state of the object store.
func (c *Controller) DescribeStore(q message.StoreRequest) wire.StoreStatus {
	if q.Flushes {
		c.store.StartRound()
	}
	return c.store.Status()
}

// FailDir takes a log directory offline.
func (c *Controller) FailDir(d message.DirFailed) { c.dirs.Set.Fail(d.Path, d.Reason) }

// KeepDeleted removes the directory of a deleted partition later.
func (c *Controller) KeepDeleted(dir logdir.DeletedDir) { c.dirs.Deleted.Keep(dir) }

// UpdateManifest appends entries to the manifest of a directory.
func (c *Controller) UpdateManifest(e message.ManifestEntries) {
	c.dirs.Manifests.Add(e.Dir, e.Entries)
}

// OpenLog replaces the manifest entry of an idle log before a shard writes to it.
func (c *Controller) OpenLog(q message.OpenLogRequest, reply func(error)) {
	c.dirs.Manifests.Replace(q.Dir, q.Entries, reply)
}

// ReplayJournal replays a log before the others, and replies when it can be opened.
func (c *Controller) ReplayJournal(q message.ReplayJournalRequest, reply func(error)) {
	c.dirs.Journals.AwaitLog(q.Dir, q.Name, func() { reply(nil) })
}
