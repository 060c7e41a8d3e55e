package metalog

import (
	"errors"
	"fmt"
	"path"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/storage/diskio"
)

// A binary that is too old must not take newer formats for damage, and repair them. It stops before it writes:
//
//	at its start     RefuseNewerFormats reads meta.properties, the metadata log and the headers of files
//	while it runs    recordCheck sees each metadata record before it is stored
//	                 stopForLevelOf sees the level that other nodes report

// tooOld returns the error with which this node stops. reason says what is newer. Builds before the first
// release have used higher levels for other formats, so their files look newer, too.
func tooOld(b *config.Broker, reason error) error {
	return fmt.Errorf("this version of Odradek is too old, it supports %s up to level %d: %w. "+
		"The files are intact. Use a newer version. If they are from a build before the first release, "+
		"no later version can read them: use that build, or start with empty directories",
		meta.LevelFeature, meta.SupportedLevel(b), reason)
}

// recordCheck returns a function that fails if the value of a metadata record needs a newer binary.
func recordCheck(b *config.Broker) quorum.RecordCheck {
	return func(value []byte) error {
		if reason := meta.NeedsNewerBinary(value, meta.SupportedLevel(b)); reason != "" {
			return fmt.Errorf("%s, %w", reason, diskio.ErrNewerFormat)
		}
		return nil
	}
}

// RefuseNewerFormats returns an error if a directory of a node has something that only a newer binary can read. It
// only reads, and leaves all other errors to the steps that use the files. It looks into the directories of
// partitions only if withPartitions is set. A start does not: they may be many, and each is checked when it is opened.
func RefuseNewerFormats(t *env.Task, b *config.Broker, withPartitions bool) error {
	for _, dir := range logdir.AllDirs(b) {
		if err := logdir.FindNewerFormat(t, dir, int16(meta.SupportedLevel(b)), withPartitions); err != nil {
			return tooOld(b, err)
		}
		if err := quorum.FindNewerFormat(t, path.Join(dir, logdir.MetadataLog), recordCheck(b)); err != nil {
			return tooOld(b, err)
		}
		if _, err := quorum.ReadHistory(t, dir); errors.Is(err, diskio.ErrNewerFormat) {
			return tooOld(b, err)
		}
	}
	return nil
}
