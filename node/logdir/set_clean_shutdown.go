package logdir

import (
	"errors"
	"fmt"
	"path"
	"slices"

	"odradek/node/env"
	"odradek/node/storage/diskio"
)

// cleanShutdownFile is Kafka's sign that a log directory was closed cleanly. If it is missing, records that were
// acknowledged before they were synced may be lost with the page cache, and nothing else would reveal it. Such a
// directory is reported as untrusted when the broker registers, and its replicas of such topics leave ISR and ELR.
// With the default settings every record is synced before it is acknowledged, and the file does not matter.
const cleanShutdownFile = ".kafka_cleanshutdown"

// removeCleanShutdownFile removes the file of a directory, and records whether it was there.
func (s *Set) removeCleanShutdownFile(t *env.Task, dir string) error {
	file := path.Join(dir, cleanShutdownFile)
	_, err := diskio.ReadFile(t, file)
	if errors.Is(err, env.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	err = diskio.DoInOrder(t, env.Disk{Kind: env.Remove, Path: file}, env.Disk{Kind: env.SyncDir, Path: dir})
	if err != nil {
		return err
	}
	s.clean = append(s.clean, dir)
	return nil
}

// wasClosedCleanly reports whether the start has found cleanShutdownFile in a directory.
func (s *Set) wasClosedCleanly(d *Dir) bool { return slices.Contains(s.clean, d.Path) }

// writeCleanShutdownFiles writes the file into all log directories that are online.
func (s *Set) writeCleanShutdownFiles(t *env.Task, brokerEpoch int64) (all error) {
	text := fmt.Appendf(nil, `{"version":0,"brokerEpoch":%d}`, brokerEpoch)
	for d := range s.online() {
		all = errors.Join(all, diskio.ReplaceFile(t, path.Join(d.Path, cleanShutdownFile), text))
	}
	return all
}
