package logdir

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"odradek/node/config"
	"odradek/node/env"
)

// ErrClusterUnknown means that no directory has a cluster id, and that it has to be requested from a controller.
var ErrClusterUnknown = errors.New("the cluster id is not known yet")

// identify reads meta.properties of all directories, and writes missing ones. It returns what they have in common.
func (s *Set) identify(t *env.Task, newClusterID func() string) (common MetaProperties, _ error) {
	var dirs []*Dir
	add := func(dir string, id env.UUID) {
		if dir == s.metadataDir.Path {
			s.metadataDir.ID = id
		}
		if slices.Contains(s.node.Config.LogDirs, dir) {
			dirs = append(dirs, &Dir{Path: dir, ID: id})
		}
	}
	common.NodeID = s.node.ID()
	var newDirs []string
	for _, dir := range AllDirs(s.node.Config) {
		var p MetaProperties
		var found bool
		read := func() (err error) {
			p, found, err = readMetaProperties(t, dir, s.node.ID())
			return err
		}
		err := s.Use(dir, func() error { return s.AwaitSpace(t, read) })
		switch {
		case err != nil:
			return common, err
		case s.offline[dir]:
			add(dir, env.UUID{})
		case !found:
			newDirs = append(newDirs, dir)
		default:
			if err := checkIdentity(s.node.Config, dir, p, common.ClusterID, dirs); err != nil {
				return common, err
			}
			common.ClusterID, common.Level = p.ClusterID, max(common.Level, p.Level)
			add(dir, p.DirectoryID)
		}
	}
	if common.ClusterID == "" {
		common.ClusterID = newClusterID()
	}
	if common.ClusterID == "" {
		return common, ErrClusterUnknown
	}
	for _, dir := range newDirs {
		p := common
		p.DirectoryID = env.NewUUID(s.node.Rand)
		format := func() error { return formatDir(t, dir, &p) }
		if err := s.Use(dir, func() error { return s.AwaitSpace(t, format) }); err != nil {
			return common, err
		}
		add(dir, p.DirectoryID)
	}
	s.dirs = dirs
	return common, nil
}

// formatDir writes meta.properties of a directory that has none. If its journals have a directory id, that replaces
// the one in p.
func formatDir(t *env.Task, dir string, p *MetaProperties) error {
	known, err := directoryIDInJournals(t, dir)
	if err != nil {
		return err
	}
	p.DirectoryID = cmp.Or(known, p.DirectoryID)
	return WriteMetaProperties(t, dir, *p)
}

// checkIdentity returns an error if a directory belongs to another node or cluster, or is a copy of an earlier one.
// clusterID is that of the earlier ones, or "".
func checkIdentity(b *config.Broker, dir string, p MetaProperties, clusterID string, earlier []*Dir) error {
	want := cmp.Or(b.ClusterID, clusterID)
	original := slices.IndexFunc(earlier, func(d *Dir) bool { return d.ID == p.DirectoryID })
	switch {
	case original >= 0:
		return fmt.Errorf("log directories %s and %s have the same directory.id in %s: one is a copy of the other. "+
			"Remove one from log.dirs, or empty it", earlier[original].Path, dir, MetaPropertiesFile)
	case p.NodeID != b.NodeID:
		return fmt.Errorf("%s belongs to node %d, and this is node %d. Correct node.id or log.dirs. "+
			"If only %s was overwritten, delete that file", dir, p.NodeID, b.NodeID, MetaPropertiesFile)
	case want != "" && p.ClusterID != want:
		return fmt.Errorf("%s belongs to cluster %s and not to %s", dir, p.ClusterID, want)
	}
	return nil
}

// readMetaProperties reads meta.properties. It creates the directory if it is missing.
func readMetaProperties(t *env.Task, dir string, node int32) (p MetaProperties, found bool, err error) {
	if done := t.Do(env.Disk{Kind: env.Mkdir, Path: dir}); done.Err != nil {
		return p, false, fmt.Errorf("log directory %s: %w", dir, done.Err)
	}
	p, err = loadMetaProperties(t, dir, node)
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

// SaveClusterID replaces the cluster id in meta.properties of all online directories.
func (s *Set) SaveClusterID(t *env.Task, id string) error {
	for dir := range s.OnlinePaths() {
		p, err := loadMetaProperties(t, dir, s.node.ID())
		if err != nil {
			return err
		}
		p.ClusterID = id
		if err := WriteMetaProperties(t, dir, p); err != nil {
			return err
		}
	}
	return nil
}
