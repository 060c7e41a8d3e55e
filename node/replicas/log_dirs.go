package replicas

import (
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
)

var errOffline = errors.New("log directory is offline")

// reportDir reports a failed log directory to the controller, which takes it offline in all shards.
func (s *Set) reportDir(d *logdir.Dir, err error) {
	s.Out.Send(machine.ControllerIndex, message.DirFailed{Path: d.Path, Reason: err.Error()})
}

// TakeDirOffline takes all replicas of a log directory offline.
func (s *Set) TakeDirOffline(d message.DirOffline) {
	s.offline[d.Path] = true
	if j := s.journalIn(d.Path); j != nil {
		j.Stop()
	}
	for _, r := range s.All() {
		if r.dir.Path == d.Path && r.removalReason == nil {
			r.failure = fmt.Errorf("%w: %s", errOffline, d.Reason)
			r.s.owner.ReplicaChanged(r)
			r.partition.Close(kerr.KafkaStorageError)
			r.FetchReady() // leaves the fetch session
			s.loader.prioritize(r)
		}
	}
}

// SetDirSpace notes how much space a log directory has. Followers fetch again if it has room for more
// records.
func (s *Set) SetDirSpace(d message.DirSpace) {
	s.dirSpace[d.Dir] = d.Level
	for _, r := range s.All() {
		if r.dir.Path == d.Dir && r.fetcher != nil {
			r.fetcher.session.remove(r.key) // the size of its fetch changes
			r.fetcher.schedule(r)
		}
	}
}

// IsFull reports whether the log directory has no room for more records of the partition. The
// offsets topic may use more of the disk: committed offsets are small, and no group works without
// them.
func (r *Replica) IsFull() bool {
	if meta.HasCoordinators(r.topic.name) {
		return r.s.dirSpace[r.dir.Path] >= logdir.SpaceExhausted
	}
	return r.s.dirSpace[r.dir.Path] >= logdir.SpaceScarce
}

// hasNoDisk reports whether the metadata say that another broker's replica of the partition is in a log directory
// that is offline or full.
func (r *Replica) hasNoDisk(broker int32) bool {
	p, b := r.s.image.Partition(r.key), r.s.image.Broker(broker)
	return p != nil && b != nil && (p.IsInOfflineDir(b) || p.IsInFullDir(b, r.topic.name))
}
