package controller

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/storage"
	"odradek/node/storage/journal"
	"odradek/node/storage/manifest"
)

// startNode reads what is on disk and joins the metadata quorum.
func (c *Controller) startNode() {
	startup := &logdir.Startup{PartitionDirs: map[string]*logdir.Dir{}, OldJournals: map[string]logdir.JournalEnds{}, IdleLogs: map[string]manifest.IdleLog{}, ExpectedLogs: map[string]manifest.ExpectedLog{}, ManifestTopics: map[string]env.UUID{}}
	c.Start(func(t *env.Task) error { return c.prepare(t, startup) }, func(err error) {
		switch {
		case errors.Is(err, errClusterUnknown):
			c.fetchClusterID(0)
		case err != nil:
			c.stop(err)
		default:
			c.joinQuorum(startup)
		}
	})
}

// prepare reads the log directories and opens the metadata log.
func (c *Controller) prepare(t *env.Task, startup *logdir.Startup) error {
	if err := c.refuseKafkaData(t); err != nil {
		return err
	}
	if err := c.refuseNewerFormats(t); err != nil {
		return err
	}
	if err := c.openDiskSpaces(t); err != nil {
		return err
	}
	props, err := c.readIdentities(t, startup)
	if err != nil {
		return err
	}
	c.image.ClusterID, startup.ClusterID, c.dirs = props.ClusterID, props.ClusterID, startup.Dirs
	for _, d := range startup.Dirs {
		if err := c.useDir(d.Path, func() error { return c.readDir(t, startup, d) }); err != nil {
			return err
		}
		if c.offlineDirs[d.Path] {
			d.ID = env.UUID{} // its partitions are unknown
		}
	}
	if err := c.readHistory(t); err != nil {
		return err
	}
	return c.openLogInOnlineDir(t, meta.Level(props.Level))
}

// readDir finds out how a log directory was closed, and which partitions it has.
func (c *Controller) readDir(t *env.Task, startup *logdir.Startup, d *logdir.Dir) error {
	clean, err := removeCleanShutdownFile(t, d.Path)
	if err != nil {
		return err
	}
	if clean {
		c.cleanDirs = append(c.cleanDirs, d.Path)
	}
	return c.listPartitions(t, startup, d)
}

// startsAsVoter reports whether this node starts as a voter. In a dynamic quorum it must already
// be one; other controllers start as observers until they are added (see switchRole). A damaged
// log counts as that of a voter; openLog handles it.
func (c *Controller) startsAsVoter(t *env.Task) (votes bool, err error) {
	switch {
	case !c.config.IsController():
		return false, nil
	case c.config.HasDynamicQuorum(), c.metadataDir != c.config.MetadataDir():
		votes, err = quorum.HasVote(t, c.quorumOptions())
	default:
		votes, err = quorum.MayVote(t, c.quorumOptions())
	}
	if errors.Is(err, quorum.ErrLost) {
		return true, nil
	}
	return votes, err
}

// voter is a voter with its address.
type voter = config.Voter

// configuredVoters returns the voters of controller.quorum.voters. Only the directory id of this
// node is known. In a dynamic quorum it returns nil: the voters are in the first checkpoint.
func (c *Controller) configuredVoters(me quorum.Voter) []quorum.Voter {
	if c.config.HasDynamicQuorum() {
		return nil
	}
	var all []quorum.Voter
	for _, v := range c.knownVoters() {
		x := quorum.Voter{ID: v.ID, Endpoints: []quorum.Endpoint{{Name: c.config.ControllerListenerName, Host: v.Host, Port: uint16(v.Port)}}}
		if v.ID == me.ID {
			x.Dir = me.Dir
		}
		all = append(all, x)
	}
	if len(all) == 0 {
		all = append(all, me)
	}
	return all
}

// loggedVoters returns the voters that the metadata log names, as far as it was read.
func (c *Controller) loggedVoters() []quorum.Voter {
	switch {
	case c.quorum != nil:
		return c.quorum.Voters()
	case c.puller != nil:
		return c.puller.log.Voters()
	}
	return nil
}

