package message

import (
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/meta"
)

// Replicas is the part of a shard's replicas that the controller uses.
type Replicas interface {
	machine.Receiver
	TakeDirOffline(DirOffline)
	AfterOfflineAssignments(done func())
	SetDirSpace(DirSpace)
	StartJournals(dir string)
	StoreChecked(StoreChecked)
}

// DirOffline tells the shards that a log directory must not be used any more.
type DirOffline struct {
	Path   string
	Reason string
}

// Receive takes all replicas in the log directory offline.
func (m DirOffline) Receive(s Replicas, _ int) { s.TakeDirOffline(m) }

// OfflineAssignmentsRequest asks for a response when the metadata have the directory of all replicas in offline
// directories.
type OfflineAssignmentsRequest struct{}

// Serve waits for the metadata. The response is nil.
func (OfflineAssignmentsRequest) Serve(s Replicas, _ int, reply func(error)) {
	s.AfterOfflineAssignments(func() { reply(nil) })
}

// DirSpace tells the shards how much free space a log directory has.
type DirSpace struct {
	Dir   string
	Level logdir.Space
}

// Receive stores the level.
func (m DirSpace) Receive(s Replicas, _ int) { s.SetDirSpace(m) }

// JournalsReplayed tells the shards that the journals of an earlier process are replayed and
// removed.
type JournalsReplayed struct{ Dir string }

// Receive starts the journals of this process, and opens the logs that waited for the replay.
func (m JournalsReplayed) Receive(s Replicas, _ int) { s.StartJournals(m.Dir) }

// StoreChecked tells the shards what the head of the object store says. See package bucket.
type StoreChecked struct {
	IsWritable   bool  // the store belongs to this cluster
	SavedVersion int64 // it has the metadata up to this version

	Damage []meta.RemoteDamage // must not be changed
}

// Receive starts a round of uploads and deletions.
func (m StoreChecked) Receive(s Replicas, _ int) { s.StoreChecked(m) }
