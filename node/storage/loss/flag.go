package loss

import (
	"fmt"
	"path"

	"odradek/node/env"
	"odradek/node/storage/diskio"
)

// FlagFile is the loss flag: an empty file in the directory of a log. It says that records that had
// been synced are missing, and that the partition's metadata may still count on them. The log itself
// shows no trace once it has a new recovery point. So the flag is written before that point, and
// every start reports the loss until the flag is removed.
const FlagFile = "storage-lost"

// WriteFlag durably sets the loss flag of the log in a directory.
func WriteFlag(t *env.Task, dir string, reason Reason) error {
	if err := diskio.ReplaceFile(t, path.Join(dir, FlagFile), nil); err != nil {
		return fmt.Errorf("flag the storage loss of %s (%v): %w", dir, reason, err)
	}
	return nil
}
