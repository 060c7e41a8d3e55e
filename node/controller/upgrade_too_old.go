package controller

import (
	"errors"
	"fmt"
	"path"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/storage"
)

// A binary that is too old must not take newer formats for damage, and repair them. It stops before it writes:
//
//	at its start     refuseNewerFormats reads meta.properties, the metadata log and the headers of files
//	while it runs    checkRecord sees each metadata record before it is stored
//	                 stopForLevelOf sees the level that other nodes report

// tooOld returns the error with which this node stops. reason says what is newer.
func tooOld(reason error) error {
	return fmt.Errorf("this version of Odradek is too old, it supports %s up to level %d: %w. "+
		"The files are intact. Start the node with a newer version", meta.LevelFeature, meta.LatestLevel, reason)
}

// checkRecord returns an error if the value of a metadata record needs a newer binary.
func checkRecord(value []byte) error {
	if reason := meta.NeedsNewerBinary(value); reason != "" {
		return fmt.Errorf("%s, %w", reason, storage.ErrNewerFormat)
	}
	return nil
}

// refuseNewerFormats returns an error if a directory has something that only a newer binary can read. It only
// reads, and leaves all other errors to the steps that use the files.
func (c *Controller) refuseNewerFormats(t *env.Task) error {
	// The partitions may be many. They are listed only if another binary has run last; else when they are opened.
	last, _ := c.readLastLevel(t)
	for _, dir := range AllDirs(c.config) {
		if err := storage.FindNewerFormat(t, dir, int16(meta.LatestLevel), last != meta.LatestLevel); err != nil {
			return tooOld(err)
		}
		if err := quorum.FindNewerFormat(t, path.Join(dir, metadataLog), checkRecord); err != nil {
			return tooOld(err)
		}
		if _, err := quorum.ReadHistory(t, dir); errors.Is(err, storage.ErrNewerFormat) {
			return tooOld(err)
		}
	}
	return nil
}
