package recovery

import "odradek/node/storage/loss"

// The comments of the constants in this file are the cells of the table in docs/internals/design.md. After a
// change, run: go test ./node/storage/recovery -run Design -write

// subject is what a finding is about.
type subject uint8

const (
	directory     subject = iota // directory
	file                         // file
	pointFile                    // `recovery-point`
	topicID                      // topic id
	logStart                     // start
	sealedSegment                // closed segment below the recovery point
	scanStart                    // where the scan begins
	pointSegment                 // segment of the recovery point
	batch                        // batch after it
	interruption                 // after the last good batch
	logEnd                       // end
	manifestEntry                // manifest entry
	wholeLog                     // recovered log
)

// evidence is a set of facts about a subject.
type evidence uint64

// otherwise is the empty set: a row with it matches all evidence.
const otherwise evidence = 0

const (
	missing evidence = 1 << iota // missing
	flagged                      // loss flag

	swapFile    // unfinished swap of the cleaner
	leftover    // temporary, or an index without its segment
	revived     // segment that the previous one overlaps
	beforeStart // segment before the start
	afterEnd    // snapshot after the end
	unreadable  // damaged
	hint        // only a hint

	hasPoint    // intact slot
	hasSegments // segments
	onlyStart   // no segment shows the start
	otherTopic  // of another topic

	oldestMissing  // oldest segments missing
	recordsMissing // records missing or damaged
	extraBytes     // overlaps the next segment
	knownDamage    // has damaged ranges

	noSegment      // no segment
	segmentsLater  // all segments after the point
	gapBeforeFirst // gap before the first
	recordsBelow   // records below the point
	noPosition     // point without a position
	pointAtStart   // at the start of the log
	misplaced      // no batch ends at the point
	headersDamaged // damaged below the point

	intact        // intact
	continues     // continues the log
	wrongEpoch    // epoch out of order
	synced        // was synced
	fileEnds      // the file ends
	recordsFollow // later records exist
	nextContinues // next segment continues the log

	belowStart         // below the start
	belowPoint         // below the recovery point
	belowHighWatermark // below the high watermark
	noFiles            // no files left
	otherEpoch         // another leader epoch
	belowManifest      // log is shorter

	closedCleanly // closed cleanly
	incomplete    // producers lack damaged records
	smallTail     // only a few intact bytes were scanned

	inManifest // records in the manifest
	repairable // other replicas
)

// when returns a fact if it holds, and otherwise the empty set.
func when(holds bool, fact evidence) evidence {
	if holds {
		return fact
	}
	return 0
}

// has reports whether all of some facts are in the set.
func (e evidence) has(facts evidence) bool { return e&facts == facts }

// action is what apply does about a finding.
type action uint8

const (
	keep           action = iota // -
	refuse                       // fail with "another topic"
	openEmpty                    // the log is empty
	recreateDir                  // create it
	completeSwap                 // complete the swap
	removeFile                   // delete it
	removeSnapshot               // delete it
	removeOldest                 // delete it
	removeLater                  // delete it and all later ones
	rebuildFile                  // derive it from the records
	ignoreFile                   // ignore it
	saveFile                     // write it with a checkpoint
	rewritePoint                 // sync it again
	startAsListed                // start as in the manifest
	startAtZero                  // start at 0
	writeTopicID                 // write it
	addEmptyOldest               // add an empty segment, to be repaired
	skipOldest                   // start at the first segment
	recordDamage                 // damaged range, to be repaired
	trimSegment                  // cut it there

	scanFromStart   // at the start
	scanFromFirst   // at the first segment
	scanFromSegment // at the base of its segment
	scanBelowPoint  // at the base of the segment before it
	scanFromNext    // at the next segment
	scanFromPoint   // at the point
	scanSegment     // scan the whole segment
	rewriteBatch    // write it again
	rejectBatch     // the good batches end
	nextSegment     // sync it; next segment
	skipDamage      // damaged range; scan on after it
	trimTail        // cut the file; next segment
	truncateLog     // the log ends here
	restartEmpty    // delete all segments

	forgetCommit // forget the high watermark
	adoptCommit  // its records are committed
	syncDirs     // sync the directories
	writePoint   // sync them, write a checkpoint
)

// row is one case of the table.
type row struct {
	facts  evidence
	action action
	loss   loss.Reason
}

