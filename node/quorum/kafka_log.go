package quorum

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"path"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/diskio"
	"odradek/node/storage/segment"
)

// LogEnd is the end of a metadata log, committed or not. The zero value is that of an empty one.
type LogEnd struct {
	Epoch  int32 // of the last record
	Offset int64
}

// compare orders logs as an election does: the greatest one of a majority has all committed records.
func (e LogEnd) compare(o LogEnd) int {
	return cmp.Or(cmp.Compare(e.Epoch, o.Epoch), cmp.Compare(e.Offset, o.Offset))
}

// KafkaLog describes a metadata log that Apache Kafka has written.
type KafkaLog struct {
	End    LogEnd
	Voters []Voter // the latest; nil in a static quorum
}

// ReadKafkaLog passes the records of the latest checkpoint to replay, and then those of the log. It ends without an
// error at the first batch that is damaged or does not continue the log. It changes no file.
func ReadKafkaLog(t *env.Task, dir string, replay func(value []byte) error) (KafkaLog, error) {
	var l KafkaLog
	start, batches, err := readLatestCheckpoint(t, dir)
	if err != nil {
		return l, err
	}
	for _, b := range batches {
		if start.Offset == 0 && !b.IsControl() {
			continue // the first leader has copied these records into the log
		}
		if err := l.add(b, replay); err != nil {
			return l, err
		}
	}
	l.End = start
	for b := range batchesFrom(t, dir, start) {
		if err := l.add(b, replay); err != nil {
			return l, fmt.Errorf("offset %d: %w", b.BaseOffset(), err)
		}
		l.End = LogEnd{b.PartitionLeaderEpoch(), b.NextOffset()}
	}
	return l, nil
}

func (l *KafkaLog) add(b record.Batch, replay func(value []byte) error) error {
	if b.IsControl() {
		voters, err := votersIn(b)
		if voters != nil {
			l.Voters = voters
		}
		return err
	}
	values, err := recordValues(b)
	for _, value := range values {
		if err := replay(value); err != nil {
			return err
		}
	}
	return err
}

// readLatestCheckpoint returns the end and the batches of a checkpoint of Kafka or Odradek; none if there is none.
func readLatestCheckpoint(t *env.Task, dir string) (end LogEnd, batches []record.Batch, err error) {
	names, err := listCheckpoints(t, dir)
	if err != nil || len(names) == 0 {
		return end, nil, err
	}
	name := names[len(names)-1]
	end.Offset, end.Epoch, _ = parseCheckpointName(name)
	file, err := diskio.ReadFile(t, path.Join(dir, name))
	if err != nil {
		return end, nil, err
	}
	hasFooter := false
	for b, err := range record.Batches(file) {
		if err != nil || record.Check(b) != nil {
			break
		}
		batches, hasFooter = append(batches, b), beginsWithControl(b, snapshotFooter)
	}
	if !hasFooter {
		return end, nil, fmt.Errorf("%s: %w", name, errCheckpoint)
	}
	return end, batches, nil
}

// batchesFrom iterates over the intact batches that continue a checkpoint.
func batchesFrom(t *env.Task, dir string, end LogEnd) iter.Seq[record.Batch] {
	return func(yield func(record.Batch) bool) {
		for b := range segment.Peek(t, dir, end.Offset) {
			if b.NextOffset() <= end.Offset {
				continue
			}
			continues := b.BaseOffset() == end.Offset && b.PartitionLeaderEpoch() >= end.Epoch
			if !continues || record.Check(b) != nil || !yield(b) {
				return
			}
			end = LogEnd{b.PartitionLeaderEpoch(), b.NextOffset()}
		}
	}
}

// KafkaExport copies a metadata log into the form that Apache Kafka reads. Every record keeps its offset and epoch.
// So Kafka's election finds the committed ones, although each voter is exported by itself.
type KafkaExport struct {
	Copy     Copy                      // the result of ReadCopy
	IsStatic bool                      // Kafka takes the voters from its configuration
	Convert  func(value []byte) []byte // returns the record for Kafka, or nil if it has no such record
	NoOp     []byte                    // takes the place of such a record
}

// Write writes the files for the log in one directory into another, empty one.
func (x KafkaExport) Write(t *env.Task, from, to string) error {
	source := &metadataLog{dir: from}
	if err := source.readCheckpoint(t); err != nil {
		return err
	}
	c := source.entries.snapshot
	if c == nil {
		return fmt.Errorf("%s: %w", from, ErrLost)
	}
	var log []byte
	end := c.offset
	for b := range batchesFrom(t, from, LogEnd{c.epoch, c.offset}) {
		converted, err := x.convertBatch(b)
		if err != nil {
			return err
		}
		log, end = append(log, converted...), b.NextOffset()
	}
	if end != x.Copy.End {
		return fmt.Errorf("%s cannot be read at offset %d", from, end)
	}
	state, err := json.Marshal(quorumState{
		LeaderID: -1, LeaderEpoch: x.Copy.Term, VotedID: -1, VotedDir: env.UUID{}.String(), Version: stateVersion,
	})
	return errors.Join(err, x.writeCheckpoint(t, c, to),
		diskio.ReplaceFile(t, path.Join(to, segment.FileName(c.offset, segment.LogSuffix)), log),
		diskio.ReplaceFile(t, path.Join(to, stateFile), state))
}

func (x KafkaExport) writeCheckpoint(t *env.Task, c *checkpoint, dir string) error {
	if x.IsStatic && c.offset == 0 {
		return nil
	}
	var values [][]byte
	for value := range c.records() {
		if converted := x.Convert(value); converted != nil {
			values = append(values, converted)
		}
	}
	exported := &checkpoint{offset: c.offset, epoch: c.epoch}
	if !x.IsStatic {
		exported.voters = c.voters
	}
	now := t.Now().Wall
	headerWithoutTags := append(kbin.AppendInt64([]byte{0, 0}, now), 0)
	if err := exported.buildWithHeader(headerWithoutTags, now, slices.Values(values)); err != nil {
		return err
	}
	return exported.write(t, dir)
}

func (x KafkaExport) convertBatch(b record.Batch) (record.Batch, error) {
	if b.IsControl() && (!x.IsStatic || beginsWithControl(b, leaderChange)) {
		return b, nil
	}
	values, err := recordValues(b)
	if err != nil {
		return nil, err
	}
	for i, value := range values {
		values[i] = x.NoOp
		if b.IsControl() {
			continue
		}
		if converted := x.Convert(value); converted != nil {
			values[i] = converted
		}
	}
	return dataBatch(position{b.BaseOffset(), b.PartitionLeaderEpoch()}, b.MaxTimestamp(), values)
}
