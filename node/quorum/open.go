package quorum

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"path"
	"slices"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/diskio"
)

// readChunkBytes is the size of one read of the log.
const readChunkBytes = 1 << 20

// logConfig returns the configuration of the log: retention never deletes a segment.
func logConfig() storage.Config {
	c := storage.DefaultConfig()
	c.RetentionMs, c.RetentionBytes, c.SegmentMs = -1, -1, math.MaxInt64
	return c
}

// Open reads the directory of a voter and passes the latest snapshot to the owner, if there is
// one. Call Start next. ErrLost means that the voter must not vote under its current identity.
//
// A log of one node from before there was a quorum (without checkpoint and quorum-state) becomes
// that of a quorum with this voter only.
func Open(t *env.Task, o Options) (*Quorum, error) {
	q := newQuorum(o)
	if err := makeDir(t, o.Dir); err != nil {
		return nil, err
	}
	found, err := q.readStateAndCheckpoint(t)
	if err != nil {
		return nil, err
	}
	if err := q.openLog(t); err != nil {
		return nil, err
	}
	if q.entries.snapshot == nil && q.log.End() > 0 {
		if found || len(o.Voters) > 1 {
			return nil, fmt.Errorf("%w: no checkpoint for a log of %d records", ErrLost, q.log.End())
		}
		if err := q.convertOldLog(t); err != nil {
			return nil, err
		}
	}
	savedTerm := q.entries.saved.term
	if err := q.readLog(t); err != nil {
		return nil, err
	}
	if err := q.checkVoteKnown(t, savedTerm); err != nil {
		return nil, err
	}
	if err := q.checkOpened(); err != nil {
		return nil, err
	}
	q.endAtOpen = q.log.End()
	q.loadSnapshot(t.Now(), t.Out())
	return q, nil
}

func newQuorum(o Options) *Quorum {
	q := &Quorum{options: o, config: logConfig(), senders: map[uint64]Voter{}, hellos: map[int32]receivedHello{}, reported: leadership{-1, -1}}
	q.otherClusters = map[int32]string{}
	q.entries.coversVoters = q.coversVoters
	q.history = cmp.Or(o.History, &History{})
	return q
}

// loadSnapshot passes the checkpoint to the owner. The first one (0-0) has no state.
func (q *Quorum) loadSnapshot(now env.Time, out *env.Outbox) {
	if c := q.entries.snapshot; c != nil && c.offset > 0 {
		q.options.Owner.LoadSnapshot(now, c.offset, c.epoch, c.records(), out)
	}
}

// convertOldLog writes the first checkpoint for the log of a version of Odradek that had no
// quorums, and therefore no checkpoint. This node is the only voter in it.
func (q *Quorum) convertOldLog(t *env.Task) error {
	c, err := newBootstrapCheckpoint(t.Now().Wall, []Voter{q.options.Self})
	if err != nil {
		return err
	}
	q.entries.snapshot = c
	return diskio.ReplaceFile(t, path.Join(q.options.Dir, c.name()), c.file)
}

// makeDir creates a directory if it is missing, and makes its entry durable.
func makeDir(t *env.Task, dir string) error {
	for _, d := range []env.Disk{{Kind: env.Mkdir, Path: dir}, {Kind: env.SyncDir, Path: path.Dir(dir)}} {
		if done := t.Do(d); done.Err != nil {
			return fmt.Errorf("%v %s: %w", d.Kind, d.Path, done.Err)
		}
	}
	return nil
}

// readStateAndCheckpoint reads quorum-state and the latest checkpoint. found reports whether this
// is the quorum-state of a voter.
func (q *Quorum) readStateAndCheckpoint(t *env.Task) (found bool, err error) {
	e := &q.entries
	if found, err = q.readState(t); err != nil {
		return found, err
	}
	names, err := listCheckpoints(t, q.options.Dir)
	if err != nil || len(names) == 0 {
		return found, err
	}
	last := names[len(names)-1]
	file, err := diskio.ReadFile(t, path.Join(q.options.Dir, last))
	if err != nil {
		return found, err
	}
	offset, epoch, _ := parseCheckpointName(last)
	if mutant.On("G2") && offset > 0 { // KAFKA-14618: the offset in the name is assumed to be included in the snapshot
		offset++
	}
	if e.snapshot, err = parseCheckpoint(offset, epoch, file); err != nil {
		return found, fmt.Errorf("%w: %s: %w", ErrLost, last, err)
	}
	return found, nil
}

// listCheckpoints returns the names of the checkpoint files, the latest last.
func listCheckpoints(t *env.Task, dir string) (names []string, err error) {
	list := t.Do(env.Disk{Kind: env.List, Path: dir})
	if list.Err != nil {
		return nil, fmt.Errorf("list %s: %w", dir, list.Err)
	}
	for _, e := range list.Entries {
		if _, _, ok := parseCheckpointName(e.Name); ok {
			names = append(names, e.Name)
		}
	}
	slices.Sort(names) // all numbers have the same number of digits
	return names, nil
}

