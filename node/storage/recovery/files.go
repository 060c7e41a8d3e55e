package recovery

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"odradek/node/env"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/compact"
	"odradek/node/storage/diskio"
	"odradek/node/storage/loss"
	"odradek/node/storage/segment"
)

// MetadataFile is the name of Kafka's file with the id of the topic that a directory was created for.
const MetadataFile = "partition.metadata"

// EncodeMetadata returns the content of the MetadataFile.
func EncodeMetadata(topic env.UUID) []byte {
	return fmt.Appendf(nil, "version: 0\ntopic_id: %s", topic)
}

// ReadTopic returns the id in the MetadataFile of a directory, or zero if it cannot be read.
func ReadTopic(t *env.Task, dir string) (env.UUID, error) {
	content, err := diskio.ReadFile(t, path.Join(dir, MetadataFile))
	if errors.Is(err, env.ErrNotExist) {
		return env.UUID{}, nil
	}
	return parseMetadata(content, env.UUID{}), err
}

// parseMetadata returns the id in a MetadataFile. It returns zero if there is no valid one, or if it is a
// damaged copy of the expected id.
func parseMetadata(content []byte, expected env.UUID) (id env.UUID) {
	for line := range strings.Lines(string(content)) {
		if text, ok := strings.CutPrefix(line, "topic_id: "); ok {
			id, _ = env.ParseUUID(strings.TrimSpace(text)) // an incomplete line has no valid id
		}
	}
	if diskio.IsDamagedID(id.String(), expected.String()) {
		return env.UUID{}
	}
	return id
}

// EnsureDir creates the directory of a log if it is missing, with a MetadataFile unless the topic is zero.
// The name of that file is durable after the next sync of the directory.
func EnsureDir(t *env.Task, dir string, topic env.UUID) error {
	if diskio.ListNames(t, dir).Err == nil {
		return nil
	}
	err := diskio.DoInOrder(t, env.Disk{Kind: env.Mkdir, Path: dir}, env.Disk{Kind: env.SyncDir, Path: path.Dir(dir)})
	if err != nil || topic.IsZero() {
		return err
	}
	return diskio.WriteAndRename(t, path.Join(dir, MetadataFile), EncodeMetadata(topic))
}

// RecreateDir creates the missing directory of a log that had records, with the loss flag.
func RecreateDir(t *env.Task, dir string, topic env.UUID, reason loss.Reason) error {
	if err := EnsureDir(t, dir, topic); err != nil {
		return err
	}
	return loss.WriteFlag(t, dir, reason)
}

// versionedByName are the files of a partition without a field for a version. These names are those of version 1;
// that of version 2 is NAME.v2. So a list of the directory shows the versions.
var versionedByName = []string{
	checkpoint.PointFile, compact.FileName, segment.DamageFile, segment.SummaryFile, loss.FlagFile, segment.AdoptedFile,
	segment.AdoptedCopyFile, segment.AppendTimesFile,
}

// IsOwnFile reports whether a file of a partition is one that Kafka does not have.
func IsOwnFile(name string) bool { return slices.Contains(versionedByName, name) }

// CheckVersions returns an error that wraps diskio.ErrNewerFormat if the listing of a log's directory has a
// file of a newer version.
func CheckVersions(dir string, entries []env.Entry) error {
	for _, e := range entries {
		name, suffix, hasVersion := strings.Cut(e.Name, ".v")
		if !hasVersion {
			continue
		}
		version, _ := strconv.Atoi(suffix)
		if version > 1 && slices.Contains(versionedByName, name) {
			return diskio.NewerVersion(path.Join(dir, e.Name), version)
		}
	}
	return nil
}
