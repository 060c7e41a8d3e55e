package replicas

import (
	"errors"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/partition"
	"odradek/node/storage"
	"odradek/node/storage/manifest"
)

// logFiles is the directory of a replica's log, and what the manifest of its log directory says about it.
type logFiles struct {
	dir     *logdir.Dir // has no path if the log directory is missing
	shard   *shard
	name    string // of the log's directory, such as orders-0
	topicID env.UUID

	manifestEntry   manifest.ExpectedLog // as last sent to the manifest
	listedAsClosed  bool                 // the manifest may list the log as closed, with its exact state
	wasOpen         bool                 // this process has had the log open before
	journalReplayed bool                 // the controller has replayed the journals of earlier processes for the log
}

// path returns the directory of the log.
func (f *logFiles) path() string { return f.dir.Path + "/" + f.name }

// isAbsent reports whether the files are in a log directory that this process does not have.
func (f *logFiles) isAbsent() bool { return f.dir.Path == "" }

// newManifestEntry returns what the replica p certainly has: committed records that are on disk. If it is not known
// which records are committed, as after a crash, the entry only says whether there are any. open is the log, or nil
// if it is closed.
func (f *logFiles) newManifestEntry(p *partition.Partition, open *storage.Log) manifest.ExpectedLog {
	l, old := p.Log(), &f.manifestEntry
	if l == nil || p.Loss().IsPending() {
		return *old
	}
	end := min(p.HighWatermark(), l.Durable())
	h := manifest.ExpectedLog{TopicID: f.topicID, Start: min(l.Start(), end), End: end}
	h.CommitUnknown = h.Start == end && l.Durable() > l.Start()
	if h.Start < end && !l.StateIncomplete() {
		h.NextEpoch = l.Epochs().EpochAt(end-1) + 1
	}
	if open != nil {
		h.SegmentsFrom, h.SegmentsTo, h.SegmentBytes = open.SealedSegments()
	} else {
		h.SegmentsFrom, h.SegmentsTo, h.SegmentBytes = old.SegmentsFrom, old.SegmentsTo, old.SegmentBytes
	}
	return h
}

// updateManifestEntry sets the entry to newManifestEntry, and returns it encoded.
func (f *logFiles) updateManifestEntry(p *partition.Partition, open *storage.Log) []byte {
	f.manifestEntry = f.newManifestEntry(p, open)
	if f.manifestEntry.TopicID.IsZero() {
		return manifest.DeletedEntry(f.name)
	}
	return f.manifestEntry.Entry(f.name)
}

// isManifestOutdated reports whether the entry in the manifest differs from newManifestEntry.
func (f *logFiles) isManifestOutdated(p *partition.Partition, open *storage.Log) bool {
	now := f.newManifestEntry(p, open)
	return now != f.manifestEntry && (now.HasRecords() || f.manifestEntry.HasRecords())
}

// enterManifest notes in the manifest that the log has records, before the first one is durable.
func (f *logFiles) enterManifest(done func(env.Time, *env.Outbox)) {
	m := f.shard.Machine
	f.manifestEntry = manifest.ExpectedLog{TopicID: f.topicID, CommitUnknown: true}
	req := message.OpenLogRequest{Dir: f.dir.Path, Entries: f.manifestEntry.Entry(f.name)}
	machine.SendRequest(m, machine.ControllerIndex, machine.NoVersion, req, func(error) { done(m.Now, m.Out) })
}

// listAsClosed gives the manifest the offsets of the closed log, so that the next start need not open it.
func (f *logFiles) listAsClosed(idle manifest.IdleLog) {
	f.manifestEntry, f.listedAsClosed = idle.Expected(), true
	f.shard.sendManifestEntries(f.dir.Path, idle.Entry(f.name))
}

// abandon closes a log that has failed, unless it is nil. A journal may have the only copy of its last records. It
// keeps them until the manifest says which records the log had.
func (f *logFiles) abandon(t *env.Task, log *storage.Log, held manifest.ExpectedLog) error {
	if log == nil {
		return nil
	}
	if err := log.Abandon(t); err != nil {
		f.shard.reportDir(f.dir, err)
		return err
	}
	if !held.TopicID.IsZero() {
		err := f.shard.awaitManifestEntry(t, f.dir.Path, held.Entry(f.name))
		if err != nil && !errors.Is(err, env.ErrNoSpace) {
			return err
		}
	}
	log.DiscardJournaled(t.Now(), t.Out())
	return nil
}
