package metalog

import (
	"errors"
	"fmt"

	"odradek/node/env"
)

// Without metadata.log.dir the metadata log is in the first log directory. If that one is offline, a broker gets the
// log from other controllers, into the first directory that is online. A voter is identified by its directory, so
// the node is an observer there. To the quorum that is the same as a voter that does not run. In Kafka the node stops.

func (r *role) isDirOffline() bool { return r.dirs.IsOffline(r.dirs.MetadataDir().Path) }

// openInOnlineDir opens the log, in the next log directory if its own is offline or fails.
func (r *role) openInOnlineDir(t *env.Task) error {
	for {
		if r.isDirOffline() {
			r.dirs.UseNextMetadataDir()
		}
		err := r.openInItsRole(t)
		if err == nil {
			return nil
		}
		r.fail(fmt.Errorf("metadata log: %w", explainHistory(r.replica.path(), err)))
		if r.node.HasStopped() {
			return err
		}
	}
}

// openInItsRole opens the log in the role that its files and the configuration give it.
func (r *role) openInItsRole(t *env.Task) error {
	asVoter := false
	err := r.dirs.AwaitSpace(t, func() (err error) {
		asVoter, err = r.startsAsVoter(t)
		return err
	})
	if err != nil {
		return err
	}
	return r.open(t, asVoter)
}

// fail takes the directory of the log offline if its disk has failed, and there are other log directories. Otherwise
// it stops the node.
func (r *role) fail(err error) {
	var diskErr *env.IOError
	isOfDisk := errors.As(err, &diskErr) || errors.Is(err, env.ErrNotExist) || errors.Is(err, env.ErrSkipped)
	dir := r.dirs.MetadataDir().Path
	if r.dirs.IsOneOfSeveral(dir) && (isOfDisk || r.isDirOffline()) {
		r.dirs.Fail(dir, err.Error())
	} else {
		r.node.Stop(err)
	}
}

// leaveDir abandons the log in an offline directory, and opens one in another directory.
func (r *role) leaveDir() {
	wasVoter := r.replica.voter != nil
	r.replica.Resign()
	r.damaged = nil
	if old := r.beginSwitch(); old != nil {
		r.node.Start(old.Close, func(error) {}) // the disk is known to have failed
	}
	if wasVoter {
		r.owner.Following(r.node.Now, NoNode, r.replica.lastEpoch, r.node.Out)
	}
	r.node.Start(r.openInOnlineDir, func(err error) {
		r.isSwitching = false
		if err != nil {
			r.node.Stop(err)
			return
		}
		r.start()
	})
}
