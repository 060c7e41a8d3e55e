package metalog

import (
	"errors"
	"fmt"
	"path"
	"strconv"
	"strings"

	"odradek/node/env"
	"odradek/node/logdir"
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
	{meta.LevelRecovery, path.Join(logdir.MetadataLog, quorum.StateCopyFile)},
}

// staleSuffix ends the name of a file that was set aside after a rollback.
const staleSuffix = ".stale"

// readLastLevel returns the level of the binary that has last opened the metadata log in dir. Without a valid file
// that is the first release.
func readLastLevel(t *env.Task, dir string) (meta.Level, error) {
	text, err := diskio.ReadFile(t, path.Join(dir, diskio.LastLevelFile))
	if err != nil && !errors.Is(err, env.ErrNotExist) {
		return 0, err
	}
	level, err := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 15)
	if err != nil {
		return meta.LevelFirstRelease, nil
	}
	return meta.Level(level), nil
}

// saveLastLevel records that this binary has opened the metadata log in dir. If that fails, the next start takes
// intact files for stale, which is safe.
func saveLastLevel(t *env.Task, dir string) error {
	last, err := readLastLevel(t, dir)
	if err != nil || last == meta.LatestLevel {
		return err
	}
	err = diskio.ReplaceFile(t, path.Join(dir, diskio.LastLevelFile), fmt.Appendf(nil, "%d\n", meta.LatestLevel))
	if errors.Is(err, env.ErrNoSpace) && last < meta.LatestLevel {
		return nil
	}
	return err
}

// setAsideStaleFiles renames the files that the binary of the previous start has ignored. logPath is the directory of
// the metadata log. finalized is the level in meta.properties: no older binary can have run.
func setAsideStaleFiles(t *env.Task, dirs *logdir.Set, logPath string, finalized meta.Level) error {
	last, err := readLastLevel(t, logPath)
	if err != nil {
		return err
	}
	for _, f := range filesOfLevels {
		if f.level <= max(last, finalized) {
			continue
		}
		for dir := range dirs.OnlinePaths() {
			if err := dirs.Use(dir, func() error { return setAsideStaleFile(t, path.Join(dir, f.path)) }); err != nil {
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
