package logdir

import (
	"slices"

	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/meta"
	"odradek/node/storage/manifest"
)

// Manager has the parts that maintain the log directories of a node.
type Manager struct {
	Set       *Set
	Space     *SpaceMonitor
	Stalls    *StallMonitor
	Manifests *Manifests
	Mark      *StorageMark
	Journals  *OldJournals
	Deleted   *DeletedDirs
	Level     *FinalizedLevel

	node *local.Node
}

// Listener gets the changes of the log directories. dir is the path of one.
type Listener interface {
	// DirOffline is called once for a directory that must not be used any more.
	DirOffline(dir, reason string)
	// SpaceChanged is called when the free space of a directory has reached another level.
	SpaceChanged(dir string, level Space)
	// StallChanged is called when the disk of a directory stops responding, or responds again.
	StallChanged(dir string, isStalled bool)
	// IsRequired reports whether the node would stop without a directory, although others are online.
	IsRequired(dir string) bool
	// JournalsReplayed is called when the old journals of a directory no longer keep logs from being opened.
	JournalsReplayed(dir string)
}

// NewManager returns the manager of a node's log directories. It does not touch them before Open.
func NewManager(node *local.Node, listener Listener) *Manager {
	set := &Set{
		node: node, onOffline: listener.DirOffline,
		offline: map[string]bool{}, metadataDir: Dir{Path: node.Config.MetadataDir()},
	}
	manifests := &Manifests{node: node, set: set, writers: map[string]*manifest.Writer{}}
	journals := &OldJournals{node: node, set: set, manifests: manifests, onReplayed: listener.JournalsReplayed}
	mark := &StorageMark{node: node, set: set, manifests: manifests}
	return &Manager{
		Set:       set,
		Space:     &SpaceMonitor{node: node, set: set, onChange: listener.SpaceChanged},
		Stalls:    &StallMonitor{node: node, set: set, listener: listener},
		Manifests: manifests,
		Mark:      mark,
		Journals:  journals,
		Deleted: &DeletedDirs{
			node: node, set: set, manifests: manifests, journals: journals, mark: mark,
			missed: map[string][]missedRemoval{},
		},
		Level: &FinalizedLevel{node: node, set: set},
		node:  node,
	}
}

// Open identifies the directories, formats new ones, and lists their contents. It sets the cluster id of the image,
// and returns the finalized level that meta.properties has.
//
// newClusterID is called if no directory has a cluster id. If it returns "", the error is ErrClusterUnknown, and
// Open may be called again.
func (m *Manager) Open(t *env.Task, newClusterID func() string) (*Startup, error) {
	if err := m.Space.open(t); err != nil {
		return nil, err
	}
	props, err := m.Set.identify(t, newClusterID)
	if err != nil {
		return nil, err
	}
	m.node.Image.ClusterID = props.ClusterID
	startup := &Startup{
		Dirs: m.Set.All(), PartitionDirs: map[string]*Dir{}, OldJournals: map[string]JournalEnds{},
		IdleLogs: map[string]manifest.IdleLog{}, ExpectedLogs: map[string]manifest.ExpectedLog{},
		ManifestTopics: map[string]env.UUID{}, Moves: map[string]Move{},
	}
	return startup, m.Set.list(t, startup, m.Deleted.found)
}

// Load completes what Open has found, and then calls then. The metadata must be as new as when the previous process
// stopped.
func (m *Manager) Load(startup *Startup, then func()) {
	reviewMoves(m.node, startup, m.Deleted)
	finish := func() {
		dropObsoleteMoves(m.node, startup, m.Deleted)
		then()
	}
	setAsideCopies(m.node, startup, func() {
		m.Journals.read(startup, func() {
			m.readManifests(startup, func() { m.Deleted.renameMissed(startup, finish) })
		})
	})
}

// readManifests opens and reviews the manifests, and then calls then.
func (m *Manager) readManifests(startup *Startup, then func()) {
	if !m.node.Config.IsBroker() {
		then()
		return
	}
	m.node.Start(func(t *env.Task) error {
		for d := range m.Set.online() {
			err := m.Manifests.open(t, d.Path, func(found *manifest.Manifest, isReadable bool) {
				r := manifestReview{m.node, startup, d, found, m.Journals.in(d.Path)}
				r.run(t, m.Mark, isReadable)
			})
			if err != nil {
				return err
			}
		}
		return nil
	}, func(error) { then() })
}

// UntrustedStorage returns the storage that may lack acknowledged records: older copies, and unsynced records of
// directories that were not closed cleanly.
func (m *Manager) UntrustedStorage() (u meta.UntrustedStorage) {
	delaysByDefault := m.node.EffectiveConfig().Topic(nil).FlushMessages > 1
	delayed := topicsWithDelayedFlush(m.node, delaysByDefault)
	for _, d := range m.Set.All() {
		isUnclean := delayed != nil && !m.Set.wasClosedCleanly(d) && !d.ID.IsZero()
		if isUnclean || m.Mark.isOutdated(d) {
			u.Dirs = append(u.Dirs, d.ID)
		}
	}
	if !delaysByDefault && !m.Mark.HasOutdatedDirs() {
		u.Topics = delayed
	}
	return u
}

// topicsWithDelayedFlush returns the topics with a replica on this node that acknowledge records before they
// are synced.
func topicsWithDelayedFlush(node *local.Node, byDefault bool) (ids []env.UUID) {
	isHere := func(p meta.Partition) bool { return slices.Contains(p.Replicas, node.ID()) }
	for t := range node.Image.Topics() {
		if node.Image.DelaysFlush(t.Name, byDefault) && slices.ContainsFunc(t.Partitions, isHere) {
			ids = append(ids, t.ID)
		}
	}
	return ids
}

// Close adds the last entries to the manifests, by path of the log directory. If all logs were saved, it records a
// clean shutdown of the broker with this epoch. Failures only cost time at the next start, and are logged.
func (m *Manager) Close(t *env.Task, entries map[string][]byte, areLogsSaved bool, brokerEpoch int64) {
	if err := m.Manifests.close(t, entries); err != nil {
		t.Out().Logf(env.Warn, "cannot save which logs are closed, the next start checks all of them: %v", err)
	}
	if !areLogsSaved || m.Journals.HasPending() {
		return
	}
	if err := m.Set.writeCleanShutdownFiles(t, brokerEpoch); err != nil {
		t.Out().Logf(env.Warn,
			"cannot write the clean shutdown marker, the next start treats this as an unclean shutdown: %v", err)
	}
}
