package controller

import (
	"errors"
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/message"
	"odradek/node/meta"
)

// Without metadata.log.dir the metadata log is in the first log directory. If that one is offline, a broker gets the
// log from other controllers, into the first directory that is online. A voter is identified by its directory, so
// the node is an observer there. To the quorum that is the same as a voter that does not run. In Kafka the node stops.

// openLogInOnlineDir opens the metadata log, in the next log directory if its own is offline or fails.
// finalized is as for setAsideStaleFiles.
func (c *Controller) openLogInOnlineDir(t *env.Task, finalized meta.Level) error {
	for {
		if c.offlineDirs[c.metadataDir] {
			c.useNextMetadataDir()
		}
		err := c.setAsideStaleFiles(t, filesOfLevels, finalized)
		if err == nil && c.offlineDirs[c.metadataDir] {
			continue
		}
		if err == nil {
			err = c.openLogInItsRole(t)
		}
		if err == nil {
			return c.useDir(c.metadataDir, func() error { return c.saveLastLevel(t) })
		}
		c.metadataLogFailed(fmt.Errorf("metadata log: %w", c.explainHistory(err)))
		if c.hasStopped {
			return err
		}
	}
}

// openLogInItsRole opens the metadata log as that of a voter or of an observer.
func (c *Controller) openLogInItsRole(t *env.Task) error {
	votes, err := c.startsAsVoter(t)
	if err != nil {
		return err
	}
	return c.openLog(t, votes)
}

// useNextMetadataDir makes the first online log directory that of the metadata log.
func (c *Controller) useNextMetadataDir() {
	next := c.dirs[slices.IndexFunc(c.dirs, func(d *logdir.Dir) bool { return !c.offlineDirs[d.Path] })]
	c.Out.Logf(env.Warn, "the metadata log is in the offline directory %s. "+
		"The node copies it from the controllers to %s. "+
		"If it was a voter, the quorum has one voter less until the disk is back (docs/recovery.md)",
		c.metadataDir, next.Path)
	c.metadataDir, c.metadataDirID = next.Path, next.ID
}

// metadataLogFailed takes the directory of the metadata log offline if its disk has failed, and there are other log
// directories. Otherwise it stops the node.
func (c *Controller) metadataLogFailed(err error) {
	var diskErr *env.IOError
	isOfDisk := errors.As(err, &diskErr) || errors.Is(err, env.ErrNotExist) || errors.Is(err, env.ErrSkipped)
	if !c.isOneOfSeveralDirs(c.metadataDir) || !(isOfDisk || c.offlineDirs[c.metadataDir]) {
		c.stop(err)
		return
	}
	c.FailDir(message.DirFailed{Path: c.metadataDir, Reason: err.Error()})
}

// leaveMetadataDir abandons the metadata log in an offline directory, and opens one in another directory.
func (c *Controller) leaveMetadataDir() {
	old, wasVoter := c.replica(), c.quorum != nil
	if wasVoter {
		c.quorum.Resign(c.Now, c.Out)
	}
	if c.puller != nil {
		c.puller.stopped = true
	}
	c.switchingRole, c.quorum, c.puller, c.damagedLog = true, nil, nil, nil
	if old != nil {
		c.Start(old.Close, func(error) {}) // the disk is known to have failed
	}
	if wasVoter {
		c.Following(c.Now, noNode, c.counters.lastEpoch, c.Out)
	}
	c.Start(func(t *env.Task) error { return c.openLogInOnlineDir(t, c.level) }, func(err error) {
		c.switchingRole = false
		if err != nil {
			c.stop(err)
			return
		}
		c.startReplica()
	})
}
