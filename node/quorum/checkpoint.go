package quorum

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"path"
	"slices"
	"strconv"
	"strings"

	pb "go.etcd.io/raft/v3/raftpb"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/diskio"
)

// checkpoint is a snapshot of the metadata: the state after all records before offset. The file
// has Kafka's format (KIP-630), a sequence of batches with their own offsets:
//
//	control: SnapshotHeader (with the raft index and the History), KRaftVersion, KRaftVoters
//	data:    records, about 64 KiB in each batch
//	control: SnapshotFooter
//
// The first checkpoint of a cluster, 0-0, contains only the voters (KIP-853).
type checkpoint struct {
	batchBytes int // for build; 0: checkpointBatchBytes

	offset int64  // first offset that is not included
	epoch  int32  // of the last record that is included
	index  uint64 // raft index of the last entry that is included
	voters []Voter
	file   []byte // content of the file

	history History // up to offset
}

// bootstrapIndex is the raft index of a cluster's first checkpoint. It is not 0, so that a leader
// sends this checkpoint to an empty voter, which learns from it who the voters are.
const bootstrapIndex = 1

const (
	checkpointSuffix     = ".checkpoint"
	checkpointBatchBytes = 64 << 10 // approximate size of a data batch
)

var errCheckpoint = errors.New("checkpoint is damaged")

// build writes the file into c.file. The offsets of its batches begin at 0.
func (c *checkpoint) build(timestamp int64, records iter.Seq[[]byte]) error {
	c.completeHistory()
	return c.buildWithHeader(encodeSnapshotHeader(timestamp, c.index, &c.history), timestamp, records)
}

// buildWithHeader is build with the value of the SnapshotHeader. Without voters the file is that of a static quorum
// of Kafka.
func (c *checkpoint) buildWithHeader(header []byte, timestamp int64, records iter.Seq[[]byte]) error {
	at := position{0, c.epoch}
	var batches [][]byte // a file that grows would be copied many times
	add := func(control bool, records ...record.Record) error {
		b, err := newBatch(at, control, records)
		batches, at.offset = append(batches, b), at.offset+int64(len(records))
		return err
	}
	first := []record.Record{controlRecord(snapshotHeader, timestamp, header)}
	if c.voters != nil {
		first = append(first, controlRecord(kraftVersion, timestamp, []byte{0, 0, 0, 1, 0}),
			controlRecord(kraftVoters, timestamp, encodeVoters(c.voters)))
	}
	err := add(true, first...)
	var some []record.Record
	size := 0
	for r := range records {
		some = append(some, record.Record{Timestamp: timestamp, Value: r})
		size += len(r)
		if size >= cmp.Or(c.batchBytes, checkpointBatchBytes) {
			err = cmp.Or(err, add(false, some...))
			some, size = nil, 0
		}
	}
	if len(some) > 0 {
		err = errors.Join(err, add(false, some...))
	}
	err = errors.Join(err, add(true, controlRecord(snapshotFooter, timestamp, []byte{0, 0, 0})))
	c.file = slices.Concat(batches...)
	if err == nil && len(c.file) > MaxFrame-maxBatchBytes {
		err = fmt.Errorf("%w: a snapshot of %d bytes", ErrTooLarge, len(c.file))
	}
	return err
}

// parseCheckpoint reads a checkpoint file. A file without a footer was not written completely and
// is an error.
func parseCheckpoint(offset int64, epoch int32, file []byte) (*checkpoint, error) {
	c := &checkpoint{offset: offset, epoch: epoch, file: file}
	ended := false
	for b, err := range record.Batches(file) {
		if err == nil {
			err = checkBatch(b, uint64(epoch))
		}
		if err == nil && b.IsControl() {
			ended, err = c.parseControlBatch(b)
		}
		if err != nil {
			return nil, fmt.Errorf("%w: %w", errCheckpoint, err)
		}
	}
	if !ended || c.index == 0 || c.voters == nil {
		return nil, fmt.Errorf("%w: header, voters or footer are missing", errCheckpoint)
	}
	c.completeHistory()
	return c, nil
}

