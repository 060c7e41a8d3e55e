package storage

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/diskio"
	"odradek/node/storage/epochs"
	"odradek/node/storage/loss"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// Report says what Open found and did.
type Report struct {
	TruncatedBytes int64          // bytes of a torn write that were removed at the end
	Loss           loss.Reason    // why records that had been synced are missing; the log has the loss flag then
	Rebuilt        []string       // names of damaged files that were rebuilt
	RecoveredBytes int64          // bytes past the recovery point that were read
	ReplayedBytes  int64          // bytes that were in a journal and not in the segments
	Damaged        []record.Range // synced records that are damaged; reads fail until they are repaired
	Skipped        record.Range   // missing records at the start that no other replica has
	TopicID        env.UUID       // topic that the directory was created for; zero: unknown
}

// HasLoss reports whether records that had been synced are missing.
func (r Report) HasLoss() bool { return r.Loss != loss.None }

// String returns one line for the operator, or "" if there is nothing to report.
func (r Report) String() string {
	var parts []string
	if r.HasLoss() {
		parts = append(parts, fmt.Sprintf("STORAGE LOSS: the log lacks records that had been synced (%v); other replicas may still have them", r.Loss))
	}
	if r.TruncatedBytes > 0 {
		parts = append(parts, fmt.Sprintf("removed %d bytes of an incomplete write at the end", r.TruncatedBytes))
	}
	if r.ReplayedBytes > 0 {
		parts = append(parts, fmt.Sprintf("replayed %d bytes from the journal", r.ReplayedBytes))
	}
	for _, d := range r.Damaged {
		parts = append(parts, fmt.Sprintf("DAMAGED: offsets %d to %d cannot be read until they are repaired from another replica", d.From, d.To-1))
	}
	if r.Skipped.To > 0 {
		parts = append(parts, fmt.Sprintf("STORAGE LOSS: the files of offsets %d to %d are missing and there is no other replica; the log now starts at %d",
			r.Skipped.From, r.Skipped.To-1, r.Skipped.To))
	}
	if len(r.Rebuilt) > 0 {
		parts = append(parts, "rebuilt "+strings.Join(r.Rebuilt, ", "))
	}
	return strings.Join(parts, "; ")
}

// Log logs the report, if there is anything to report. It is a warning only if records are missing:
// the rest is normal after a crash.
func (r Report) Log(out *env.Outbox, dir string) {
	text, level := r.String(), env.Info
	if r.HasLoss() || len(r.Damaged) > 0 || r.Skipped.To > 0 {
		level = env.Warn
	}
	if text != "" {
		out.Logf(level, "%s: %s", dir, text)
	}
}

// ErrOtherTopic is returned if a directory belongs to an earlier topic of the same name.
var ErrOtherTopic = errors.New("log directory belongs to another topic")

// Open opens a log and recovers the records past its recovery point. A missing directory is an
// empty log; the first append creates it.
func Open(t *env.Task, o Options) (*Log, Report, error) {
	l := newLog(o)
	l.epochs, l.producers, l.inManifest = &epochs.Cache{}, producers.New(), o.Expected.HasRecords()
	r := recovery{l: l, t: t}
	list := t.Do(env.Disk{Kind: env.List, Path: o.Dir})
	if errors.Is(list.Err, env.ErrNotExist) && o.Expected.HasRecords() {
		if err := l.recreateMissingDir(t); err != nil {
			return nil, r.report, fmt.Errorf("open log %s: %w", o.Dir, err)
		}
		list = t.Do(env.Disk{Kind: env.List, Path: o.Dir})
	}
	if errors.Is(list.Err, env.ErrNotExist) {
		l.status.Recovered = true
		return l, r.report, nil
	}
	if list.Err != nil {
		return nil, r.report, fmt.Errorf("open log %s: %w", o.Dir, list.Err)
	}
	l.dirExists = true
	if err := r.run(list.Entries); err != nil {
		return nil, r.report, fmt.Errorf("open log %s: %w", o.Dir, errors.Join(err, l.closeFiles(t)))
	}
	l.status.Recovered = true
	return l, r.report, nil
}

// recovery is the state of opening one log.
type recovery struct {
	l         *Log
	t         *env.Task
	report    Report
	files     map[string]bool
	snapshots []int64 // offsets of producer snapshots, ascending
	hasPoint  bool    // a recovery point was found
	changed   bool    // there were records past the recovery point, or something was repaired

	savedEpochs epochs.Cache // below the recovery point, according to their file
}

// run carries out the steps of the recovery in order.
func (r *recovery) run(entries []env.Entry) error {
	if err := findNewerName(r.l.opts.Dir, entries); err != nil {
		return err
	}
	entries, err := r.completeSwap(entries)
	if err != nil {
		return err
	}
	r.listFiles(entries)
	r.readLossFlag()
	if err := r.readCleanerPoint(); err != nil {
		return err
	}
	if err := r.readRecoveryPoint(); err != nil {
		return err
	}
	if err := r.readTopicID(); err != nil {
		return err
	}
	if id := r.report.TopicID; !id.IsZero() && !r.l.opts.TopicID.IsZero() && id != r.l.opts.TopicID && !mutant.On("I10") { // I10: a new topic adopts the records of an old one
		return fmt.Errorf("%w: %v", ErrOtherTopic, id)
	}
	if err := r.writeMissingTopicID(); err != nil {
		return err
	}
	if err := r.markMissingStart(); err != nil {
		return err
	}
	if err := r.removeRevivedSegments(); err != nil {
		return err
	}
	r.setSegmentEnds()
	if err := r.removeLeftovers(entries); err != nil {
		return err
	}
	r.markEmptySegments()
	if err := r.readDamage(); err != nil {
		return err
	}
	scanEpochs, err := r.readEpochs()
	if err != nil {
		return err
	}
	if err := r.checkSealedSizes(); err != nil {
		return err
	}
	if err := r.scan(scanEpochs); err != nil {
		return err
	}
	return r.finish()
}

