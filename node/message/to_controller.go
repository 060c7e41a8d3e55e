package message

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/wire"
)

// Controller is the part of the node's controller that the replicas use. The controller owns the
// manifests of the log directories and the journals of earlier processes.
type Controller interface {
	machine.Receiver
	// Forward sends a request to the active controller, on whichever node that is.
	Forward(q ForwardRequest, reply func(kmsg.Response))
	FailDir(DirFailed)
	KeepDeleted(logdir.DeletedDir)
	UpdateManifest(ManifestEntries)
	OpenLog(req OpenLogRequest, reply func(error))
	ReplayJournal(req ReplayJournalRequest, reply func(error))
	// SetReplayed records the metadata version that the shard with this machine index has replayed.
	SetReplayed(shard int, version int64)
	// AfterDeletions calls done when all shards, even stalled ones, have carried out the metadata that the
	// controller has replayed until now.
	AfterDeletions(done func())
	DescribeStore(StoreRequest) wire.StoreStatus
	DescribeHealth(q HealthRequest, reply func(wire.Health))
}

// ForwardRequest is a request for the active controller. The response is nil if there is no active
// controller, or if the outcome is unknown and the response has no field for an error.
type ForwardRequest struct {
	Req  kmsg.Request
	From *wire.Sender // the client; nil: this node
	Size int          // memory of a client's request, in bytes
}

// Serve forwards the request.
func (q ForwardRequest) Serve(c Controller, _ int, reply func(kmsg.Response)) {
	c.Forward(q, reply)
}

// DirFailed reports that a log directory has failed and must not be used any more.
type DirFailed DirOffline

// Receive takes the log directory offline.
func (m DirFailed) Receive(c Controller, _ int) { c.FailDir(m) }

// DeletedDir reports the renamed directory of a deleted topic's partition.
type DeletedDir logdir.DeletedDir

// Receive lets the controller remove the directory in time.
func (m DeletedDir) Receive(c Controller, _ int) { c.KeepDeleted(logdir.DeletedDir(m)) }

// ManifestEntries are entries for the manifest of a log directory.
type ManifestEntries struct {
	Dir     string
	Entries []byte
}

// Receive adds the entries to the manifest.
func (m ManifestEntries) Receive(c Controller, _ int) { c.UpdateManifest(m) }

// OpenLogRequest replaces the manifest entry of an idle log that is about to be opened. The
// response comes when that is durable. env.ErrNoSpace means that the manifest only says that entries are
// missing in it.
type OpenLogRequest ManifestEntries

// Serve replaces the entry.
func (q OpenLogRequest) Serve(c Controller, _ int, reply func(error)) { c.OpenLog(q, reply) }

// ReplayJournalRequest asks the controller to replay the journaled records of a log next. The
// response, always nil, comes when the log may be opened.
type ReplayJournalRequest struct{ Dir, Name string }

// Serve schedules the replay.
func (q ReplayJournalRequest) Serve(c Controller, _ int, reply func(error)) {
	c.ReplayJournal(q, reply)
}

// Replayed reports the metadata version that a shard has replayed.
type Replayed struct{ Version int64 }

// Receive stores the version.
func (m Replayed) Receive(c Controller, from int) { c.SetReplayed(from, m.Version) }

// ReplayedRequest asks for a response when all shards have carried out the metadata that the sender
// has replayed. The directories of topics that it deletes have lost their names then.
type ReplayedRequest struct{}

// Serve waits for the shards. The response is nil.
func (q ReplayedRequest) Serve(c Controller, _ int, reply func(error)) {
	c.AfterDeletions(func() { reply(nil) })
}

// StoreRequest requests the state of the object store. With Flushes the node begins its next round of uploads now.
type StoreRequest struct{ Flushes bool }

// Serve replies at once.
func (q StoreRequest) Serve(c Controller, _ int, reply func(wire.StoreStatus)) {
	reply(c.DescribeStore(q))
}

// HealthRequest requests the health of the node. With ContactsVoters the node finds out which voters respond.
type HealthRequest struct{ ContactsVoters bool }

// Serve replies when all voters have responded or timed out.
func (q HealthRequest) Serve(c Controller, _ int, reply func(wire.Health)) {
	c.DescribeHealth(q, reply)
}
