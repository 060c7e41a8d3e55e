package quorum

import (
	"errors"
	"fmt"
	"iter"
	"path"
	"slices"
	"strings"

	"odradek/node/env"
	"odradek/node/record"
	logcheckpoint "odradek/node/storage/checkpoint"
	"odradek/node/storage/diskio"
)

// When a majority of the voters is lost, package recovery reads the logs that are left, and writes a new one.

// Copy describes the directory of a stopped voter or observer.
type Copy struct {
	History History // of all records, committed or not
	Epoch   int32   // of the last record
	End     int64
	Term    int32   // the highest that the node has seen
	Voters  []Voter // the latest in the log
	Damage  string  // why records may be missing; "": the files are intact
	CanVote bool    // nothing in the directory keeps a voter from voting
}

// ReadCopy reads a directory without changing it. It passes the records of the latest intact checkpoint to replay,
// and then those of each batch, up to the first damage. first is the offset of the first value. A log that begins at
// offset 0 needs no checkpoint. An error of replay that wraps ErrLost counts as damage.
func ReadCopy(t *env.Task, dir string, replay func(first int64, values [][]byte) error) (Copy, error) {
	r := &copyReader{t: t, dir: dir, replay: replay}
	err := r.readCheckpoint()
	if err == nil {
		err = r.readSegments()
	}
	if errors.Is(err, ErrLost) {
		r.Damage, err = err.Error(), nil
	}
	if err != nil {
		return Copy{}, err
	}
	state, err := readStateFiles(t, dir)
	if err != nil {
		return Copy{}, err
	}
	r.Term = max(r.Epoch, int32(state.saved.term))
	r.CanVote = r.Damage == "" && !state.isOutdated() && !state.demoted
	return r.Copy, nil
}

// copyReader is the state of ReadCopy.
type copyReader struct {
	Copy
	t      *env.Task
	dir    string
	replay func(first int64, values [][]byte) error
	index  uint64 // raft index of the last entry
}

// readCheckpoint reads the latest checkpoint that is intact, if there is one.
func (r *copyReader) readCheckpoint() error {
	names, err := listCheckpoints(r.t, r.dir)
	if err != nil {
		return err
	}
	for _, name := range slices.Backward(names) {
		file, err := diskio.ReadFile(r.t, path.Join(r.dir, name))
		if err != nil {
			return err
		}
		offset, epoch, _ := parseCheckpointName(name)
		c, err := parseCheckpoint(offset, epoch, file)
		if errors.Is(err, diskio.ErrNewerFormat) {
			return err
		}
		if err != nil {
			r.Damage = name + " is damaged"
			continue
		}
		r.History, r.Epoch, r.End, r.Voters, r.index = c.history, c.epoch, c.offset, c.voters, c.index
		values := slices.Collect(c.records())
		return r.replay(c.offset-int64(len(values)), values)
	}
	r.Damage, r.History.Identity, r.index = "it has no intact checkpoint", Unidentified, bootstrapIndex
	return nil
}

// readSegments reads the batches after the checkpoint. It returns ErrLost if synced ones are missing.
func (r *copyReader) readSegments() error {
	list := r.t.Do(env.Disk{Kind: env.List, Path: r.dir})
	if list.Err != nil {
		return list.Err
	}
	slices.SortFunc(list.Entries, func(a, b env.Entry) int { return strings.Compare(a.Name, b.Name) })
	syncedEnd := int64(0)
	for _, e := range list.Entries {
		isSegment := strings.HasSuffix(e.Name, ".log")
		if !isSegment && e.Name != logcheckpoint.PointFile {
			continue
		}
		file, err := diskio.ReadFile(r.t, path.Join(r.dir, e.Name))
		if err == nil && isSegment {
			err = r.addBatches(file)
		} else {
			_, syncedEnd = logcheckpoint.SyncedOffsets(file)
		}
		if err != nil {
			return err
		}
	}
	if r.End < syncedEnd {
		return fmt.Errorf("%w: it had reached offset %d", ErrLost, syncedEnd)
	}
	return nil
}

// addBatches adds the batches of a segment that continue the copy. A write at its end may be torn.
func (r *copyReader) addBatches(segment []byte) error {
	for b, err := range record.Batches(segment) {
		if err != nil || checkBatch(b, uint64(b.PartitionLeaderEpoch())) != nil {
			return nil
		}
		epoch := b.PartitionLeaderEpoch()
		switch {
		case b.NextOffset() < r.End || (b.NextOffset() == r.End && epoch == r.Epoch):
			continue // it is in the checkpoint
		case b.BaseOffset() != r.End || epoch < r.Epoch:
			return fmt.Errorf("%w: offset %d of epoch %d does not continue it", ErrLost, b.BaseOffset(), epoch)
		}
		if err := r.addBatch(b); err != nil {
			return err
		}
	}
	return nil
}

func (r *copyReader) addBatch(b record.Batch) error {
	voters, err := votersIn(b)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrLost, err)
	}
	if voters != nil {
		r.Voters = voters
	}
	if !b.IsControl() {
		values, _ := recordValues(b) // checkBatch has read them
		if err := r.replay(b.BaseOffset(), values); err != nil {
			return err
		}
	}
	r.index++
	if err := r.History.add(b, r.index); err != nil {
		return fmt.Errorf("%w: %w", ErrLost, err)
	}
	r.Epoch, r.End = b.PartitionLeaderEpoch(), b.NextOffset()
	return nil
}

// Recovered is the beginning of a log that replaces that of a lost quorum.
type Recovered struct {
	Identity Identity
	Epoch    int32
	Offset   int64 // of its first record; at least the number of records in its checkpoint
}

// Write creates the directory of the only voter of the log, with a checkpoint of these records.
func (r Recovered) Write(t *env.Task, dir string, self Voter, records iter.Seq[[]byte]) error {
	c := &checkpoint{
		offset: r.Offset, epoch: r.Epoch, index: uint64(r.Offset), voters: []Voter{self},
		history: History{Identity: r.Identity},
	}
	if err := c.build(t.Now().Wall, records); err != nil {
		return err
	}
	if err := makeDir(t, dir); err != nil {
		return err
	}
	if err := c.write(t, dir); err != nil {
		return err
	}
	state := stateFiles{dir: dir, saved: voterState{term: uint64(r.Epoch)}}
	return state.writeSaved(t, false)
}
