package replicas

import (
	"testing"

	"odradek/node/env"
	"odradek/node/storage"
	"odradek/node/storage/manifest"
)

func TestARemovedReplicaDoesNotWriteItsManifestEntryAgain(t *testing.T) {
	for _, isRemoved := range []bool{false, true} {
		s := newSet(t)
		r := newReplica(s, 0, 1)
		r.log = storage.NewIdleLog(manifest.IdleLog{}, &r.topic.log)
		r.partition.Attach(s.Now, r.log)
		r.transition(eventOpened)
		r.setActive()
		outdated := manifest.ExpectedLog{TopicID: env.UUID{1}, End: 5}
		r.files.topicID, r.files.manifestEntry = outdated.TopicID, outdated
		if isRemoved {
			r.transition(eventRemoved)
		}
		s.updateManifests()
		if isWritten := r.files.manifestEntry != outdated; isWritten == isRemoved {
			t.Errorf("removed: %t, entry written: %t", isRemoved, isWritten)
		}
	}
}