// table has all decisions of a recovery. The first row of a subject whose facts all hold applies.
//
// Truncating the log declares no loss by itself. Whether the removed bytes were a torn write or synced
// records shows afterwards, when the end is compared with all that was recorded about it.
var table = [...][]row{
	directory: {
		{missing | inManifest, recreateDir, loss.FilesMissing},
		{missing, openEmpty, loss.None},
		{flagged, keep, loss.Flagged},
		{otherwise, keep, loss.None},
	},
	file: {
		{swapFile, completeSwap, loss.None},
		{leftover, removeFile, loss.None},
		{revived, removeLater, loss.None},
		{beforeStart, removeOldest, loss.None},
		{afterEnd, removeSnapshot, loss.None},
		{unreadable | hint, ignoreFile, loss.None},
		{unreadable, rebuildFile, loss.None},
		{missing, saveFile, loss.None},
		{otherwise, keep, loss.None},
	},
	pointFile: {
		{hasPoint | onlyStart, rewritePoint, loss.None},
		{hasPoint, keep, loss.None},
		{hasSegments | inManifest, startAsListed, loss.None},
		{hasSegments, startAtZero, loss.None},
		{otherwise, keep, loss.None},
	},
	topicID: {
		{otherTopic, refuse, loss.None},
		{missing, writeTopicID, loss.None},
		{otherwise, keep, loss.None},
	},
	logStart: {
		{oldestMissing | repairable, addEmptyOldest, loss.None},
		{oldestMissing, skipOldest, loss.None},
		{otherwise, keep, loss.None},
	},
	sealedSegment: {
		{recordsMissing, recordDamage, loss.None},
		{extraBytes | knownDamage, keep, loss.None},
		{extraBytes, trimSegment, loss.None},
		{otherwise, keep, loss.None},
	},
	scanStart: {
		{noSegment | recordsBelow, scanFromStart, loss.BelowRecoveryPoint},
		{gapBeforeFirst | recordsBelow, scanFromFirst, loss.BelowRecoveryPoint},
		{gapBeforeFirst, scanFromStart, loss.None},
		{segmentsLater, scanFromFirst, loss.None},
		{noPosition | pointAtStart, scanFromSegment, loss.None},
		{noPosition | recordsMissing, scanBelowPoint, loss.None},
		{noPosition | nextContinues, scanBelowPoint, loss.None},
		{noPosition, scanFromNext, loss.None},
		{otherwise, scanFromPoint, loss.None},
	},
	pointSegment: {
		{misplaced | repairable, scanSegment, loss.None},
		{misplaced, scanSegment, loss.DamagedBelowPoint},
		{headersDamaged | repairable, keep, loss.None},
		{headersDamaged, keep, loss.DamagedBelowPoint},
		{otherwise, keep, loss.None},
	},
	batch: {
		{wrongEpoch | synced | repairable, rejectBatch, loss.None},
		{intact | continues, rewriteBatch, loss.None},
		{otherwise, rejectBatch, loss.None},
	},
	interruption: {
		{fileEnds, nextSegment, loss.None},
		{recordsFollow | synced | repairable, skipDamage, loss.None},
		{nextContinues, trimTail, loss.None},
		{otherwise, truncateLog, loss.None},
	},
	logEnd: {
		{belowStart | belowPoint, restartEmpty, loss.BelowRecoveryPoint},
		{belowStart | belowHighWatermark, restartEmpty, loss.BelowHighWatermark},
		{belowStart, restartEmpty, loss.None},
		{belowPoint, keep, loss.BelowRecoveryPoint},
		{belowHighWatermark, keep, loss.BelowHighWatermark},
		{otherwise, keep, loss.None},
	},
	manifestEntry: {
		{noFiles, keep, loss.FilesMissing},
		{otherEpoch | repairable, forgetCommit, loss.OtherEpoch},
		{belowManifest, keep, loss.BelowManifest},
		{otherwise, adoptCommit, loss.None},
	},
	wholeLog: {
		{closedCleanly, keep, loss.None},
		{incomplete, syncDirs, loss.None},
		{smallTail, syncDirs, loss.None},
		{otherwise, writePoint, loss.None},
	},
}

// decide returns the row for the evidence about a subject.
func decide(s subject, e evidence) row {
	rows := table[s]
	for !e.has(rows[0].facts) { // the last row has no facts
		rows = rows[1:]
	}
	return rows[0]
}
