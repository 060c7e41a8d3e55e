package quorum

import (
	"encoding/json"
	"fmt"
	"path"

	pb "go.etcd.io/raft/v3/raftpb"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/diskio"
	"odradek/node/storage/segment"
)

// RecordCheck returns an error that wraps diskio.ErrNewerFormat if the owner cannot read the value of a record.
type RecordCheck func(value []byte) error

// FindNewerFormat returns an error that wraps diskio.ErrNewerFormat if the directory of a metadata log has a file
// or a record that needs a newer binary. It only reads, and ignores what is missing or damaged.
func FindNewerFormat(t *env.Task, dir string, check RecordCheck) error {
	names, err := listCheckpoints(t, dir)
	if err != nil {
		return nil
	}
	for _, name := range []string{stateFile, StateCopyFile} {
		if err := findNewerState(t, path.Join(dir, name)); err != nil {
			return err
		}
	}
	var start int64
	if len(names) > 0 {
		last := names[len(names)-1]
		start, _, _ = parseCheckpointName(last)
		file, _ := diskio.ReadFile(t, path.Join(dir, last))
		if err := check.batches(file); err != nil {
			return fmt.Errorf("%s has %w", path.Join(dir, last), err)
		}
	}
	for b := range segment.Peek(t, dir, start) {
		if err := check.batches(b); err != nil {
			return fmt.Errorf("offset %d of %s has %w", b.BaseOffset(), dir, err)
		}
	}
	return nil
}

// findNewerState returns an error if a file in the format of quorum-state has a newer version.
func findNewerState(t *env.Task, file string) error {
	var s struct {
		Version int `json:"data_version"`
	}
	text, _ := diskio.ReadFile(t, file)
	if json.Unmarshal(text, &s) == nil && s.Version > stateVersion {
		return diskio.NewerVersion(file, s.Version)
	}
	return nil
}

// batches returns the error for the first record in intact batches that needs a newer binary. A nil check accepts
// all.
func (check RecordCheck) batches(all []byte) error {
	if check == nil {
		return nil
	}
	for b, err := range record.Batches(all) {
		if err != nil || record.Check(b) != nil {
			return nil
		}
		for r, err := range record.ReadOwn(b, nil) {
			if err == nil && !b.IsControl() {
				if err := check(r.Value); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// message is batches for a message that decodeMessage has checked.
func (check RecordCheck) message(m *pb.Message) error {
	if m.GetType() == pb.MsgSnap {
		c, err := checkpointOf(m.Snapshot)
		if err != nil {
			return err
		}
		return check.batches(c.file)
	}
	for _, e := range m.Entries {
		b, err := batchIn(e)
		if err == nil {
			err = check.batches(b)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// SenderOf returns the cluster id and the node id of the voter that has sent a frame. ok is false if the frame is
// invalid.
func SenderOf(frame []byte) (cluster string, id int32, ok bool) {
	e, err := decodeEnvelope(frame)
	return e.cluster, e.from.ID, err == nil
}
