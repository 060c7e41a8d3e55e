package controller

import (
	"errors"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/mutant"
	"odradek/node/storage"
	"odradek/node/wire"
)

// An upgrade has two steps, see docs/upgrades.md. First the binaries are replaced, which can be undone. Then the
// operator finalizes their level of meta.LevelFeature:
//
//	UpdateFeatures -> all nodes support the level -> record -> on each node: levelFinalized -> meta.properties

// saveLevelRetry is the time between attempts to write the level into meta.properties.
const saveLevelRetry = 10 * time.Second

// firstRecords returns the records with which a new cluster begins.
func (c *Controller) firstRecords() []meta.Record {
	minISR := c.config.Int(config.MinInsyncReplicas)
	records := meta.BootstrapRecords(minISR)
	if level := c.firstLevel(); level > meta.LevelFirstRelease {
		records = append(records, meta.LevelRecord(level))
	}
	return append(records, c.initialUsers()...)
}

// firstLevel returns the level of a new cluster: the highest that all known nodes support, unless the operator has
// chosen a lower one.
func (c *Controller) firstLevel() meta.Level {
	level := meta.LatestLevel
	for _, v := range c.nodeVersions() {
		if v.Supported != wire.UnknownLevel {
			level = min(level, meta.Level(v.Supported))
		}
	}
	if configured := c.config.Int(config.OdradekInitialVersion); configured >= 0 {
		level = min(level, meta.Level(configured))
	}
	if c.config.FormatLevel != nil {
		level = min(level, meta.Level(*c.config.FormatLevel))
	}
	return level
}

// noteLevel is called after the image has changed.
func (c *Controller) noteLevel() {
	level := c.image.Level()
	if mutant.On("U1") { // U1: a new binary acts as if its level were finalized
		level = meta.LatestLevel
	}
	if level > c.level {
		c.level = level
		c.After(0, c.levelFinalized)
	}
}

// levelFinalized is called on every node when its image has reached a higher level: when an upgrade is finalized,
// when a cluster is new, and when a start replays the log.
func (c *Controller) levelFinalized() {
	c.saveLevel()
}

// saveLevel writes the finalized level into meta.properties of all directories, so that older binaries refuse
// them.
func (c *Controller) saveLevel() {
	if c.stopping || c.hasStopped || c.isSavingLevel {
		return
	}
	level := c.level
	c.isSavingLevel = true
	c.Start(func(t *env.Task) (all error) {
		for _, dir := range AllDirs(c.config) {
			if !c.offlineDirs[dir] {
				all = errors.Join(all, c.raiseLevelOfDir(t, dir, level))
			}
		}
		return all
	}, func(err error) {
		c.isSavingLevel = false
		if err != nil {
			c.Out.Logf(env.Warn, "cannot record %s %d in a log directory; retrying: %v", meta.LevelFeature, level, err)
			c.After(saveLevelRetry, c.saveLevel)
		} else if level < c.level {
			c.saveLevel()
		}
	})
}

// raiseLevelOfDir writes a level into meta.properties, unless the file has it already or is missing.
func (c *Controller) raiseLevelOfDir(t *env.Task, dir string, level meta.Level) error {
	p, err := storage.LoadMetaProperties(t, dir, c.config.NodeID)
	if errors.Is(err, env.ErrNotExist) {
		return nil
	}
	if err != nil || meta.Level(p.Level) >= level {
		return err
	}
	p.Level = int16(level)
	return storage.WriteMetaProperties(t, dir, p)
}
