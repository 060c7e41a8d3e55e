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
//	while it runs    checkRecord sees each metadata record before it is stored
//	                 stopForLevelOf sees the level that other nodes report

// tooOld returns the error with which this node stops. reason says what is newer.
func tooOld(reason error) error {
	return fmt.Errorf("this version of Odradek is too old, it supports %s up to level %d: %w. "+
		"The files are intact. Use a newer version", meta.LevelFeature, meta.LatestLevel, reason)
}

// checkRecord returns an error if the value of a metadata record needs a newer binary.
func checkRecord(value []byte) error {
	if reason := meta.NeedsNewerBinary(value); reason != "" {
		return fmt.Errorf("%s, %w", reason, diskio.ErrNewerFormat)
	}
	return nil
}

// RefuseNewerFormats calls the function of this name at a start. The partitions may be many, so they are listed only
// if another binary has run last. Otherwise each is checked when it is opened.
func (l *Log) RefuseNewerFormats(t *env.Task) error {
	last, _ := readLastLevel(t, l.Replica.path())
	return RefuseNewerFormats(t, l.node.Config, last != meta.LatestLevel)
}

// RefuseNewerFormats returns an error if a directory of a node has something that only a newer binary can read. It
// only reads, and leaves all other errors to the steps that use the files. It looks into the directories of
// partitions only if withPartitions is set.
func RefuseNewerFormats(t *env.Task, b *config.Broker, withPartitions bool) error {
	for _, dir := range logdir.AllDirs(b) {
		if err := logdir.FindNewerFormat(t, dir, int16(meta.LatestLevel), withPartitions); err != nil {
			return tooOld(err)
		}
		if err := quorum.FindNewerFormat(t, path.Join(dir, logdir.MetadataLog), checkRecord); err != nil {
			return tooOld(err)
		}
		if _, err := quorum.ReadHistory(t, dir); errors.Is(err, diskio.ErrNewerFormat) {
			return tooOld(err)
		}
	}
	return nil
}