// knownVoters returns all voters with a known address: those in the configuration and those in the
// metadata log.
func (c *Controller) knownVoters() []voter {
	all, named := slices.Clone(c.config.Voters), c.loggedVoters()
	if c.quorum != nil {
		named = c.quorum.VotersInLog()
	}
	for _, v := range named {
		known := slices.ContainsFunc(all, func(x voter) bool { return x.ID == v.ID })
		if e, ok := c.endpoint(v); ok && !known {
			all = append(all, voter{ID: v.ID, Host: e.Host, Port: int(e.Port)})
		}
	}
	return all
}

// endpoint returns the endpoint of a voter at the listener that this node uses for controllers, or
// else its first one.
func (c *Controller) endpoint(v quorum.Voter) (e quorum.Endpoint, ok bool) {
	if len(v.Endpoints) == 0 {
		return e, false
	}
	at := slices.IndexFunc(v.Endpoints, func(e quorum.Endpoint) bool { return e.Name == c.config.ControllerListenerName })
	return v.Endpoints[max(at, 0)], true
}

// readIdentities reads meta.properties of all directories, and writes missing ones.
func (c *Controller) readIdentities(t *env.Task, startup *logdir.Startup) (storage.MetaProperties, error) {
	var props storage.MetaProperties
	var newDirs []string
	for _, dir := range AllDirs(c.config) {
		var dirProps storage.MetaProperties
		var found bool
		err := c.useDir(dir, func() (err error) {
			dirProps, found, err = readMetaProperties(t, dir, c.config.NodeID)
			return err
		})
		switch {
		case err != nil:
			return props, err
		case c.offlineDirs[dir]:
			c.addDir(startup, dir, env.UUID{})
			continue
		case !found:
			newDirs = append(newDirs, dir)
			continue
		}
		if err := c.checkIdentity(dir, dirProps, props, startup.Dirs); err != nil {
			return props, err
		}
		props.ClusterID, props.NodeID = dirProps.ClusterID, dirProps.NodeID
		props.Level = max(props.Level, dirProps.Level)
		c.addDir(startup, dir, dirProps.DirectoryID)
	}
	if props.ClusterID == "" {
		if props.ClusterID, props.NodeID = c.newClusterID(), c.config.NodeID; props.ClusterID == "" {
			return props, errClusterUnknown
		}
	}
	for _, dir := range newDirs {
		dirProps := props
		dirProps.DirectoryID = env.NewUUID(c.rand)
		err := c.useDir(dir, func() error {
			known, err := storage.DirectoryIDInJournals(t, dir)
			if err != nil {
				return err
			}
			if !known.IsZero() {
				dirProps.DirectoryID = known
			}
			return storage.WriteMetaProperties(t, dir, dirProps)
		})
		if err != nil {
			return props, err
		}
		c.addDir(startup, dir, dirProps.DirectoryID)
	}
	return props, nil
}

// addDir adds a log directory with its id.
func (c *Controller) addDir(startup *logdir.Startup, dir string, id env.UUID) {
	if dir == c.metadataDir {
		c.metadataDirID = id
	}
	if slices.Contains(c.config.LogDirs, dir) {
		startup.Dirs = append(startup.Dirs, &logdir.Dir{Path: dir, ID: id})
	}
}

// AllDirs returns the log directories and the directory of the metadata log, each once.
func AllDirs(b *config.Broker) []string {
	all := slices.Clone(b.LogDirs)
	if own := b.MetadataDir(); !slices.Contains(all, own) {
		all = append(all, own)
	}
	return all
}

// clusterIDOfVoters returns a cluster id that is a hash of the voters, so that all nodes with the
// same configuration get the same id.
func clusterIDOfVoters(voters []config.Voter) string {
	var lines []string
	for _, v := range voters {
		lines = append(lines, fmt.Sprintf("%d@%s:%d", v.ID, v.Host, v.Port))
	}
	slices.Sort(lines)
	sum := sha256.Sum256([]byte(strings.Join(lines, ",")))
	return env.UUID(sum[:16]).String()
}

