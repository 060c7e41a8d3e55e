package replicas

import (
	"maps"
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/mutant"
	"odradek/node/storage/manifest"
)

// manifestPeriod is how often the manifest is updated with the offsets of logs that have grown. If
// a file disappears, records that were committed after the last update and are in no journal are
// not missed.
const manifestPeriod = time.Second

// newManifestEntry returns what the replica certainly has: committed records that are on disk. If
// it is not known which records are committed, as after a crash, the entry only says whether there
// are any.
func (r *Replica) newManifestEntry() manifest.ExpectedLog {
	l := r.partition.Log()
	if l == nil || r.partition.Loss().IsPending() {
		return r.manifestEntry
	}
	end := min(r.partition.HighWatermark(), l.Durable())
	h := manifest.ExpectedLog{TopicID: r.key.Topic, Start: min(l.Start(), end), End: end}
	h.CommitUnknown = h.Start == end && l.Durable() > l.Start()
	// U2: a new kind of entry is written before the upgrade is finalized.
	mayWriteEpoch := r.s.image.Finalized(meta.LevelRecovery) || mutant.On("U2")
	if h.Start < end && mayWriteEpoch && !l.StateIncomplete() {
		h.NextEpoch = l.Epochs().EpochAt(end-1) + 1
	}
	if r.log != nil {
		h.SegmentsFrom, h.SegmentsTo, h.SegmentBytes = r.log.SealedSegments()
	} else {
		h.SegmentsFrom, h.SegmentsTo, h.SegmentBytes = r.manifestEntry.SegmentsFrom, r.manifestEntry.SegmentsTo, r.manifestEntry.SegmentBytes
	}
	return h
}

// updateManifestEntry sets the manifest entry for an open log, and returns it encoded.
func (r *Replica) updateManifestEntry() []byte {
	if r.manifestEntry = r.newManifestEntry(); r.manifestEntry.TopicID.IsZero() {
		return manifest.DeletedEntry(r.name())
	}
	return r.manifestEntry.Entry(r.name())
}

// enterManifest notes in the manifest that the log has records, before the first one is durable.
func (r *Replica) enterManifest(done func(env.Time, *env.Outbox)) {
	s := r.s
	r.manifestEntry = manifest.ExpectedLog{TopicID: r.key.Topic, CommitUnknown: true}
	req := message.OpenLogRequest{Dir: r.dir.Path, Entries: r.manifestEntry.Entry(r.name())}
	machine.SendRequest(s.Machine, machine.ControllerIndex, machine.NoVersion, req, func(error) { done(s.Now, s.Out) })
}

// manifestOutdated reports whether the entry in the manifest differs from the log.
func (r *Replica) manifestOutdated() bool {
	now := r.newManifestEntry()
	return now != r.manifestEntry && (now.HasRecords() || r.manifestEntry.HasRecords())
}

// updateManifests writes the entries of logs and journals that have changed to the manifests.
func (s *Set) updateManifests() {
	entries := map[string][]byte{}
	for r := range s.activeLogs() {
		if r.manifestOutdated() {
			r.manifestEntry = r.newManifestEntry()
			entries[r.dir.Path] = append(entries[r.dir.Path], r.manifestEntry.Entry(r.name())...)
		}
		if r.log.Durable() > r.manifestEntry.End {
			r.log.NoteSynced()
		}
	}
	for i, j := range s.journals {
		if entry := j.ManifestUpdate(); entry != nil {
			entries[s.dirs[i].Path] = append(entries[s.dirs[i].Path], entry...)
		}
	}
	for _, dir := range slices.Sorted(maps.Keys(entries)) {
		s.Out.Send(machine.ControllerIndex, message.ManifestEntries{Dir: dir, Entries: entries[dir]})
	}
}
