package controller

import (
	"cmp"
	"errors"
	"math/rand/v2"
	"path"
	"slices"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/mutant"
	"odradek/node/storage"
)

// reserveFile is a file in each log directory that only occupies space. It is deleted when the
// disk is full, so that the node has room for the metadata log, its own restart and the deletion
// of records.
const reserveFile = "odradek-reserve"

// diskSpace watches the free space of a log directory:
//
//	         less than a quarter of the reserve is free: the reserve file is deleted
//	Ample ---------------------------------------------------------------------------> Scarce
//	  ^                                                                                 |  ^
//	  |  there is room for the reserve file and a quarter more: it is written           v  |
//	  '------------------------------------------------------------------------------ Exhausted
//
// Invariant: the level is Ample if and only if the reserve file exists.
type diskSpace struct {
	c           *Controller
	dir         string
	reserveSize int64 // size of the reserve file, in bytes
	reserved    bool  // the reserve file exists
	level       logdir.Space
	checking    bool  // a check is in progress
	measured    bool  // the free space was measured since the start
	free        int64 // bytes, as last measured
}

// diskSpaceInterval is how often the free space is checked.
const diskSpaceInterval = time.Second

// openDiskSpaces deletes the reserve file on a full disk, before the node writes anything.
func (c *Controller) openDiskSpaces(t *env.Task) error {
	size := c.config.Int(config.OdradekReserveBytes)
	if size == 0 {
		return nil
	}
	c.diskSpaces = nil
	for _, dir := range AllDirs(c.config) {
		x := &diskSpace{c: c, dir: dir, reserveSize: size}
		if err := c.useDir(dir, func() error { return x.open(t) }); err != nil {
			return err
		}
		c.diskSpaces = append(c.diskSpaces, x)
	}
	return nil
}

// open looks for the reserve file, and deletes it if the disk is nearly full.
func (d *diskSpace) open(t *env.Task) error {
	d.findReserve(t)
	if !d.reserved {
		return nil
	}
	_, err := d.releaseReserve(t)
	return err
}

// fullDirs returns the ids of the log directories on full disks.
func (c *Controller) fullDirs() (full meta.FullDirs) {
	for _, x := range c.diskSpaces {
		at := slices.IndexFunc(c.dirs, func(d *logdir.Dir) bool { return d.Path == x.dir })
		if at >= 0 && x.level >= logdir.SpaceScarce {
			full.Scarce = append(full.Scarce, c.dirs[at].ID)
		}
		if at >= 0 && x.level >= logdir.SpaceExhausted {
			full.Exhausted = append(full.Exhausted, c.dirs[at].ID)
		}
	}
	return full
}

// checkDiskSpaces checks the free space of all log directories. The first check is made when the shards start:
// records must not use up the space for a missing reserve file.
func (c *Controller) checkDiskSpaces() {
	for _, x := range c.diskSpaces {
		x.check()
	}
}

// file returns the path of the reserve file.
func (d *diskSpace) file() string { return path.Join(d.dir, reserveFile) }

// findReserve checks whether the reserve file exists. An earlier process may have written it, and
// it may have been deleted since.
func (d *diskSpace) findReserve(t *env.Task) {
	id := t.Out().NewFile()
	open := t.Do(env.Disk{Kind: env.Open, File: id, Path: d.file(), Flags: env.ReadOnly})
	d.reserved = open.Err == nil && open.Size == d.reserveSize // another error is reported when the directory is used
	if open.Err == nil {
		t.Do(env.Disk{Kind: env.Close, File: id})
	}
}

// check measures the free space. It informs the shards and the operator if the level has changed.
// A log directory that has disappeared goes offline: writes to its open files would still succeed.
func (d *diskSpace) check() {
	if d.checking || d.c.offlineDirs[d.dir] || d.c.stopping {
		return
	}
	d.checking = true
	level := d.level
	d.c.Start(func(t *env.Task) (err error) {
		level, err = d.measure(t)
		return err
	}, func(err error) {
		switch d.checking = false; {
		case errors.Is(err, env.ErrNotExist) && slices.Contains(d.c.config.LogDirs, d.dir) && !mutant.On("H24"): // H24: records go to deleted files
			d.c.FailDir(message.DirFailed{Path: d.dir, Reason: "it was deleted, renamed or unmounted while the node was running. " +
				"Restore its name, or restart the node to copy its partitions from other replicas"})
		case err == nil && level != d.level:
			d.setLevel(level)
		}
	})
}

