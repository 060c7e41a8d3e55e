package logdir

import (
	"fmt"
	"slices"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/meta"
)

// StallMonitor handles directories whose disks do not respond:
//
//	          an operation takes seconds            odradek.log.dir.timeout.ms
//	online ------------------------------> stalled ----------------------------> offline, and abandoned
//	   ^                                      |
//	   '--------------- it returns -----------'
//
// Heartbeats report a stalled directory as full: it takes no records either, so other replicas take over until it
// responds. A directory stays stalled if the node cannot run without it.
type StallMonitor struct {
	node     *local.Node
	set      *Set
	listener Listener
	stalled  []*stall
}

// stall is the timer of a stalled directory.
type stall struct {
	monitor *StallMonitor
	dir     string
}

// Update handles the begin or the end of a stall.
func (m *StallMonitor) Update(ev env.DirStalled) {
	switch {
	case ev.Stalled == m.IsStalled(ev.Dir):
		return
	case ev.Stalled:
		m.node.Out.Logf(
			env.Warn,
			"the disk of log directory %s is stalled: an operation has not returned for seconds. "+
				"Other in-sync replicas take over where they can. Check the disk and the log of the kernel",
			ev.Dir,
		)
		s := &stall{m, ev.Dir}
		m.stalled = append(m.stalled, s)
		m.node.SetTimer(s, m.timeout(ev.Dir))
	default:
		m.node.Out.Logf(env.Info, "the disk of log directory %s responds again", ev.Dir)
		m.remove(ev.Dir)
	}
	m.listener.StallChanged(ev.Dir, ev.Stalled)
}

func (m *StallMonitor) remove(dir string) {
	m.stalled = slices.DeleteFunc(m.stalled, func(s *stall) bool { return s.dir == dir })
}

// timeout returns how long to wait for a directory.
func (m *StallMonitor) timeout(dir string) time.Duration {
	if m.set.IsOffline(dir) || m.node.IsShuttingDown() {
		return 0
	}
	return m.node.Config.Duration(config.OdradekLogDirTimeoutMs)
}

// StopWaiting ends the timeout of all stalled directories, so that the others can be closed cleanly.
func (m *StallMonitor) StopWaiting() {
	for _, s := range m.stalled {
		m.node.SetTimer(s, 0)
	}
}

// Fired takes the directory offline, unless the node needs it.
func (s *stall) Fired() {
	m := s.monitor
	if !slices.Contains(m.stalled, s) {
		return
	}
	timeout := m.node.Config.Duration(config.OdradekLogDirTimeoutMs)
	isDispensable := m.set.IsOneOfSeveral(s.dir) && m.HasResponsiveDir(nil) && !m.listener.IsRequired(s.dir)
	if !isDispensable && !m.set.IsOffline(s.dir) {
		m.node.SetTimer(s, max(timeout, SpaceInterval))
		return
	}
	m.remove(s.dir)
	m.set.Fail(
		s.dir,
		fmt.Sprintf("its disk does not respond (odradek.log.dir.timeout.ms is %d)", timeout.Milliseconds()),
	)
	m.node.Out.Emit(env.AbandonDir{Dir: s.dir})
}

// IsStalled reports whether the node waits for the disk of a directory.
func (m *StallMonitor) IsStalled(dir string) bool {
	return slices.ContainsFunc(m.stalled, func(s *stall) bool { return s.dir == dir })
}

// HasResponsiveDir reports whether a log directory is online, is not stalled, and is not among the slow ones.
func (m *StallMonitor) HasResponsiveDir(slow []string) bool {
	return slices.ContainsFunc(m.node.Config.LogDirs, func(dir string) bool {
		return !m.set.IsOffline(dir) && !m.IsStalled(dir) && !slices.Contains(slow, dir)
	})
}

// AddTo returns the full directories together with those that are stalled or slow.
func (m *StallMonitor) AddTo(full meta.FullDirs, slow []string) meta.FullDirs {
	for d := range m.set.online() {
		if m.IsStalled(d.Path) || slices.Contains(slow, d.Path) {
			id := []env.UUID{d.ID}
			full = meta.FullDirs{Scarce: UnionOfIDs(full.Scarce, id), Exhausted: UnionOfIDs(full.Exhausted, id)}
		}
	}
	return full
}

// IsMetadataDirBlocked reports whether the metadata log may take no records, because its disk is full or stalled.
func (m *Manager) IsMetadataDirBlocked() bool {
	return m.Space.IsMetadataDirExhausted() || m.Stalls.IsStalled(m.Set.MetadataDir().Path)
}