// newClusterID returns the id for a new cluster: cluster.id if it is set; else a hash of
// controller.quorum.voters, so that all nodes agree; else a random id if this node is the whole
// cluster. It returns "" if the id has to be requested from a controller (fetchClusterID).
func (c *Controller) newClusterID() string {
	n := c.config
	switch {
	case n.ClusterID != "":
		return n.ClusterID
	case !n.IsController() || n.HasDynamicQuorum():
		return c.fetchedClusterID
	case !c.isOnlyController() || !n.IsBroker():
		return clusterIDOfVoters(n.Voters)
	}
	return env.NewUUID(c.rand).String()
}

// checkIdentity returns an error if the directory belongs to another node or cluster, or is a copy of
// an earlier one.
func (c *Controller) checkIdentity(dir string, p, known storage.MetaProperties, earlier []*logdir.Dir) error {
	want := c.config.ClusterID
	if want == "" {
		want = known.ClusterID
	}
	original := slices.IndexFunc(earlier, func(d *logdir.Dir) bool { return d.ID == p.DirectoryID })
	switch {
	case original >= 0:
		return fmt.Errorf("log directories %s and %s have the same directory.id in %s: one is a copy of the other. Remove one from log.dirs, or empty it",
			earlier[original].Path, dir, storage.MetaPropertiesFile)
	case p.NodeID != c.config.NodeID:
		return fmt.Errorf("%s belongs to node %d, and this is node %d. Correct node.id or log.dirs. If only %s was overwritten, delete that file",
			dir, p.NodeID, c.config.NodeID, storage.MetaPropertiesFile)
	case want != "" && p.ClusterID != want:
		return fmt.Errorf("%s belongs to cluster %s and not to %s", dir, p.ClusterID, want)
	}
	return nil
}

// isOnlyController reports whether this node is the only voter.
func (c *Controller) isOnlyController() bool {
	if v := c.loggedVoters(); c.config.HasDynamicQuorum() || len(v) > 0 {
		return len(v) == 1 && c.isSelf(v[0])
	}
	v := c.config.Voters
	return len(v) == 0 || len(v) == 1 && v[0].ID == c.config.NodeID
}

// readMetaProperties reads meta.properties. It creates the directory if it is missing.
func readMetaProperties(t *env.Task, dir string, node int32) (p storage.MetaProperties, found bool, err error) {
	if done := t.Do(env.Disk{Kind: env.Mkdir, Path: dir}); done.Err != nil {
		return p, false, fmt.Errorf("log directory %s: %w", dir, done.Err)
	}
	p, err = storage.LoadMetaProperties(t, dir, node)
	if errors.Is(err, env.ErrNotExist) {
		return p, false, syncParent(t, dir)
	}
	return p, err == nil, err
}

// syncParent makes the entry of a new log directory durable. Otherwise a power failure could
// remove the directory with everything that was synced in it. Some parents cannot be synced: this
// node may not read them, or their file system does not support it. Then this node did not create
// the directory, or the system decides when it is durable.
func syncParent(t *env.Task, dir string) error {
	err := t.Do(env.Disk{Kind: env.SyncDir, Path: path.Dir(path.Clean(dir))}).Err
	if err == nil || errors.Is(err, fs.ErrPermission) || errors.Is(err, errors.ErrUnsupported) {
		return nil
	}
	return fmt.Errorf("log directory %s: %w", dir, err)
}

