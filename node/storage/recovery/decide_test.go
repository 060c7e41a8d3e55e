package recovery

import (
	"iter"
	"slices"
	"testing"

	"odradek/node/storage/loss"
)

// surveyed has the facts that a survey can find about each subject.
var surveyed = [len(table)]evidence{
	directory:     missing | inManifest | flagged,
	file:          swapFile | leftover | revived | beforeStart | afterEnd | unreadable | hint | missing,
	pointFile:     hasPoint | onlyStart | hasSegments | inManifest,
	topicID:       otherTopic | missing,
	logStart:      oldestMissing | repairable,
	sealedSegment: recordsMissing | extraBytes | knownDamage,
	scanStart: noSegment | segmentsLater | gapBeforeFirst | recordsBelow | noPosition | pointAtStart |
		recordsMissing | nextContinues,
	pointSegment:  misplaced | headersDamaged | repairable,
	batch:         intact | continues | wrongEpoch | synced | repairable,
	interruption:  fileEnds | recordsFollow | nextContinues | synced | repairable,
	logEnd:        belowStart | belowPoint | belowHighWatermark,
	manifestEntry: noFiles | otherEpoch | belowManifest | repairable,
	wholeLog:      closedCleanly | incomplete | smallTail,
}

// combination is one input of the table.
type combination struct {
	subject subject
	evidence
}

// is reports whether a combination is about a subject, and has all of some facts.
func (c combination) is(s subject, facts evidence) bool { return c.subject == s && c.has(facts) }

// hasAny reports whether a combination has one of some facts.
func (c combination) hasAny(facts evidence) bool { return c.evidence&facts != 0 }

// combinations yields every subset of the facts of every subject, also those that no disk can show.
func combinations() iter.Seq[combination] {
	return func(yield func(combination) bool) {
		for s, all := range surveyed {
			for e := all; yield(combination{subject(s), e}) && e != 0; {
				e = (e - 1) & all
			}
		}
	}
}

func TestEveryCombinationHasARowAndEveryRowIsReached(t *testing.T) {
	var reached [len(table)][]row
	for c := range combinations() {
		reached[c.subject] = append(reached[c.subject], decide(c.subject, c.evidence)) // panics without a row
	}
	names := readNames(t)
	for s, rows := range table {
		for i, r := range rows {
			if !slices.Contains(reached[s], r) || slices.Index(rows, r) != i {
				t.Errorf("%s: row %d is never the first that matches", names.subjects[s], i+1)
			}
		}
	}
}

// lacksSynced reports whether the evidence shows that the log does not reach records that were synced.
func lacksSynced(c combination) bool {
	return c.is(directory, missing|inManifest) ||
		(c.is(directory, flagged) && !c.has(missing)) ||
		(c.is(scanStart, recordsBelow) && c.hasAny(noSegment|gapBeforeFirst)) ||
		(c.subject == pointSegment && c.hasAny(misplaced|headersDamaged) && !c.has(repairable)) ||
		(c.subject == logEnd && c.hasAny(belowPoint|belowHighWatermark)) ||
		(c.subject == manifestEntry && c.hasAny(noFiles|belowManifest)) ||
		c.is(manifestEntry, otherEpoch|repairable)
}

// deletesRecords reports whether an action removes bytes of segments.
func deletesRecords(a action) bool {
	return slices.Contains([]action{removeOldest, removeLater, trimSegment, trimTail, truncateLog, restartEmpty}, a)
}

// properties hold for every combination and its row.
var properties = []struct {
	name  string
	holds func(c combination, r row) bool
}{
	{"synced records that are missing at the end are a loss", func(c combination, r row) bool {
		return !lacksSynced(c) || r.loss != loss.None
	}},
	{"nothing else is a loss, above all no torn write", func(c combination, r row) bool {
		return lacksSynced(c) || r.loss == loss.None
	}},
	{"records that are missing inside the log are repaired or reported", func(c combination, r row) bool {
		switch {
		case c.is(logStart, oldestMissing|repairable):
			return r.action == addEmptyOldest
		case c.is(logStart, oldestMissing):
			return r.action == skipOldest
		}
		return !c.is(sealedSegment, recordsMissing) || r.action == recordDamage
	}},
	{"records after repairable damage stay: they may be the last copy", func(c combination, r row) bool {
		return !c.has(recordsFollow|synced|repairable) || !deletesRecords(r.action)
	}},
	{"only deleted or replaced records and what follows a bad batch are removed", func(c combination, r row) bool {
		return !deletesRecords(r.action) || (c.subject == interruption && !c.has(fileEnds)) ||
			c.hasAny(beforeStart|belowStart|revived|extraBytes)
	}},
	{"segments that continue the log stay", func(c combination, r row) bool {
		return !c.has(nextContinues) || r.action != truncateLog
	}},
	{"a segment with damaged ranges is not cut", func(c combination, r row) bool {
		return !c.has(knownDamage) || !deletesRecords(r.action)
	}},
	{"a batch is kept only if it is intact and continues the log", func(c combination, r row) bool {
		return r.action != rewriteBatch || c.has(intact|continues)
	}},
	{"such a batch is rejected only if a repair can replace it", func(c combination, r row) bool {
		return !c.has(intact|continues) || r.action == rewriteBatch || c.has(wrongEpoch|synced|repairable)
	}},
	{"the scan leaves a hole only where a repair can fill it", func(c combination, r row) bool {
		return r.action != skipDamage || c.has(synced|repairable)
	}},
	{"the records of another topic are not adopted", func(c combination, r row) bool {
		return !c.has(otherTopic) || r.action == refuse
	}},
	{"an older copy does not count as committed", func(c combination, r row) bool {
		return r.action != adoptCommit || !lacksSynced(c)
	}},
	{"incomplete producers are not saved", func(c combination, r row) bool {
		return !c.has(incomplete) || r.action != writePoint
	}},
}

func TestEveryDecisionIsSafe(t *testing.T) {
	names := readNames(t)
	for c := range combinations() {
		r := decide(c.subject, c.evidence)
		for _, p := range properties {
			if !p.holds(c, r) {
				t.Errorf("%s: violated by %s (%s): %s",
					p.name, names.subjects[c.subject], names.evidence(c.evidence), names.actions[r.action])
			}
		}
	}
}

// A property that no wrong row violates would check nothing.
func TestEveryPropertyRejectsSomeRow(t *testing.T) {
	actions := len(readNames(t).actions)
	for _, p := range properties {
		rejects := false
		for c := range combinations() {
			for a := range actions {
				for _, reason := range []loss.Reason{loss.None, loss.Flagged} {
					rejects = rejects || !p.holds(c, row{action: action(a), loss: reason})
				}
			}
		}
		if !rejects {
			t.Errorf("%q holds for all rows", p.name)
		}
	}
}
