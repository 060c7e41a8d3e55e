package metalog

import (
	"errors"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/logdir"
	"odradek/node/quorum"
	"odradek/node/wire"
)

// Replica is the open metadata log of this node.
//
// Invariant: at most one of voter and observer is set. None is while the node starts or changes its role, and while
// its log is damaged.
type Replica struct {
	node *local.Node
	dirs *logdir.Set

	voter     *quorum.Quorum
	observer  *quorum.Observer
	target    pullTarget // of the observer
	isLeading bool       // this node is the active controller
	lastEpoch int32      // of a committed record
	monitor   Monitor    // may be nil
}

// pullTarget is the high watermark in the first response to a pull, or in the first one that names a leader.
type pullTarget struct {
	offset    int64 // -1: no response yet
	hasLeader bool  // a response without a leader proves little: its sender may have just started itself
}

// openLog is the log of a voter or of an observer.
type openLog interface {
	Tick(env.Time, *env.Outbox)
	Drained(env.Time, *env.Outbox)
	BytesSinceSnapshot() int64
	TakeSnapshot(env.Time, *env.Outbox) error
	Status() quorum.Status
	Voters() []quorum.Voter
	View() quorum.View
	Close(*env.Task) error
}

// path returns the directory with the files of the log.
func (r *Replica) path() string { return r.dirs.MetadataDir().Path + "/" + logdir.MetadataLog }

// open opens the log of a voter or of an observer.
func (r *Replica) open(t *env.Task, o quorum.Options, asVoter bool) (err error) {
	if asVoter {
		r.voter, err = quorum.Open(t, o)
		return err
	}
	observer, err := quorum.OpenObserver(t, o)
	if err == nil {
		r.observer, r.target = observer, pullTarget{offset: -1}
	}
	return err
}

// detach returns the log, or nil, and no longer uses it. The caller closes it.
func (r *Replica) detach() openLog {
	log := r.current()
	r.voter, r.observer = nil, nil
	return log
}

// current returns the log, or nil while it is not open.
func (r *Replica) current() openLog {
	switch {
	case r.voter != nil:
		return r.voter
	case r.observer != nil:
		return r.observer
	}
	return nil
}

// Voter returns the log if this node is a voter, and else nil.
func (r *Replica) Voter() *quorum.Quorum { return r.voter }

// IsLeading reports whether this node is the active controller.
func (r *Replica) IsLeading() bool { return r.isLeading }

// Resign hands over to another voter, if this one leads.
func (r *Replica) Resign() {
	if r.voter != nil {
		r.voter.Resign(r.node.Now, r.node.Out)
	}
}

// Drained handles the event env.Drained.
func (r *Replica) Drained() {
	if log := r.current(); log != nil {
		log.Drained(r.node.Now, r.node.Out)
	}
}

// tick advances the log, and takes a snapshot if one is due.
func (r *Replica) tick() {
	log := r.current()
	if log == nil {
		return
	}
	log.Tick(r.node.Now, r.node.Out)
	isDue := log.BytesSinceSnapshot() > r.node.Config.Int(config.MetadataLogMaxRecordBytesBetweenSnapshots)
	// the image is ahead of a log that is being copied
	if !isDue || r.node.Image.Version() >= log.Status().HighWatermark {
		return
	}
	err := log.TakeSnapshot(r.node.Now, r.node.Out) // ErrBusy: a snapshot is already being written
	if errors.Is(err, quorum.ErrTooLarge) {
		r.node.Out.Logf(env.Error, "cannot write a metadata snapshot, so the metadata log keeps growing: %v. "+
			"Delete topics, configs, ACLs, quotas or users", err)
	}
}

// hasLog reports whether this node has a metadata log, at least its first checkpoint.
func (r *Replica) hasLog() (has bool) {
	switch {
	case r.voter != nil:
		_, _, _, has = r.voter.Snapshot()
	case r.observer != nil:
		_, has = r.observer.NextOffset()
	}
	return has
}

// newPull returns a request of this node for the committed records from an offset on.
func (r *Replica) newPull(from int64, maxBytes int32) *wire.MetadataPullRequest {
	return &wire.MetadataPullRequest{
		ClusterID: r.node.Image.ClusterID, NodeID: r.node.ID(), DirectoryID: r.dirs.MetadataDir().ID,
		FromOffset: from, MaxBytes: maxBytes,
	}
}

// noteHighWatermark takes the target of the observer from a response to a pull.
func (r *Replica) noteHighWatermark(offset int64, hasLeader bool) {
	if r.target.offset < 0 || (hasLeader && !r.target.hasLeader) {
		r.target = pullTarget{offset, hasLeader}
	}
}

// hasReachedTarget reports whether this node is an observer with all records that were committed when it started to
// pull.
func (r *Replica) hasReachedTarget() bool {
	return r.observer != nil && r.target.offset >= 0 && r.observer.HighWatermark() >= r.target.offset
}

// IsCaughtUp reports whether the metadata are as new as when this process started.
func (r *Replica) IsCaughtUp() bool {
	if r.voter != nil {
		return r.voter.CaughtUp()
	}
	return r.target.hasLeader && r.hasReachedTarget()
}
