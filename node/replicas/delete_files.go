package replicas

import (
	"errors"
	"time"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/storage"
	"odradek/node/storage/manifest"
)

// Nothing removes a directory that has kept its name, so a rename that fails is repeated. A disk that fails during
// all attempts is offline by then. There are only a few, because a new topic or replica with the name waits for them.
const (
	renameRetries    = 2
	renameRetryDelay = time.Second
)

// deleteFiles deletes the log of a removed replica. With a delay, in ms, it only renames a directory that may have
// records. The controller removes what is left.
func (r *Replica) deleteFiles(t *env.Task, delay int64) (err error) {
	dir := message.DeletedDir{LogDir: r.files.dir.Path}
	if delay > 0 && (!r.state.isOpen() || r.log.Size() > 0) {
		dir.Until = logdir.RemovalTime(t.Now(), delay)
	}
	if r.state.isOpen() {
		dir.Path, err = r.log.Delete(t, dir.Until)
	} else {
		if r.recoveries < maxRecoveries { // otherwise handleLogFailure closes it
			_ = r.files.abandon(t, r.log, manifest.ExpectedLog{}) // it reports an error of the disk itself
		}
		dir.Path, err = storage.DeleteClosed(t, r.logOptions(), dir.Until)
	}
	for i := 0; i < renameRetries && isRenameFailure(err) && !r.s.dirs.isUnusable(r.files.dir); i++ {
		if err := r.s.shard.Sleep(t, renameRetryDelay); err != nil {
			return err
		}
		dir.Path, err = storage.DeleteClosed(t, r.logOptions(), dir.Until)
	}
	if dir.Path != "" {
		t.Out().Send(machine.ControllerIndex, dir)
	}
	if err == nil && dir.Until > 0 {
		t.Out().Logf(env.Info, "partition %s is deleted. Its files stay in %s for %d ms (file.delete.delay.ms)",
			r.files.name, dir.Path, delay)
	}
	return err
}

// reportDeletion logs an error of deleteFiles.
func (r *Replica) reportDeletion(err error) {
	switch {
	case err == nil || errors.Is(err, env.ErrCancelled):
	case isRenameFailure(err):
		r.s.Out.Logf(env.Error, "%s: the directory of this deleted partition cannot be removed: %v. "+
			"Remove it by hand to free its space", r.Path(), err)
	default:
		r.s.Out.Logf(env.Warn, "partition %s is deleted, although the disk has reported an error: %v",
			r.files.name, err)
	}
}