// completeHistory adds what the name of the checkpoint says to its history. The first one of a log has none.
func (c *checkpoint) completeHistory() {
	if c.history.Generation == 0 {
		c.history.Identity = Unidentified
	}
	c.history.extend(Epoch{Number: c.epoch, Start: c.offset - 1, End: c.offset}, c.index)
}

// parseControlBatch reads the control records of a batch and reports whether the footer was among
// them.
func (c *checkpoint) parseControlBatch(b record.Batch) (ended bool, err error) {
	for r, err := range record.ReadOwn(b, nil) {
		if err != nil {
			return false, err
		}
		kind, err := record.ParseControl(r.Key)
		switch {
		case err != nil:
		case kind == snapshotHeader:
			c.index, c.history, err = decodeSnapshotHeader(r.Value)
		case kind == kraftVoters:
			c.voters, err = decodeVoters(r.Value)
		case kind == snapshotFooter:
			ended = true
		}
		if err != nil {
			return false, err
		}
	}
	return ended, nil
}

// records returns the records of the state. The file was checked by parseCheckpoint.
func (c *checkpoint) records() iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for b := range record.Batches(c.file) {
			if b.IsControl() {
				continue
			}
			for r := range record.ReadOwn(b, nil) {
				if !yield(r.Value) {
					return
				}
			}
		}
	}
}

// snapshotMessage returns the checkpoint as a raft message. Its data are the offset, a newline and
// the file, because the offset is only in the name of the file.
func (c *checkpoint) snapshotMessage() *pb.Snapshot {
	data := strconv.AppendInt(nil, c.offset, 10)
	return &pb.Snapshot{
		Data: append(append(data, '\n'), c.file...),
		Metadata: &pb.SnapshotMetadata{Index: &c.index, Term: new(uint64(c.epoch)),
			ConfState: &pb.ConfState{Voters: raftIDs(c.voters)}},
	}
}

// checkpointOf reads and checks the checkpoint in a raft message.
func checkpointOf(s *pb.Snapshot) (*checkpoint, error) {
	digits, file, _ := strings.Cut(string(s.GetData()), "\n")
	offset, err := strconv.ParseInt(digits, 10, 64)
	if err != nil || offset < 0 {
		return nil, fmt.Errorf("%w: offset %.20q", errCheckpoint, digits)
	}
	c, err := parseCheckpoint(offset, int32(s.GetMetadata().GetTerm()), []byte(file))
	if err != nil {
		return nil, err
	}
	conf := &pb.ConfState{Voters: raftIDs(c.voters)}
	if s.Metadata.ConfState == nil || conf.Equivalent(s.Metadata.ConfState) != nil ||
		c.index != s.GetMetadata().GetIndex() {
		return nil, fmt.Errorf("%w: voters or index differ from those of the message", errCheckpoint)
	}
	return c, nil
}

// name returns the file name: offset and epoch, as in Kafka.
func (c *checkpoint) name() string {
	return fmt.Sprintf("%020d-%010d%s", c.offset, c.epoch, checkpointSuffix)
}

// parseCheckpointName reads the offset and the epoch from a file name. ok is false for other
// files.
func parseCheckpointName(name string) (offset int64, epoch int32, ok bool) {
	id, is := strings.CutSuffix(name, checkpointSuffix)
	if !is || len(id) != 31 || id[20] != '-' {
		return 0, 0, false
	}
	offset, err1 := strconv.ParseInt(id[:20], 10, 64)
	e, err2 := strconv.ParseInt(id[21:], 10, 32)
	return offset, int32(e), err1 == nil && err2 == nil && offset >= 0 && e >= 0
}

// write durably creates the file in a directory.
func (c *checkpoint) write(t *env.Task, dir string) error {
	return diskio.ReplaceFile(t, path.Join(dir, c.name()), c.file)
}

// listCheckpoints returns the names of the checkpoint files, the latest last.
func listCheckpoints(t *env.Task, dir string) (names []string, err error) {
	entries, err := diskio.List(t, dir)
	return checkpointsIn(entries), err
}

// checkpointsIn is listCheckpoints for a listing.
func checkpointsIn(entries []env.Entry) (names []string) {
	for _, e := range entries {
		if _, _, ok := parseCheckpointName(e.Name); ok {
			names = append(names, e.Name)
		}
	}
	slices.Sort(names) // all numbers have the same number of digits
	return names
}
