package adopt

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/storage/diskio"
)

// Kafka has four files in a log directory with one offset for each partition. Their lines are the version 0, the
// number of partitions, and for each "topic index offset".

const syncedFile = "recovery-point-offset-checkpoint"

// offsetFiles are these files, with the field of a log that each has. A partition without a line has 0.
var offsetFiles = []struct {
	name  string
	field func(*partitionLog) *int64
}{
	{"log-start-offset-checkpoint", func(l *partitionLog) *int64 { return &l.point.Start }},
	{"replication-offset-checkpoint", func(l *partitionLog) *int64 { return &l.point.HighWatermark }},
	{"cleaner-offset-checkpoint", func(l *partitionLog) *int64 { return &l.firstDirty }},
	{syncedFile, func(l *partitionLog) *int64 { return &l.point.Offset }},
}

// readOffsets sets the offsets of the logs from Kafka's files. It returns the names of the logs that had records.
func (d *directory) readOffsets(t *env.Task) (withRecords []string, _ error) {
	for _, f := range offsetFiles {
		file := path.Join(d.path, f.name)
		text, err := diskio.ReadFile(t, file)
		if err != nil && !errors.Is(err, env.ErrNotExist) {
			return nil, err
		}
		offsets, err := parseOffsets(string(text))
		if err != nil {
			return nil, fmt.Errorf("%s is damaged: %w. Delete it. %s", file, err, restartKafka)
		}
		for _, l := range d.logs {
			*f.field(l) = offsets[path.Base(l.dir)]
		}
		if f.name == syncedFile {
			maps.DeleteFunc(offsets, func(_ string, end int64) bool { return end == 0 })
			withRecords = slices.Sorted(maps.Keys(offsets))
		}
	}
	return withRecords, nil
}

// parseOffsets returns the offsets of a file by the name of the log's directory.
func parseOffsets(text string) (map[string]int64, error) {
	offsets, words := map[string]int64{}, strings.Fields(text)
	if len(words) == 0 {
		return offsets, nil
	}
	if len(words)%3 != 2 || words[0] != "0" || words[1] != strconv.Itoa(len(words)/3) {
		return nil, errors.New("wrong version or number of lines")
	}
	for words = words[2:]; len(words) > 0; words = words[3:] {
		index, indexErr := strconv.ParseInt(words[1], 10, 32)
		offset, err := strconv.ParseInt(words[2], 10, 64)
		if indexErr != nil || err != nil {
			return nil, fmt.Errorf("line %q", words[:3])
		}
		offsets[logdir.DirName(words[0], int32(index))] = max(offset, 0)
	}
	return offsets, nil
}

// writeOffsets writes the offsets of the logs into the kept files.
func (d *directory) writeOffsets(t *env.Task) error {
	for _, f := range offsetFiles {
		text := fmt.Appendf(nil, "0\n%d\n", len(d.logs))
		for _, l := range d.logs {
			text = fmt.Appendln(text, l.name.topic, l.name.index, *f.field(l))
		}
		if err := diskio.ReplaceFile(t, path.Join(d.kept(), f.name), text); err != nil {
			return err
		}
	}
	return nil
}
