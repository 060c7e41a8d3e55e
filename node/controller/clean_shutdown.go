package controller

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/storage/diskio"
)

// Kafka's marker file shows that a log directory was closed cleanly. If it is missing, records
// that were acknowledged before they were synced may be lost with the page cache, and nothing else
// would reveal it. Such a directory is reported as untrusted when the broker registers, and its
// replicas of such topics leave ISR and ELR. With the default settings every record is synced before it is
// acknowledged, and the marker does not matter.
const cleanShutdownFile = ".kafka_cleanshutdown"

// removeCleanShutdownFile removes the marker of a directory, and reports whether it was there.
func removeCleanShutdownFile(t *env.Task, dir string) (clean bool, err error) {
	file := path.Join(dir, cleanShutdownFile)
	if _, err := diskio.ReadFile(t, file); err != nil {
		if errors.Is(err, env.ErrNotExist) {
			return false, nil
		}
		return false, err
	}
	for _, d := range []env.Disk{{Kind: env.Remove, Path: file}, {Kind: env.SyncDir, Path: dir}} {
		if done := t.Do(d); done.Err != nil {
			return false, fmt.Errorf("%v %s: %w", d.Kind, d.Path, done.Err)
		}
	}
	return true, nil
}

// writeCleanShutdownFiles writes the marker into all directories that are online.
func (c *Controller) writeCleanShutdownFiles(t *env.Task) error {
	var all error
	for _, d := range c.dirs {
		if c.offlineDirs[d.Path] {
			continue
		}
		text := fmt.Appendf(nil, `{"version":0,"brokerEpoch":%d}`, c.registration.epoch)
		all = errors.Join(all, diskio.ReplaceFile(t, path.Join(d.Path, cleanShutdownFile), text))
	}
	return all
}

// untrustedStorage returns the storage that may lack acknowledged records.
func (c *Controller) untrustedStorage() (u meta.UntrustedStorage) {
	delaysByDefault := c.effectiveConfig().Topic(nil).FlushMessages > 1
	delayed := c.topicsWithDelayedFlush(delaysByDefault)
	for _, d := range c.dirs {
		isUnclean := delayed != nil && !slices.Contains(c.cleanDirs, d.Path) && !d.ID.IsZero()
		if isUnclean || slices.Contains(c.outdatedDirs, d.Path) {
			u.Dirs = append(u.Dirs, d.ID)
		}
	}
	if !delaysByDefault && len(c.outdatedDirs) == 0 {
		u.Topics = delayed
	}
	return u
}

// topicsWithDelayedFlush returns the topics with a replica on this node that acknowledge records before they
// are synced.
func (c *Controller) topicsWithDelayedFlush(byDefault bool) (ids []env.UUID) {
	isHere := func(p meta.Partition) bool { return slices.Contains(p.Replicas, c.config.NodeID) }
	for t := range c.image.Topics() {
		if c.image.DelaysFlush(t.Name, byDefault) && slices.ContainsFunc(t.Partitions, isHere) {
			ids = append(ids, t.ID)
		}
	}
	return ids
}

// effectiveConfig returns the configuration of this node with its dynamic settings.
func (c *Controller) effectiveConfig() *config.Broker {
	own := c.image.Configs(meta.ResourceBroker, strconv.Itoa(int(c.config.NodeID)))
	return c.config.WithDynamic(c.image.Configs(meta.ResourceBroker, "").Map(), own.Map())
}
