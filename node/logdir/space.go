package logdir

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/metrics"
)

// Space is a level of free space on the disk of a log directory.
//
//	         less than a quarter of the reserve is free: the reserve file is deleted
//	Ample ---------------------------------------------------------------------------> Scarce
//	  ^                                                                                 |  ^
//	  |  there is room for the reserve file and a quarter more: it is written           v  |
//	  '------------------------------------------------------------------------------ Exhausted
type Space int

// The levels of free space.
const (
	SpaceAmple     Space = iota
	SpaceScarce          // records of clients and leaders are refused, committed offsets are accepted
	SpaceExhausted       // half of the reserve is used: the rest is for the metadata log
)

// SpaceInterval is how often SpaceMonitor.Check should be called.
const SpaceInterval = time.Second

// AwaitSpace repeats a step while the disk is full. It is for the steps without which the node has no metadata log:
// a full disk does not stop a node.
func (s *Set) AwaitSpace(t *env.Task, step func() error) error {
	for isFirst := true; ; isFirst = false {
		err := step()
		if !errors.Is(err, env.ErrNoSpace) {
			return err
		}
		if isFirst {
			t.Out().Logf(env.Error, "%v. This node gets no metadata until you free space on the disk", err)
		}
		if err := s.node.Sleep(t, SpaceInterval); err != nil {
			return err
		}
	}
}

// SpaceMonitor watches the free space of all directories. It does nothing if odradek.reserve.bytes is 0.
type SpaceMonitor struct {
	node     *local.Node
	set      *Set
	onChange func(dir string, level Space)
	disks    []*diskSpace
}

// diskSpace is the free space of one directory.
//
// Invariant: the level is SpaceAmple if and only if the reserve file exists.
type diskSpace struct {
	dir        string
	reserve    reserve
	level      Space
	isChecking bool
	isMeasured bool  // since the start
	free       int64 // bytes, as last measured
}

// open deletes the reserve file on a full disk, before the node writes anything.
func (m *SpaceMonitor) open(t *env.Task) error {
	size := m.node.Config.Int(config.OdradekReserveBytes)
	if size == 0 {
		return nil
	}
	m.disks = nil
	for _, dir := range AllDirs(m.node.Config) {
		d := &diskSpace{dir: dir, reserve: reserve{dir: dir, size: size}}
		if err := m.set.Use(dir, func() error { return d.reserve.open(t) }); err != nil {
			return err
		}
		m.disks = append(m.disks, d)
	}
	return nil
}

// Check starts to measure the free space of all directories. The first call must come when the shards start: records
// must not use up the space for a missing reserve file.
func (m *SpaceMonitor) Check() {
	for _, d := range m.disks {
		if !d.isChecking && !m.set.IsOffline(d.dir) && !m.node.IsShuttingDown() {
			m.check(d)
		}
	}
}

// check measures the free space of a directory. A log directory that has disappeared goes offline: writes to its
// open files would still succeed.
func (m *SpaceMonitor) check(d *diskSpace) {
	d.isChecking = true
	var level Space
	m.node.Start(func(t *env.Task) (err error) {
		level, err = m.measure(t, d)
		return err
	}, func(err error) {
		d.isChecking = false
		hasDisappeared := errors.Is(err, env.ErrNotExist) && slices.Contains(m.node.Config.LogDirs, d.dir)
		switch {
		case hasDisappeared:
			m.set.Fail(d.dir, "it was deleted, renamed or unmounted while the node was running. "+
				"Restore its name, or restart the node to copy its partitions from other replicas")
		case err == nil && level != d.level:
			m.setLevel(d, level)
		}
	})
}

// measure returns the current level. It deletes or writes the reserve file if necessary.
func (m *SpaceMonitor) measure(t *env.Task, d *diskSpace) (Space, error) {
	r := &d.reserve
	if r.exists {
		r.find(t)
		if !r.exists && m.isEmptied(t, d.dir) {
			return d.level, env.ErrNotExist
		}
	}
	free, err := r.releaseIfFull(t)
	if err == nil {
		if !d.isMeasured {
			m.warnOfLargeJournals(d.dir, free, t.Out())
		}
		d.free, d.isMeasured = free, true
	}
	if err == nil && !r.exists && free >= roomForReserve(r.size) {
		err = r.write(t)
	}
	switch {
	case errors.Is(err, env.ErrNoSpace): // another process used the space in the meantime
		return SpaceScarce, nil
	case r.exists || err != nil:
		return SpaceAmple, err
	case free < r.size/2:
		return SpaceExhausted, nil
	}
	return SpaceScarce, nil
}

