package logdir

import (
	"errors"
	"fmt"
	"path"
	"slices"

	"odradek/node/env"
	"odradek/node/storage/diskio"
)

// CleanShutdownFile is Kafka's sign that a log directory was closed cleanly. If it is missing, records that were
// acknowledged before they were synced may be lost with the page cache, and nothing else would reveal it. Such a
// directory is reported as untrusted when the broker registers, and its replicas of such topics leave ISR and ELR.
// With the default settings every record is synced before it is acknowledged, and the file does not matter.
const CleanShutdownFile = ".kafka_cleanshutdown"

// removeCleanShutdownFile removes the file of a directory, and records whether it was there.
func (s *Set) removeCleanShutdownFile(t *env.Task, dir string) error {
	file := path.Join(dir, CleanShutdownFile)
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

// wasClosedCleanly reports whether the start has found CleanShutdownFile in a directory.
func (s *Set) wasClosedCleanly(d *Dir) bool { return slices.Contains(s.clean, d.Path) }

// EncodeCleanShutdown returns the content of the file.
func EncodeCleanShutdown(brokerEpoch int64) []byte {
	return fmt.Appendf(nil, `{"version":0,"brokerEpoch":%d}`, brokerEpoch)
}

// writeCleanShutdownFiles writes the file into all log directories that are online.
func (s *Set) writeCleanShutdownFiles(t *env.Task, brokerEpoch int64) (all error) {
	text := EncodeCleanShutdown(brokerEpoch)
	for d := range s.online() {
		all = errors.Join(all, diskio.ReplaceFile(t, path.Join(d.Path, CleanShutdownFile), text))
	}
	return all
}

// RestoreCleanShutdownFiles writes the files that the start has removed. No log may have been changed since.
func (s *Set) RestoreCleanShutdownFiles(t *env.Task) (all error) {
	const noEpoch = -1
	for d := range s.online() {
		if s.wasClosedCleanly(d) {
			file := path.Join(d.Path, CleanShutdownFile)
			all = errors.Join(all, diskio.ReplaceFile(t, file, EncodeCleanShutdown(noEpoch)))
		}
	}
	return all
}
