package logdir

import (
	"errors"
	"time"

	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/meta"
)

// FinalizedLevel writes the finalized level of meta.LevelFeature into meta.properties of all directories, so that
// older binaries refuse them. It is the last step of an upgrade (docs/operate/upgrades.md):
//
//	UpdateFeatures -> all nodes support the level -> record -> on each node: Update -> meta.properties
type FinalizedLevel struct {
	node *local.Node
	set  *Set

	level    meta.Level // the highest that the image has had
	isSaving bool
}

// saveLevelRetry is the time between attempts to write the level.
const saveLevelRetry = 10 * time.Second

// Update must be called after the image has changed. The level rises when an upgrade is finalized, when a cluster is
// new, and when a start replays the log.
func (f *FinalizedLevel) Update() {
	level := f.node.Image.Level()
	if level > f.level {
		f.level = level
		f.node.After(0, f.save)
	}
}

// save writes the level into all online directories, and repeats that until it has succeeded.
func (f *FinalizedLevel) save() {
	if f.node.IsEnding() || f.isSaving {
		return
	}
	level := f.level
	f.isSaving = true
	f.node.Start(func(t *env.Task) (all error) {
		for dir := range f.set.OnlinePaths() {
			all = errors.Join(all, raiseLevel(t, dir, f.node.ID(), level))
		}
		return all
	}, func(err error) {
		f.isSaving = false
		if err != nil {
			f.node.Out.Logf(env.Warn, "cannot record %s %d in a log directory; retrying: %v",
				meta.LevelFeature, level, err)
			f.node.After(saveLevelRetry, f.save)
		} else if level < f.level {
			f.save()
		}
	})
}

// raiseLevel writes a level into meta.properties, unless the file has it already or is missing.
func raiseLevel(t *env.Task, dir string, node int32, level meta.Level) error {
	p, err := loadMetaProperties(t, dir, node)
	if errors.Is(err, env.ErrNotExist) {
		return nil
	}
	if err != nil || meta.Level(p.Level) >= level {
		return err
	}
	p.Level = int16(level)
	return WriteMetaProperties(t, dir, p)
}