// openLog opens the storage.Log.
func (q *Quorum) openLog(t *env.Task) error {
	l, report, err := storage.Open(t, storage.Options{
		Dir: q.options.Dir, Config: &q.config, Owner: q, Tasks: q.options.Tasks, Rand: q.options.Rand,
		Repairable: true, // keeps the records after a damaged one: they may be the last copy
	})
	if err != nil {
		return fmt.Errorf("metadata log: %w", err)
	}
	if report.HasLoss() {
		return fmt.Errorf("%w: records that had been synced are missing", ErrLost)
	}
	if damaged := l.DamagedRanges(); len(damaged) > 0 {
		return fmt.Errorf("%w: offsets %d to %d cannot be read", ErrLost, damaged[0].From, damaged[0].To-1)
	}
	report.Log(t.Out(), q.options.Dir)
	q.log = l
	return nil
}

// readLog reads the log after the checkpoint into memory. If the process ended while a leader's
// snapshot was being installed, the log does not continue the checkpoint; it is then reset to the
// checkpoint's end.
func (q *Quorum) readLog(t *env.Task) error {
	head := q.entries.startOffset()
	if c := q.entries.snapshot; c != nil && q.log.Start() <= head && !q.logContinues(c) {
		if err := q.resetLog(t, head); err != nil {
			return err
		}
	}
	if q.log.Start() > head {
		return fmt.Errorf("%w: the log starts at offset %d, after the end of the checkpoint at %d", ErrLost, q.log.Start(), head)
	}
	for at := head; at < q.log.End(); at = q.entries.endOffset() {
		b, err := q.readBatches(t, at)
		switch {
		case err == nil:
			err = q.addBatches(b)
		case storage.IsDamage(err): // recovery reads only the last segment
			err = fmt.Errorf("%w: %w", ErrLost, err)
		}
		if err != nil {
			return fmt.Errorf("metadata log at offset %d: %w", at, err)
		}
		if q.entries.endOffset() <= at {
			return fmt.Errorf("%w: no batch at offset %d in %d bytes", ErrLost, at, len(b))
		}
	}
	if e := q.entries.at(q.entries.last()); e != nil { // an entry proves that this voter accepted its term
		q.raiseTerm(e.raft.GetTerm())
	} else if _, term := q.entries.base(); term > 0 {
		q.raiseTerm(term)
	}
	return nil
}

// raiseTerm adopts a term of the log that is later than the saved one. This voter has not voted in
// it.
func (q *Quorum) raiseTerm(term uint64) {
	if p := &q.entries.saved; term > p.term {
		p.term, p.vote = term, 0
	}
}

// logContinues reports whether the log starts at the end of a checkpoint, or contains the
// checkpoint's last record with the same epoch.
func (q *Quorum) logContinues(c *checkpoint) bool {
	switch {
	case c.offset == q.log.Start():
		return true
	case c.offset > q.log.End() || c.offset < q.log.Start():
		return false
	}
	return q.log.Epochs().EpochAt(c.offset-1) == c.epoch
}

// readBatches reads batches from an offset on. The last one may be incomplete.
func (q *Quorum) readBatches(t *env.Task, at int64) ([]byte, error) {
	slice, err := q.log.ReadSlow(t, at, cmp.Or(t.Out().Knobs.QuorumReadBytes, readChunkBytes), q.log.End(), true)
	if err != nil {
		return nil, err
	}
	var b []byte
	for _, p := range slice.Parts {
		done := t.Do(env.Disk{Kind: env.Read, File: p.File, Off: p.Off, Len: p.Len})
		if done.Err != nil {
			return nil, done.Err
		}
		b = append(b, done.Data...)
	}
	return b, nil
}

// addBatches adds complete batches of the log to the entries in memory.
func (q *Quorum) addBatches(b []byte) error {
	for batch, err := range record.Batches(b) {
		if errors.Is(err, record.ErrTruncated) {
			return nil
		}
		if err = cmp.Or(err, checkBatch(batch, uint64(batch.PartitionLeaderEpoch()))); err != nil {
			return fmt.Errorf("%w: %w", ErrLost, err)
		}
		if batch.BaseOffset() != q.entries.endOffset() {
			return fmt.Errorf("%w: batch at offset %d, expected %d", ErrLost, batch.BaseOffset(), q.entries.endOffset())
		}
		e, err := newEntry(q.entries.last()+1, batch)
		if err != nil {
			return fmt.Errorf("%w: %w", ErrLost, err)
		}
		q.entries.list = append(q.entries.list, e)
	}
	return nil
}