// measure returns the current level. It deletes or writes the reserve file if necessary.
func (d *diskSpace) measure(t *env.Task) (logdir.Space, error) {
	if d.reserved {
		d.findReserve(t)
		if !d.reserved && d.isEmptied(t) {
			return d.level, env.ErrNotExist
		}
	}
	free, err := d.releaseReserve(t)
	if err == nil {
		d.free = free
	}
	if err == nil && !d.measured {
		d.measured = true
		d.warnOfLargeJournals(free, t.Out())
	}
	if err == nil && !d.reserved && free >= d.reserveSize+d.reserveSize/4 {
		err = d.writeReserve(t)
	}
	switch {
	case errors.Is(err, env.ErrNoSpace): // another process used the space in the meantime
		return logdir.SpaceScarce, nil
	case d.reserved || err != nil:
		return logdir.SpaceAmple, err
	case free < d.reserveSize/2:
		return logdir.SpaceExhausted, nil
	}
	return logdir.SpaceScarce, nil
}

// isEmptied reports whether one of several log directories has lost its meta.properties, as a mount point does when
// its disk is unmounted.
func (d *diskSpace) isEmptied(t *env.Task) bool {
	exists, err := hasFile(t, d.dir, storage.MetaPropertiesFile)
	return err == nil && !exists && d.c.isOneOfSeveralDirs(d.dir)
}

// warnOfLargeJournals logs a warning if the journals may take up more than what is free.
func (d *diskSpace) warnOfLargeJournals(free int64, out *env.Outbox) {
	size := d.c.config.Int(config.OdradekJournalBytes)
	if all := size * int64(d.c.shards); all > free && slices.Contains(d.c.config.LogDirs, d.dir) {
		out.Logf(env.Warn, "the journals in log directory %s may grow to %d MB, and %d MB are free: set a smaller odradek.journal.bytes, which counts for each of %d shards, or free space on the disk",
			d.dir, all>>20, free>>20, d.c.shards)
	}
}

// releaseReserve deletes the reserve file if the disk is nearly full. It returns the free bytes.
func (d *diskSpace) releaseReserve(t *env.Task) (free int64, err error) {
	done := t.Do(env.Disk{Kind: env.FreeSpace, Path: d.dir})
	if done.Err != nil || !d.reserved || done.Size >= d.reserveSize/4 || mutant.On("H8") {
		return done.Size, done.Err
	}
	if done := t.Do(env.Disk{Kind: env.Remove, Path: d.file()}); done.Err != nil {
		return 0, done.Err
	}
	d.reserved = false
	return d.releaseReserve(t)
}

// reserveChunk is the size of one write to the reserve file.
const reserveChunk = 1 << 20

// writeReserve writes the reserve file with random bytes, which no file system can compress.
func (d *diskSpace) writeReserve(t *env.Task) error {
	chunk := make([]byte, min(d.reserveSize, cmp.Or(t.Out().Knobs.ReserveChunkBytes, reserveChunk)))
	noise := rand.NewChaCha8([32]byte{})
	_, _ = noise.Read(chunk)
	id := t.Out().NewFile()
	done := t.Do(env.Disk{Kind: env.Open, File: id, Path: d.file(), Flags: env.Create})
	for at := int64(0); at < d.reserveSize && done.Err == nil; at += int64(len(chunk)) {
		done = t.Do(env.Disk{Kind: env.Write, File: id, Off: at, Data: chunk[:min(int64(len(chunk)), d.reserveSize-at)]})
	}
	if done.Err == nil {
		done = t.Do(env.Disk{Kind: env.Sync, File: id})
	}
	t.Do(env.Disk{Kind: env.Close, File: id})
	if d.reserved = done.Err == nil; !d.reserved {
		t.Do(env.Disk{Kind: env.Remove, Path: d.file()})
	}
	return done.Err
}

// setLevel informs the shards, the active controller and the operator of a new level. An active controller whose
// metadata log is about to run out of space hands over to another voter.
func (d *diskSpace) setLevel(level logdir.Space) {
	previous := d.level
	d.level = level
	for i := range d.c.shards {
		d.c.Out.Send(i+1, message.DirSpace{Dir: d.dir, Level: level})
	}
	if level == logdir.SpaceExhausted && d.dir == d.c.metadataDir && d.c.quorum != nil {
		d.c.quorum.Resign(d.c.Now, d.c.Out)
	}
	d.c.registration.heartbeatNow()
	d.c.checkStale(-1)
	if level == logdir.SpaceAmple {
		d.c.Out.Logf(env.Info, "the disk of log directory %s has free space again: records are accepted", d.dir)
	}
	if previous == logdir.SpaceAmple {
		d.c.Out.Logf(env.Error, "the disk of log directory %s is full: records for its partitions are refused with KAFKA_STORAGE_ERROR. "+
			"Other in-sync replicas take over where they can. "+
			"Reading and deleting still work. Delete topics or records, shorten their retention, or free other space on the disk", d.dir)
	}
	if level == logdir.SpaceExhausted {
		d.c.Out.Logf(env.Error, "the disk of log directory %s is full, and so is the node's reserve: commits of group offsets are refused, too, "+
			"and changes of the metadata wait for free space. Free at least %d MB on the disk", d.dir, (d.reserveSize+d.reserveSize/4)>>20)
	}
}
