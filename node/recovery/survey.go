package recovery

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"

	"odradek/node/config"
	"odradek/node/controller/metalog"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/storage"
)

// Survey is what survives on one node.
type Survey struct {
	NodeID        int32
	ClusterID     string   // "": the node has never started, or has lost all files
	MetadataDirID env.UUID // zero: unknown
	// History is that of the metadata which the node had replayed, according to its log directories. It
	// survives the loss of the metadata log.
	History quorum.History
	Copies  []Copy
	LogDirs []LogDir // none on a node that is only a controller
}

// Copy is a metadata log: the one in use, or one that was set aside.
type Copy struct {
	Path      string
	IsCurrent bool // the node uses it
	quorum.Copy
	Records [][]byte // the metadata after its last record, as a snapshot
}

// LogDir is an entry of log.dirs.
type LogDir struct {
	ID           env.UUID // zero: unknown
	StorageMarks [2]env.UUID
	Logs         []storage.LogSummary
}

// Directories beside one another in the metadata directory of a node.
const (
	currentLog = "__cluster_metadata-0"
	newLog     = "odradek-recovered-metadata" // until it is complete
)

// Read surveys the files of a stopped node. It changes none of them.
func Read(t *env.Task, b *config.Broker) (*Survey, error) {
	if err := metalog.RefuseNewerFormats(t, b, true); err != nil {
		return nil, err
	}
	s := &Survey{NodeID: b.NodeID}
	for _, dir := range logdir.AllDirs(b) {
		err := s.readDir(t, b, dir)
		if err == nil {
			err = s.readCopies(t, dir, dir == b.MetadataDir())
		}
		var failure *env.IOError
		if errors.As(err, &failure) {
			err = fmt.Errorf("%w. If the disk of %s has failed, leave it out of log.dirs", err, dir)
		}
		if err != nil {
			return nil, err
		}
	}
	return s, nil
}

// readCopies adds the metadata logs in a directory. A node whose metadata directory was offline has one in a log
// directory.
func (s *Survey) readCopies(t *env.Task, dir string, isMetadataDir bool) error {
	names, err := subdirs(t, dir)
	if err != nil {
		return err
	}
	for _, name := range names {
		if name != currentLog && !logdir.IsKeptLog(name) {
			continue
		}
		c, err := readCopy(t, path.Join(dir, name))
		if err != nil {
			return err
		}
		c.IsCurrent = isMetadataDir && name == currentLog
		s.Copies = append(s.Copies, c)
	}
	return nil
}

// subdirs returns the sorted names of the directories in a directory.
func subdirs(t *env.Task, dir string) (names []string, err error) {
	list := t.Do(env.Disk{Kind: env.List, Path: dir})
	if list.Err != nil {
		return nil, fmt.Errorf("list %s: %w", dir, list.Err)
	}
	for _, e := range list.Entries {
		if e.Dir {
			names = append(names, e.Name)
		}
	}
	slices.Sort(names)
	return names, nil
}

// readDir adds a log directory, or the metadata directory.
func (s *Survey) readDir(t *env.Task, b *config.Broker, dir string) error {
	props, err := readProperties(t, dir, b.NodeID)
	switch {
	case err != nil:
		return err
	case props.ClusterID != "" && props.NodeID != s.NodeID:
		return fmt.Errorf("%s belongs to node %d, and the configuration is that of node %d",
			dir, props.NodeID, s.NodeID)
	case props.ClusterID != "" && props.ClusterID != cmp.Or(s.ClusterID, props.ClusterID):
		return fmt.Errorf("%s belongs to cluster %s and not to %s", dir, props.ClusterID, s.ClusterID)
	}
	s.ClusterID = cmp.Or(s.ClusterID, props.ClusterID)
	if dir == b.MetadataDir() {
		s.MetadataDirID = props.DirectoryID
	}
	history, err := quorum.ReadHistory(t, dir)
	if err != nil && !errors.Is(err, quorum.ErrHistory) {
		return err
	}
	if history.IsLaterThan(&s.History) {
		s.History = history
	}
	if !b.IsBroker() || !slices.Contains(b.LogDirs, dir) {
		return nil
	}
	d := LogDir{ID: props.DirectoryID}
	d.Logs, d.StorageMarks, err = storage.InspectLogs(t, dir, d.ID)
	s.LogDirs = append(s.LogDirs, d)
	return err
}

// readProperties returns the content of meta.properties, or the zero value if there is none.
func readProperties(t *env.Task, dir string, node int32) (logdir.MetaProperties, error) {
	props, err := logdir.PeekMetaProperties(t, dir, node)
	if errors.Is(err, env.ErrNotExist) {
		return logdir.MetaProperties{}, nil
	}
	if err != nil {
		return props, fmt.Errorf("%s: %w", path.Join(dir, logdir.MetaPropertiesFile), err)
	}
	return props, nil
}

// readCopy replays a metadata log up to its end, or to the first damage.
func readCopy(t *env.Task, dir string) (Copy, error) {
	image := meta.NewImage()
	read, err := quorum.ReadCopy(t, dir, func(first int64, values [][]byte) error {
		return replay(image, first, values)
	})
	if err != nil {
		return Copy{}, fmt.Errorf("read %s: %w", dir, err)
	}
	c := Copy{Path: dir, Copy: read}
	for r := range image.Records() {
		c.Records = append(c.Records, meta.Encode(nil, r))
	}
	return c, nil
}

// replay applies encoded records to an image. If one does not fit, the error wraps quorum.ErrLost.
func replay(image *meta.Image, first int64, values [][]byte) error {
	for i, value := range values {
		r, err := meta.Decode(value)
		if err != nil {
			return fmt.Errorf("record %d: %w", first+int64(i), err)
		}
		if err := image.Replay(first+int64(i), r); err != nil {
			return fmt.Errorf("%w: %w", quorum.ErrLost, err)
		}
	}
	return nil
}

// IsEmpty reports whether the node has no files.
func (s *Survey) IsEmpty() bool {
	return s.ClusterID == "" && len(s.Copies) == 0 && !s.hasLogs()
}

func (s *Survey) hasLogs() bool {
	return slices.ContainsFunc(s.LogDirs, func(d LogDir) bool { return len(d.Logs) > 0 })
}

// current returns the metadata log that the node uses, or nil.
func (s *Survey) current() *Copy {
	at := slices.IndexFunc(s.Copies, func(c Copy) bool { return c.IsCurrent })
	if at < 0 {
		return nil
	}
	return &s.Copies[at]
}

// dir returns the log directory with an id, or nil.
func (s *Survey) dir(id env.UUID) *LogDir {
	at := slices.IndexFunc(s.LogDirs, func(d LogDir) bool { return d.ID == id })
	if at < 0 || id.IsZero() {
		return nil
	}
	return &s.LogDirs[at]
}
