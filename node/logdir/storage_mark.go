package logdir

import (
	"slices"

	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/storage/manifest"
)

// StorageMark detects log directories that were replaced by an older copy. The mark is a random value:
//
//	Renew: written into all manifests --> reported by registration or heartbeat --> confirmed: in the metadata
//
// At the next start, a directory without the confirmed mark is outdated, and its replicas are not trusted.
//
// Invariants: a new mark is written only after the last one was confirmed. An outdated directory has no mark until
// the broker has registered, and so reported it.
type StorageMark struct {
	node      *local.Node
	set       *Set
	manifests *Manifests

	written    env.UUID // into all directories; zero: none yet
	isRenewing bool
	outdated   []*Dir
}

// Confirmed returns the mark that the metadata have for this broker; zero if none.
func (s *StorageMark) Confirmed() env.UUID {
	if b := s.node.Broker(); b != nil {
		return b.StorageMark
	}
	return env.UUID{}
}

// Written returns the mark that is durable in all directories and may be reported; zero if there is none yet.
func (s *StorageMark) Written() env.UUID { return s.written }

// AwaitsConfirmation reports whether a mark was written that the metadata do not have.
func (s *StorageMark) AwaitsConfirmation() bool {
	return !s.written.IsZero() && s.written != s.Confirmed()
}

// HasOutdatedDirs reports whether the start has found a directory without the confirmed mark.
func (s *StorageMark) HasOutdatedDirs() bool { return len(s.outdated) > 0 }

func (s *StorageMark) isOutdated(d *Dir) bool { return slices.Contains(s.outdated, d) }

// setOutdated records that a directory lacks the confirmed mark, and informs the operator.
func (s *StorageMark) setOutdated(d *Dir) {
	s.outdated = append(s.outdated, d)
	if !slices.Contains(s.node.Broker().LogDirs, d.ID) {
		s.node.Out.Logf(env.Warn, "log directory %s is new, or was offline: its replicas copy what they lack", d.Path)
		return
	}
	s.node.Out.Logf(env.Error, "log directory %s is an older copy or incomplete: "+
		"it was restored from a backup, or its %s or a journal is missing. "+
		"Its replicas leave the ISR and copy missing records from other brokers. "+
		"A partition without another in-sync replica stays offline until you run 'odradek cluster elect-leaders'",
		d.Path, manifest.FileName)
}

// Renew writes a new mark if the invariants allow it. It calls then in any case: also if no mark had to be written,
// or a write failed.
func (s *StorageMark) Renew(isRegistered bool, then func()) {
	if s.isRenewing || (!isRegistered && s.HasOutdatedDirs()) || s.AwaitsConfirmation() || s.node.IsEnding() {
		then()
		return
	}
	confirmed := s.Confirmed()
	if s.set.awaitsDir() {
		s.keep(confirmed)
		then()
		return
	}
	if mark := s.ofEarlierProcess(confirmed); !mark.IsZero() {
		s.written = mark
		then()
		return
	}
	s.write(confirmed, env.NewUUID(s.node.Rand), then)
}

// write writes the next mark beside the confirmed one into all online directories, and then calls then.
func (s *StorageMark) write(confirmed, next env.UUID, then func()) {
	s.isRenewing = true
	remaining, isInAll := 1, true
	done := func(isDurable bool) {
		isInAll = isInAll && isDurable
		remaining--
		if remaining > 0 {
			return
		}
		s.isRenewing = false
		if isInAll {
			s.written = next
		}
		then()
	}
	for w := range s.manifests.online() {
		remaining++
		w.SetStorageMark(s.node.Now, confirmed, next, done, s.node.Out)
	}
	done(len(s.manifests.writers) > 0)
}

// keep writes the confirmed mark into the log directories that lack it. With a new mark, a directory that is not
// online now would be an older copy when it returns. After a recovery of the quorum the mark is zero, and all
// directories are trusted.
func (s *StorageMark) keep(mark env.UUID) {
	if mark.IsZero() {
		return
	}
	for w := range s.manifests.online() {
		if marks := w.StorageMarks(); !slices.Contains(marks[:], mark) {
			w.SetStorageMark(s.node.Now, mark, mark, func(bool) {}, s.node.Out) // the next renewal repeats it
		}
	}
}

// ofEarlierProcess returns the mark that an earlier process wrote into all directories and may have reported, so
// that it may still be confirmed; zero if there is none.
func (s *StorageMark) ofEarlierProcess(confirmed env.UUID) (mark env.UUID) {
	writers := slices.Collect(s.manifests.online())
	if !s.written.IsZero() || len(writers) < len(s.set.All()) {
		return env.UUID{}
	}
	for i, w := range writers {
		marks := w.StorageMarks()
		if marks[0] != confirmed || marks[1] == confirmed || (i > 0 && marks[1] != mark) {
			return env.UUID{}
		}
		mark = marks[1]
	}
	return mark
}
