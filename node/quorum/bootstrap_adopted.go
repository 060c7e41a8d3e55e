package quorum

import (
	"crypto/sha256"
	"fmt"
	"iter"
	"path"
	"slices"
	"strings"

	"odradek/node/env"
	"odradek/node/storage/diskio"
)

// The voters of a stopped Kafka cluster have logs of different lengths, and no file says what is committed. Each voter
// keeps the metadata at the end of its log as a candidate, and starts as an empty voter (bootstrap.go). Its hellos have
// the end of that log. The voter with the greatest one creates the quorum, with its candidate as the first checkpoint.
//
// A voter that was left out of the way back still has a log of Odradek, which lacks what Kafka has committed since. So
// a voter gives up its candidate only for a log that is at least as new.

// candidateSuffix follows the name of a checkpoint in that of a candidate.
const candidateSuffix = ".adopted"

// Adopted fits the identity of every log that continues one of Kafka, and not that of a new cluster.
var Adopted = Identity{Generation: firstGeneration + 1}

// IsAdopted reports whether a log continues one of Kafka, and has not been recovered since.
func (id Identity) IsAdopted() bool {
	return id.Generation == Adopted.Generation && id.Recovery == Adopted.Recovery
}

// WriteCandidate creates the directory of a voter. records are the metadata at the end of the log.
func (l KafkaLog) WriteCandidate(t *env.Task, dir string, records iter.Seq[[]byte]) error {
	c := &checkpoint{offset: l.End.Offset, epoch: l.End.Epoch, index: bootstrapIndex, voters: l.Voters}
	if err := c.build(t.Now().Wall, records); err != nil {
		return err
	}
	if err := makeDir(t, dir); err != nil {
		return err
	}
	return diskio.ReplaceFile(t, path.Join(dir, c.name()+candidateSuffix), c.file)
}

// HasCheckpoint reports whether the listing of a directory is that of a log that has begun.
func HasCheckpoint(entries []env.Entry) bool { return len(checkpointsIn(entries)) > 0 }

// readCandidate reads the candidate in a listing of the directory, if there is one.
func (l *metadataLog) readCandidate(t *env.Task, entries []env.Entry) error {
	for _, e := range entries {
		name, isCandidate := strings.CutSuffix(e.Name, candidateSuffix)
		offset, epoch, ok := parseCheckpointName(name)
		if !isCandidate || !ok {
			continue
		}
		file, err := diskio.ReadFile(t, path.Join(l.dir, e.Name))
		if err != nil {
			return err
		}
		l.candidate, err = parseCheckpoint(offset, epoch, file)
		if err != nil {
			return fmt.Errorf(`%s: %w. Run "odradek adopt --undo", and adopt the node again`, e.Name, err)
		}
	}
	return nil
}

// endFor returns the end that the response to a hello has.
func (q *Quorum) endFor(h hello) LogEnd {
	if h.candidate == (LogEnd{}) || q.log.entries.snapshot == nil {
		return q.founder.candidate
	}
	return LogEnd{int32(q.log.entries.lastTerm()), q.log.entries.endOffset()}
}

// hasBestCandidate reports whether this voter has to create the quorum, given the hellos of all others. Without
// candidates that is the one with the smallest node id.
func (f *founder) hasBestCandidate() bool {
	for _, id := range f.configuredIDs() {
		order := f.hellos[id].hello.candidate.compare(f.candidate)
		if order > 0 || (order == 0 && id < f.peers.self.ID) {
			return false
		}
	}
	return !f.lacksCandidates()
}

// lacksCandidates reports whether this voter has a candidate, but no majority can have one. The others may have lost
// committed records.
func (f *founder) lacksCandidates() bool {
	empty := 0
	for _, id := range f.configuredIDs() {
		if h, received := f.hellos[id]; received && h.hello.candidate == (LogEnd{}) {
			empty++
		}
	}
	return f.candidate != LogEnd{} && 2*empty >= len(f.configured)
}

// continueCandidate creates the quorum with the candidate of this voter.
func (q *Quorum) continueCandidate(now env.Time, voters []Voter, out *env.Outbox) {
	from := q.log.candidate
	records := slices.Collect(from.records())
	c := &checkpoint{offset: from.offset + int64(len(records)), epoch: from.epoch + 1, voters: voters}
	sum := sha256.Sum256(from.file)
	c.index, c.history.Identity = uint64(c.offset), Adopted
	c.history.Origin = env.UUID(sum[:len(c.history.Origin)])
	install := func(t *env.Task) error {
		if err := c.build(now.Wall, slices.Values(records)); err != nil {
			return err
		}
		q.state.raiseTerm(uint64(c.epoch))
		if err := q.state.writeSaved(t, false); err != nil {
			return err
		}
		return q.log.installCheckpoint(t, c)
	}
	q.tasks.start(now, out, install, func(now env.Time, out *env.Outbox) {
		out.Logf(env.Info,
			"this voter has the newest metadata of Kafka (epoch %d, offset %d): the cluster continues them",
			from.epoch, from.offset)
		q.state.hasVoted = true
		q.applied.loadSnapshot(now, out)
		q.startRaft(now, out)
		q.founder.broadcast(false, out)
	})
}