// listFiles sorts the files of the directory: segments (.log) and producer snapshots.
func (r *recovery) listFiles(entries []env.Entry) {
	r.files = map[string]bool{}
	for _, e := range entries {
		r.files[e.Name] = true
		if at, ok := segment.ParseFileName(e.Name, producers.SnapshotSuffix); ok {
			r.snapshots = append(r.snapshots, at)
		}
	}
	r.l.segments.Load(entries)
	slices.Sort(r.snapshots)
}

// readRecoveryPoint sets the log's recovery point from its file. A damaged slot is reported as
// rebuilt.
func (r *recovery) readRecoveryPoint() error {
	if !r.files[checkpoint.PointFile] {
		return nil
	}
	b, err := diskio.ReadFile(r.t, r.l.segments.Path(checkpoint.PointFile))
	if err != nil {
		return err
	}
	p, found, damaged := checkpoint.Parse(b)
	if damaged {
		if mutant.On("B23") { // KAFKA-1758: a damaged recovery point blocks the start
			return fmt.Errorf("%s is damaged", checkpoint.PointFile)
		}
		r.report.Rebuilt = append(r.report.Rebuilt, checkpoint.PointFile)
		r.changed = true
	}
	r.l.points.Saved, r.l.highWatermark, r.hasPoint = p, p.HighWatermark, found
	if first := r.l.segments.First(); found && (first == nil || p.Start > first.Base) {
		return r.rewriteRecoveryPoint(b)
	}
	return nil
}

// rewriteRecoveryPoint writes and syncs the recovery point again if it alone says where the log
// starts. Deleted records whose files are still there must not come back. The file may not be
// durable yet.
func (r *recovery) rewriteRecoveryPoint(b []byte) error {
	id := r.t.Out().NewFile()
	return diskio.RunFileOps(r.t, checkpoint.PointFile, id, []env.Disk{
		{Kind: env.Open, File: id, Path: r.l.segments.Path(checkpoint.PointFile)},
		{Kind: env.Write, File: id, Data: b}, // without a write the sync might do nothing (see readSegment)
		{Kind: env.Sync, File: id},
		{Kind: env.SyncDir, Path: r.l.opts.Dir},
	})
}

// readTopicID sets report.TopicID from partition.metadata, or from Options.PreviousTopic if that has no
// valid id and there are records. It stays zero if neither is known.
func (r *recovery) readTopicID() error {
	if err := r.readMetadataFile(); err != nil {
		return err
	}
	if r.report.TopicID.IsZero() && r.l.segments.Len() > 0 && !mutant.On("B38") { // B38: without a valid id, a new topic adopts the records of an old one
		r.report.TopicID = r.l.opts.PreviousTopic
	}
	return nil
}

// readMetadataFile sets report.TopicID from partition.metadata if that has a valid id.
func (r *recovery) readMetadataFile() error {
	if !r.files[metadataFile] {
		return nil
	}
	b, err := diskio.ReadFile(r.t, r.l.segments.Path(metadataFile))
	if err != nil {
		return err
	}
	for _, line := range strings.Split(string(b), "\n") {
		if text, ok := strings.CutPrefix(line, "topic_id: "); ok {
			r.report.TopicID, _ = env.ParseUUID(strings.TrimSpace(text)) // an incomplete line has no valid id
		}
	}
	if isDamagedID(r.report.TopicID.String(), r.l.opts.TopicID.String()) {
		r.report.TopicID = env.UUID{}
	}
	return nil
}

// writeMissingTopicID writes the topic id if it is missing, as after a crash while the log was
// created. Without a segment it may be only in the page cache, and is written again: it must be durable
// before there are records (see Log.writeMetadata).
func (r *recovery) writeMissingTopicID() error {
	if !r.report.TopicID.IsZero() && r.l.segments.Len() > 0 || r.l.opts.TopicID.IsZero() {
		return nil
	}
	r.changed = true
	err := diskio.ReplaceFile(r.t, r.l.segments.Path(metadataFile), r.l.metadata())
	if errors.Is(err, env.ErrNoSpace) {
		return nil // the next start tries again
	}
	r.report.TopicID = r.l.opts.TopicID
	return err
}

// setSegmentEnds sets the end of each sealed segment to the base of the next one. It also sets the
// start of the log.
func (r *recovery) setSegmentEnds() {
	l := r.l
	l.segments.SetEnds()
	l.segments.Start = l.points.Saved.Start
	if l.segments.Len() > 0 {
		l.segments.Start = max(l.segments.Start, l.segments.First().Base)
	}
}

// readEpochs reads the checkpoint of leader epochs. It reports whether they have to be derived
// from the records instead.
func (r *recovery) readEpochs() (scan bool, err error) {
	if !r.files[epochs.File] {
		return r.l.segments.Len() > 0 && r.hasPoint, nil
	}
	b, err := diskio.ReadFile(r.t, r.l.segments.Path(epochs.File))
	if err != nil {
		return false, err
	}
	e, err := epochs.Parse(b)
	if err != nil || r.l.points.Saved.Contradicts(e) && !mutant.On("H16") { // H16: an older copy of the file is trusted
		r.report.Rebuilt = append(r.report.Rebuilt, epochs.File)
		r.changed = true
		return true, nil
	}
	r.l.epochs, r.savedEpochs = e, *e.CopyBelow(r.l.points.Saved.Offset)
	return false, nil
}
