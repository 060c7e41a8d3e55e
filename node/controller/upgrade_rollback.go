package controller

import (
	"errors"
	"fmt"
	"path"
	"strconv"
	"strings"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/storage/diskio"
)

// Before an upgrade is finalized, a node may write new files that the previous binary ignores. After a rollback that
// binary does not keep them up to date. So every start records the level of its binary in diskio.LastLevelFile,
// and the next start sets aside the files that this level does not know.

// levelFile is a file that is written before its level is finalized.
type levelFile struct {
	level meta.Level // the first that maintains the file
	path  string     // relative to a log directory, or to metadata.log.dir
}

// filesOfLevels are the files that are stale after a binary of a lower level has run.
var filesOfLevels = []levelFile{
	{meta.LevelRecovery, path.Join(metadataLog, quorum.StateCopyFile)},
}

// staleSuffix ends the name of a file that was set aside after a rollback.
const staleSuffix = ".stale"

// lastLevelPath returns the path of diskio.LastLevelFile.
func (c *Controller) lastLevelPath() string {
	return path.Join(c.metadataDir, metadataLog, diskio.LastLevelFile)
}

// readLastLevel returns the level of the binary that has last opened the metadata log. Without a valid file that is
// the first release.
func (c *Controller) readLastLevel(t *env.Task) (meta.Level, error) {
	text, err := diskio.ReadFile(t, c.lastLevelPath())
	if err != nil && !errors.Is(err, env.ErrNotExist) {
		return 0, err
	}
	level, err := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 15)
	if err != nil {
		return meta.LevelFirstRelease, nil
	}
	return meta.Level(level), nil
}

// saveLastLevel records that this binary has opened the metadata log. If that fails, the next start takes intact
// files for stale, which is safe.
func (c *Controller) saveLastLevel(t *env.Task) error {
	last, err := c.readLastLevel(t)
	if err != nil || last == meta.LatestLevel {
		return err
	}
	err = diskio.ReplaceFile(t, c.lastLevelPath(), fmt.Appendf(nil, "%d\n", meta.LatestLevel))
	if errors.Is(err, env.ErrNoSpace) && last < meta.LatestLevel {
		return nil
	}
	return err
}

// setAsideStaleFiles renames the files that the binary of the previous start has ignored. finalized is the level
// in meta.properties: no older binary can have run.
func (c *Controller) setAsideStaleFiles(t *env.Task, files []levelFile, finalized meta.Level) error {
	last, err := c.readLastLevel(t)
	if err != nil {
		return err
	}
	for _, f := range files {
		if f.level <= max(last, finalized) {
			continue
		}
		for _, dir := range AllDirs(c.config) {
			if err := c.useDir(dir, func() error { return setAsideStaleFile(t, path.Join(dir, f.path)) }); err != nil {
				return err
			}
		}
	}
	return nil
}

// setAsideStaleFile durably renames a file, if it exists.
func setAsideStaleFile(t *env.Task, file string) error {
	err := t.Do(env.Disk{Kind: env.Rename, Path: file, To: file + staleSuffix}).Err
	if errors.Is(err, env.ErrNotExist) {
		return nil
	}
	if err == nil {
		err = t.Do(env.Disk{Kind: env.SyncDir, Path: path.Dir(file)}).Err
	}
	if err != nil {
		return fmt.Errorf("set aside the stale file %s: %w", file, err)
	}
	t.Out().Logf(env.Info, "%s is stale, because an older version of Odradek has run since it was written. "+
		"It was renamed to %s and is not used", file, path.Base(file)+staleSuffix)
	return nil
}
