package controller

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/storage/diskio"
)

// A log directory that fails, at the start or later, is offline until the next start (KIP-112, KIP-858):
//
//	FailDir -> shards close its replicas -> the metadata have their directory -> heartbeat -> they leave the ISR
//
// If it has the metadata log, the node continues with a copy in another directory (metadata_dir.go).

// FailDir takes a log directory offline, here and in all shards. The node stops when no directory is left, as in
// Kafka, or when no other node has its metadata log.
func (c *Controller) FailDir(d message.DirFailed) {
	if c.offlineDirs[d.Path] {
		return
	}
	c.offlineDirs[d.Path] = true
	c.dirFailures = append(c.dirFailures, d.Path+": "+d.Reason)
	c.Out.Logf(env.Error, "log directory %s is offline: %s", d.Path, d.Reason)
	for i := range c.shards {
		c.Out.Send(i+1, message.DirOffline(d))
	}
	switch {
	case len(c.offlineDirs) == len(c.config.LogDirs):
		c.stop(fmt.Errorf("all log directories are offline: %s", strings.Join(c.dirFailures, "; ")))
	case d.Path == c.metadataDir && (!c.config.IsBroker() || len(c.otherControllers()) == 0):
		c.stop(fmt.Errorf("log directory %s has the metadata log, without which this controller cannot run: %s. "+
			"Repair or mount the disk, and start the node again", d.Path, d.Reason))
	default:
		c.Out.Advisef(env.Advice{Action: env.RestartNode, Path: d.Path}, env.Warn,
			"the node serves its other log directories. To use %s again, repair or replace its disk "+
				"and restart the node; or remove it from log.dirs (docs/recovery.md)", d.Path)
		c.reportOfflineDirs()
	}
}

// useDir calls use during the start, unless the directory is offline. If that fails, the directory goes offline.
// useDir returns the error only if the node cannot start without the directory.
func (c *Controller) useDir(dir string, use func() error) error {
	if c.offlineDirs[dir] {
		return nil
	}
	err := use()
	isOfNode := errors.Is(err, env.ErrCancelled) || errors.Is(err, diskio.ErrNewerFormat)
	if err == nil || isOfNode || !c.isOneOfSeveralDirs(dir) {
		return err
	}
	c.FailDir(message.DirFailed{Path: dir, Reason: strings.TrimPrefix(err.Error(), "log directory "+dir+": ")})
	if c.hasStopped {
		return err
	}
	return nil
}

// isOneOfSeveralDirs reports whether log.dirs has a directory and others.
func (c *Controller) isOneOfSeveralDirs(dir string) bool {
	return len(c.config.LogDirs) > 1 && slices.Contains(c.config.LogDirs, dir)
}

// findAbsentDirs compares the log directories with those that the metadata name for this broker. If a directory
// could not be read, the absent ones count as offline. Otherwise they are missing: see meta.Broker.MissingDirs.
func (c *Controller) findAbsentDirs(startup *logdir.Startup) {
	b := c.image.Broker(c.config.NodeID)
	if b == nil {
		return
	}
	isPresent := func(id env.UUID) bool {
		return slices.ContainsFunc(c.dirs, func(d *logdir.Dir) bool { return d.ID == id })
	}
	startup.AbsentDirs = slices.DeleteFunc(slices.Clone(b.LogDirs), isPresent)
	withReplicas := slices.DeleteFunc(c.image.DirsWithReplicas(b.ID), isPresent)
	switch {
	case isPresent(env.UUID{}):
		c.unreadDirs = union(startup.AbsentDirs, withReplicas)
	case len(withReplicas) > 0 && len(c.dirs)+len(b.LogDirs) > 2:
		c.Out.Logf(env.Error, "log directories with the ids %v have replicas of this broker, and are missing. "+
			"These replicas are copied from their leaders. A partition without a leader stays offline. "+
			"If a disk is only not mounted, stop the node, mount it and start again (docs/recovery.md)", withReplicas)
	}
}

// union returns the ids of two lists, each once.
func union(a, b []env.UUID) []env.UUID {
	all := slices.Clone(a)
	for _, id := range b {
		if !slices.Contains(all, id) {
			all = append(all, id)
		}
	}
	return all
}

// offlineDirIDs returns the ids of the offline log directories.
func (c *Controller) offlineDirIDs() []env.UUID {
	ids := slices.Clone(c.unreadDirs)
	for _, d := range c.dirs {
		if c.offlineDirs[d.Path] && !d.ID.IsZero() {
			ids = append(ids, d.ID)
		}
	}
	return ids
}

// isOnline reports whether this node uses the log directory with an id.
func (c *Controller) isOnline(id env.UUID) bool {
	return slices.ContainsFunc(c.dirs, func(d *logdir.Dir) bool { return d.ID == id && !c.offlineDirs[d.Path] })
}

// reportOfflineDirs adds the offline directories to the heartbeats, as soon as the metadata have all their
// replicas. The active controller forgets these directories, and takes any other replica for a healthy one.
func (c *Controller) reportOfflineDirs() {
	ids, remaining := c.offlineDirIDs(), c.shards
	if !c.shardsStarted || len(ids) == 0 {
		return
	}
	for i := range c.shards {
		machine.SendRequest(&c.Machine, i+1, machine.NoVersion, message.OfflineAssignmentsRequest{}, func(error) {
			remaining--
			if remaining == 0 {
				c.registration.offlineDirs = union(c.registration.offlineDirs, ids)
				c.registration.heartbeatNow()
			}
		})
	}
}

// awaitsDir reports whether a log directory that is not online may have the last copy of a partition: one of its
// replicas is in ISR or ELR, or the active controller does not know yet that the directory is not online.
func (c *Controller) awaitsDir() bool {
	b := c.image.Broker(c.config.NodeID)
	if b == nil || len(c.dirs)+len(b.LogDirs)+len(b.MissingDirs) <= 2 {
		return false
	}
	if slices.ContainsFunc(b.LogDirs, func(id env.UUID) bool { return !c.isOnline(id) }) {
		return true
	}
	for t := range c.image.Topics() {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			id, isKnown := p.DirOf(b.ID)
			if isKnown && !c.isOnline(id) && (slices.Contains(p.ISR, b.ID) || slices.Contains(p.ELR, b.ID)) {
				return true
			}
		}
	}
	return false
}