// isEmptied reports whether one of several log directories has lost its meta.properties, as a mount point does when
// its disk is unmounted.
func (m *SpaceMonitor) isEmptied(t *env.Task, dir string) bool {
	exists, err := hasFile(t, dir, MetaPropertiesFile)
	return err == nil && !exists && m.set.IsOneOfSeveral(dir)
}

// warnOfLargeJournals logs a warning if the journals may take up more than what is free.
func (m *SpaceMonitor) warnOfLargeJournals(dir string, free int64, out *env.Outbox) {
	all := m.node.Config.Int(config.OdradekJournalBytes) * int64(m.node.Shards)
	if all > free && slices.Contains(m.node.Config.LogDirs, dir) {
		out.Logf(env.Warn, "the journals in log directory %s may grow to %d MB, and %d MB are free: "+
			"set a smaller odradek.journal.bytes, which counts for each of %d shards, or free space on the disk",
			dir, all>>20, free>>20, m.node.Shards)
	}
}

// setLevel notifies the Listener and the operator of a new level.
func (m *SpaceMonitor) setLevel(d *diskSpace, level Space) {
	previous, out := d.level, m.node.Out
	d.level = level
	m.onChange(d.dir, level)
	if level == SpaceAmple {
		out.Logf(env.Info, "the disk of log directory %s has free space again: records are accepted", d.dir)
	}
	if previous == SpaceAmple {
		out.Logf(env.Error, "the disk of log directory %s is full: "+
			"records for its partitions are refused with KAFKA_STORAGE_ERROR. "+
			"Other in-sync replicas take over where they can. Reading and deleting still work. "+
			"Delete topics or records, shorten their retention, or free other space on the disk", d.dir)
	}
	if level == SpaceExhausted {
		out.Logf(env.Error, "the disk of log directory %s is full, and so is the node's reserve: "+
			"commits of group offsets are refused, too, and changes of the metadata wait for free space. "+
			"Free at least %d MB on the disk", d.dir, roomForReserve(d.reserve.size)>>20)
	}
}

// FullDirs returns the ids of the log directories on full disks.
func (m *SpaceMonitor) FullDirs() (full meta.FullDirs) {
	dirs := m.set.All()
	for _, x := range m.disks {
		at := slices.IndexFunc(dirs, func(d *Dir) bool { return d.Path == x.dir })
		if at >= 0 && x.level >= SpaceScarce {
			full.Scarce = append(full.Scarce, dirs[at].ID)
		}
		if at >= 0 && x.level >= SpaceExhausted {
			full.Exhausted = append(full.Exhausted, dirs[at].ID)
		}
	}
	return full
}

// IsMetadataDirExhausted reports whether the metadata log may lack the space for further records.
func (m *SpaceMonitor) IsMetadataDirExhausted() bool {
	return slices.ContainsFunc(m.disks, func(d *diskSpace) bool {
		return d.dir == m.set.MetadataDir().Path && d.level == SpaceExhausted
	})
}

// CheckAmple returns an error if the disk of an online directory is full.
func (m *SpaceMonitor) CheckAmple() error {
	for _, d := range m.disks {
		if d.level != SpaceAmple && !m.set.IsOffline(d.dir) {
			return fmt.Errorf("the disk of log directory %s is full", d.dir)
		}
	}
	return nil
}

// AddMetrics adds the last measurements, so that a scrape does not wait for a disk.
func (m *SpaceMonitor) AddMetrics(out *machine.Scrape) {
	for _, d := range m.disks {
		if d.isMeasured && !m.set.IsOffline(d.dir) {
			out.Add(metrics.FreeBytes, d.free, d.dir)
			out.Add(metrics.IsDirFull, metrics.One(d.level != SpaceAmple), d.dir)
		}
	}
}