// listPartitions finds the partitions in a log directory. It also finds those of deleted partitions.
func (c *Controller) listPartitions(t *env.Task, startup *logdir.Startup, d *logdir.Dir) error {
	done := t.Do(env.Disk{Kind: env.List, Path: d.Path})
	if done.Err != nil {
		return fmt.Errorf("log directory %s: %w", d.Path, done.Err)
	}
	for _, e := range done.Entries {
		switch {
		case !e.Dir && journal.IsFile(e.Name):
			d.OldJournals = append(d.OldJournals, e.Name)
		case !e.Dir || e.Name == metadataLog || IsKeptLog(e.Name):
		case storage.IsDeleted(e.Name):
			c.deletedDirs.found(t, d.Path, e.Name)
		case startup.PartitionDirs[e.Name] != nil:
			startup.DuplicateDirs = append(startup.DuplicateDirs, logdir.PartitionCopy{Name: e.Name, Dir: d})
		default:
			startup.PartitionDirs[e.Name] = d
		}
	}
	return nil
}

// joinQuorum starts the metadata log and the periodic checks.
func (c *Controller) joinQuorum(startup *logdir.Startup) {
	c.startup, c.watch.leaderSeenAt = startup, c.Now.Mono
	c.Every(quorum.TickInterval, c.tick)
	c.Every(cmp.Or(c.Out.Knobs.DiskSpacePeriod, diskSpaceInterval), c.checkDiskSpaces)
	c.startReplica()
	c.searchRunningCluster(0)
	if c.config.IsController() && c.puller != nil && !c.puller.log.MayVote() {
		c.watch.voterAdvice = c.logOutdatedVoter
	}
	if !c.config.IsBroker() {
		c.Out.Emit(env.Ready{})
	}
}

// tick is called every quorum.TickInterval.
func (c *Controller) tick() {
	if log := c.replica(); log != nil {
		log.Tick(c.Now, c.Out)
	}
	every := c.config.Int(config.MetadataLogMaxRecordBytesBetweenSnapshots)
	log := c.replica()
	isDue := log != nil && log.BytesSinceSnapshot() > every
	if isDue && c.image.Version() < log.Status().HighWatermark { // the image is ahead of a log that is being copied
		err := log.TakeSnapshot(c.Now, c.Out) // ErrBusy: a snapshot is already being written
		if errors.Is(err, quorum.ErrTooLarge) {
			c.Out.Logf(env.Error, "cannot write a metadata snapshot, so the metadata log keeps growing: %v. "+
				"Delete topics, configs, ACLs, quotas or users", err)
		}
	}
	c.checkDamagedLog()
	c.clock.tick()
	c.saveHistory()
	c.checkConflicts()
	c.watchQuorum()
	c.probeControllers()
	c.removalCheck.check()
	c.switchRole()
	c.startShardsIfCaughtUp() // the last missing record may be a control record, which is not passed to Committed
}

// startShardsIfCaughtUp starts the shards once the metadata are as new as when the previous
// process stopped. With older metadata they would recreate deleted topics.
func (c *Controller) startShardsIfCaughtUp() {
	startup := c.startup
	if startup == nil || c.shardsStarted || c.hasStopped || !c.caughtUp() {
		return
	}
	c.startup = nil
	c.setAsideCopies(startup, func() {
		c.readOldJournals(startup, func() {
			c.readManifests(startup, func() { c.deletedDirs.renameMissed(startup, func() { c.startShards(startup) }) })
		})
	})
}

// startShards sends what was found on disk to the shards.
func (c *Controller) startShards(startup *logdir.Startup) {
	if c.hasStopped {
		return
	}
	startup.Version = c.image.Version()
	for r := range c.image.Records() {
		startup.Records = append(startup.Records, r)
	}
	startup.Incarnation = c.registration.incarnation
	c.findAbsentDirs(startup)
	c.shardsStarted = true
	c.warnOfAuthorizer()
	c.warnOfIgnoredConfigs(startup.Records)
	c.publishSecurity()
	c.clock.start()
	c.broadcast(message.Change{Startup: startup})
	c.checkDiskSpaces()
	c.reportOfflineDirs()
	for _, f := range slices.Clone(c.oldJournals) {
		f.startReplays()
	}
	if c.config.IsBroker() {
		c.renewStorageMark(c.registration.register)
		c.Every(c.config.Duration(config.OdradekStorageMarkMs), func() { c.renewStorageMark(func() {}) })
	}
}
