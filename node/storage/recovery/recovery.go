package recovery

import (
	"slices"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/compact"
	"odradek/node/storage/epochs"
	"odradek/node/storage/manifest"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// Options say which log to recover, and what others know about it.
type Options struct {
	Dir           string
	TopicID       env.UUID // zero: the log belongs to no topic
	PreviousTopic env.UUID // whose records the directory has if its MetadataFile does not say; zero: unknown
	Repairable    bool     // other replicas may have the records that are damaged here

	Expected    manifest.ExpectedLog // committed records that must be on disk
	SyncedBelow int64                // a journal shows that the records before this offset were synced
}

// Parts are the empty parts of a log that a Recovery fills.
type Parts struct {
	Segments  *segment.List
	Point     *checkpoint.Point // the one that Segments was created with
	Epochs    *epochs.Cache
	Cleaner   *compact.State
	Snapshots *producers.Snapshots

	// Append adds a batch after the recovery point to its segment and to all state that is derived
	// from batches. The batch is in the file already.
	Append func(*segment.Segment, record.Batch)
}

// Result is what a Recovery has found so far, apart from the Parts.
type Result struct {
	Report
	Exists          bool  // there is a directory
	HasPoint        bool  // the recovery point was read from its file
	End             int64 // all records below are durable
	HighWatermark   int64
	NeedsCheckpoint bool // set by Finish: the next start would read too much again
}

// state is what is known about a log. The survey fills it from the files, and apply keeps it in
// line with what it writes.
type state struct {
	Options
	Parts
	Result
	t *env.Task

	entries []env.Entry     // of the directory
	isStale bool            // apply has changed the directory, so that it has to be listed again
	files   map[string]bool // those without an offset in their name, before anything but a swap was applied
	changed bool            // there were records past the recovery point, or something was repaired
	scan    cursor
	writer  batchWriter // is flushed at the end of each scanned segment, and of a replay
}

// cursor is the place of the scan. While it reads a segment, the Size of that segment is the position
// after the last batch that was kept.
type cursor struct {
	segment   *segment.Segment // nil: the scan has ended
	previous  *segment.Segment // the one that was scanned before; nil: none
	position  int64            // where the scan of the segment begins
	fileSize  int64            // of the segment, while isReading
	isReading bool
}

// Recovery is the recovery of one log:
//
//	Run -> the caller derives producers and transactions from the records -> Finish
type Recovery struct {
	state   *state
	survey  survey
	applier applier

	reportedDamage []record.Range // known at the end of Run
}

// New returns the recovery of a log. Its methods must be called by this task.
func New(t *env.Task, o Options, parts Parts) *Recovery {
	s := &state{Options: o, Parts: parts, t: t}
	return &Recovery{state: s, survey: survey{state: s}, applier: applier{s}}
}

// Result returns what was found so far, also after an error.
func (r *Recovery) Result() Result { return r.state.Result }

// Run recovers the records. Afterwards they are durable, and the last segment is open for appends. A
// missing directory is an empty log, and needs no Finish. Run returns ErrOtherTopic for the directory
// of another topic. After an error the caller closes the segments; after segment.ErrWrongSummary it
// then begins again.
func (r *Recovery) Run() error {
	s := &r.survey
	if err := r.examine(s.directory); err != nil || !r.state.Exists {
		return err
	}
	err := r.examine(s.swap, s.listedFiles, s.adoptedFile, s.cleanerFile, s.pointFile, s.topicID, s.start,
		s.revivedSegments, s.leftovers, s.knownDamage, s.epochFile, s.summaryFile)
	if err != nil {
		return err
	}
	for _, sealed := range s.uncheckedSegments() {
		if err := r.resolve(s.segmentEnd(sealed)); err != nil {
			return err
		}
	}
	if err := r.scan(); err != nil {
		return err
	}
	if err := r.applier.fixEnd(); err != nil {
		return err
	}
	if err := r.examine(s.activeSegment, s.staleSnapshots, s.compaction); err != nil {
		return err
	}
	r.reportedDamage = r.state.Segments.DamagedRanges()
	return r.applier.truncateCleaner()
}

// scan goes through the batches after the recovery point, and finds the end of the log.
func (r *Recovery) scan() error {
	s := &r.survey
	err := r.examine(s.scanStart)
	for err == nil && r.state.scan.segment != nil {
		if gap := s.gap(); gap != nil {
			err = r.resolve(gap, nil)
		} else {
			err = r.scanSegment()
		}
	}
	if err != nil {
		return err
	}
	return r.examine(s.end)
}

// scanSegment goes through the segment of the cursor.
func (r *Recovery) scanSegment() error {
	s, current := &r.survey, r.state.scan.segment
	r.applier.beginSegment()
	err := r.examine(s.pointSegment, s.epochOrder)
	for err == nil && r.state.scan.segment == current {
		err = r.resolve(s.batches(func(f finding) (isKept bool, err error) {
			row := decide(f.subject, f.evidence)
			return row.action == rewriteBatch, r.applier.apply(row, f)
		}))
	}
	return err
}

// Rebuilt records that the caller derives a file from the records, because it is damaged.
func (r *Recovery) Rebuilt(name string) { r.applier.recordRebuilt(name) }

// Finish compares the log with the manifest, and makes a loss durable. The caller may have found more
// damaged ranges since Run.
func (r *Recovery) Finish() error {
	for _, d := range r.state.Segments.DamagedRanges() {
		if !slices.Contains(r.reportedDamage, d) {
			r.state.Damaged = append(r.state.Damaged, d)
		}
	}
	if err := r.examine(r.survey.manifestEntry); err != nil {
		return err
	}
	if err := r.applier.saveLoss(); err != nil {
		return err
	}
	return r.examine(r.survey.wholeLog)
}

// examine runs parts of the survey in order, and resolves the findings of each before the next.
func (r *Recovery) examine(parts ...func() ([]finding, error)) error {
	for _, part := range parts {
		if err := r.resolve(part()); err != nil {
			return err
		}
	}
	return nil
}

// resolve decides on the results of a survey, and applies the decisions.
func (r *Recovery) resolve(findings []finding, err error) error {
	if err != nil {
		return err
	}
	for _, f := range findings {
		if err := r.applier.apply(decide(f.subject, f.evidence), f); err != nil {
			return err
		}
	}
	return nil
}
