package logdir

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/metrics"
	"odradek/node/storage/diskio"
)

// A log directory that fails, at the start or later, is offline until the next start (KIP-112, KIP-858):
//
//	Fail -> shards close its replicas -> the metadata have their directory -> heartbeat -> they leave the ISR
//
// If it has the metadata log, the node continues with a copy in another directory (see UseNextMetadataDir).

// Fail takes a directory offline, and notifies the Listener.
func (s *Set) Fail(dir, reason string) {
	if s.offline[dir] {
		return
	}
	s.offline[dir] = true
	s.failures = append(s.failures, dir+": "+reason)
	s.node.Out.Logf(env.Error, "log directory %s is offline: %s", dir, reason)
	s.onOffline(dir, reason)
}

// IsOffline reports whether a directory has failed.
func (s *Set) IsOffline(dir string) bool { return s.offline[dir] }

// CheckAnyOnline returns an error with all reasons if no log directory is left.
func (s *Set) CheckAnyOnline() error {
	if len(s.offline) == len(s.node.Config.LogDirs) {
		return fmt.Errorf("all log directories are offline: %s. To run again, repair or replace the disks, "+
			"and start the node (docs/operate/recovery.md)", strings.Join(s.failures, "; "))
	}
	return nil
}

// Use calls use during the start, unless the directory is offline. If that fails, the directory goes offline.
// Use returns the error only if the node cannot start without the directory.
func (s *Set) Use(dir string, use func() error) error {
	if s.offline[dir] {
		return nil
	}
	err := use()
	isOfNode := errors.Is(err, env.ErrCancelled) || errors.Is(err, diskio.ErrNewerFormat)
	if err == nil || isOfNode || !s.IsOneOfSeveral(dir) {
		return err
	}
	s.Fail(dir, strings.TrimPrefix(err.Error(), "log directory "+dir+": "))
	if s.node.HasStopped() {
		return err
	}
	return nil
}

// FindAbsent returns the directories of this broker's last registration that were not found. If a directory could
// not be read, the absent ones count as offline. Otherwise they are missing: see meta.Broker.MissingDirs.
func (s *Set) FindAbsent() []env.UUID {
	b := s.node.Broker()
	if b == nil {
		return nil
	}
	isPresent := func(id env.UUID) bool {
		return slices.ContainsFunc(s.dirs, func(d *Dir) bool { return d.ID == id })
	}
	absent := slices.DeleteFunc(slices.Clone(b.LogDirs), isPresent)
	withReplicas := slices.DeleteFunc(s.node.Image.DirsWithReplicas(b.ID), isPresent)
	switch {
	case isPresent(env.UUID{}):
		s.unreadIDs = UnionOfIDs(absent, withReplicas)
	case len(withReplicas) > 0 && len(s.dirs)+len(b.LogDirs) > 2:
		s.node.Out.Logf(env.Error, "log directories with the ids %v have replicas of this broker, and are missing. "+
			"These replicas are copied from their leaders. A partition without a leader stays offline. "+
			"If a disk is only not mounted, stop the node, mount it and start again (docs/operate/recovery.md)",
			withReplicas)
	}
	return absent
}

// UnionOfIDs returns the ids of a, followed by those that only b has.
func UnionOfIDs(a, b []env.UUID) []env.UUID {
	all := slices.Clone(a)
	for _, id := range b {
		if !slices.Contains(all, id) {
			all = append(all, id)
		}
	}
	return all
}

// IDs returns the ids with which the broker registers. They include those of directories that could not be read: a
// heartbeat reports these as offline, and otherwise they would be missing.
func (s *Set) IDs() (ids []env.UUID) {
	for _, d := range s.dirs {
		if !d.ID.IsZero() {
			ids = append(ids, d.ID)
		}
	}
	return append(ids, s.unreadIDs...)
}

// OfflineIDs returns the ids of the offline log directories.
func (s *Set) OfflineIDs() []env.UUID {
	ids := slices.Clone(s.unreadIDs)
	for _, d := range s.dirs {
		if s.offline[d.Path] && !d.ID.IsZero() {
			ids = append(ids, d.ID)
		}
	}
	return ids
}

// isOnline reports whether this node uses the log directory with an id.
func (s *Set) isOnline(id env.UUID) bool {
	return slices.ContainsFunc(s.dirs, func(d *Dir) bool { return d.ID == id && !s.offline[d.Path] })
}

// awaitsDir reports whether a log directory that is not online may have the last copy of a partition: one of its
// replicas is in ISR or ELR, or the active controller does not know yet that the directory is not online.
func (s *Set) awaitsDir() bool {
	b := s.node.Broker()
	if b == nil || (len(s.dirs) == 1 && len(b.LogDirs)+len(b.MissingDirs) <= 1) {
		return false
	}
	if slices.ContainsFunc(b.LogDirs, func(id env.UUID) bool { return !s.isOnline(id) }) {
		return true
	}
	for t := range s.node.Image.Topics() {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			id, isKnown := p.DirOf(b.ID)
			mayBeThere := (isKnown && !s.isOnline(id)) || (!isKnown && len(s.offline) > 0) // unknown after a restore
			if mayBeThere && (slices.Contains(p.ISR, b.ID) || slices.Contains(p.ELR, b.ID)) {
				return true
			}
		}
	}
	return false
}

// AddMetrics adds which directories are offline.
func (s *Set) AddMetrics(out *machine.Scrape) {
	out.Add(metrics.OfflineDirs, int64(len(s.offline)))
	for _, d := range s.dirs {
		out.Add(metrics.IsDirOffline, metrics.One(s.offline[d.Path]), d.Path)
	}
}
