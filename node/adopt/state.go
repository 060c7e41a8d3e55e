package adopt

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/diskio"
	"odradek/node/storage/recovery"
)

// State says which broker can start on the directories of a node.
type State int

// The states.
const (
	OfKafka State = iota
	Interrupted
	OfOdradek
)

// MarkerFile is in the metadata directory of a node that is Interrupted, and among the kept files of an adopted one. It
// has the ids of the directories that were changed, one on a line.
const MarkerFile = "odradek-adopting"

// bootstrapFile has the first metadata of a cluster. Kafka reads it at every start, before it writes anything.
const bootstrapFile = "bootstrap.checkpoint"

// ReadState returns the state of a node, or an error if it has no data.
func ReadState(t *env.Task, b *config.Broker) (State, error) {
	entries, err := listIfExists(t, b.MetadataDir())
	if err != nil || hasEntry(entries, MarkerFile) {
		return Interrupted, err
	}
	log, err := listIfExists(t, metadataLog(b))
	if err != nil || hasEntry(log, recovery.MetadataFile) {
		return OfKafka, err
	}
	if !hasEntry(entries, logdir.MetaPropertiesCopyFile) || hasEntry(entries, syncedFile) {
		return OfKafka, fmt.Errorf("%s has no metadata log of Kafka or Odradek: set log.dirs and metadata.log.dir as "+
			"they were. A new node needs no adoption, and a cluster with ZooKeeper has to migrate to KRaft first",
			b.MetadataDir())
	}
	return OfOdradek, nil
}

func listIfExists(t *env.Task, dir string) ([]env.Entry, error) {
	entries, err := diskio.List(t, dir)
	if errors.Is(err, env.ErrNotExist) {
		return nil, nil
	}
	return entries, err
}

// begin makes the node Interrupted.
func (p *Plan) begin(t *env.Task) error {
	var ids []byte
	for _, d := range p.dirs {
		ids = fmt.Appendln(ids, d.properties.DirectoryID)
	}
	return diskio.ReplaceFile(t, path.Join(p.config.MetadataDir(), MarkerFile), ids)
}

// checkMarker returns an error unless a directory has the MarkerFile, and the node all directories that it names.
// Otherwise Kafka would get back only some of its files.
func (p *Plan) checkMarker(t *env.Task, dir string) error {
	const remedy = `Set log.dirs and metadata.log.dir as in the last run of "odradek adopt"`
	ids, err := diskio.ReadFile(t, path.Join(dir, MarkerFile))
	if err != nil {
		return fmt.Errorf("%w. %s", err, remedy)
	}
	for id := range strings.FieldsSeq(string(ids)) {
		if !slices.ContainsFunc(p.dirs, func(d *directory) bool { return d.properties.DirectoryID.String() == id }) {
			return fmt.Errorf("the directory with the id %s is missing. %s", id, remedy)
		}
	}
	return nil
}

// keptMetadataDir returns the path of the kept files of the metadata directory.
func keptMetadataDir(b *config.Broker) string {
	return path.Join(b.MetadataDir(), logdir.KeptKafkaFiles)
}

// remove durably removes entries of a directory.
func remove(t *env.Task, dir string, names ...string) error {
	for _, name := range names {
		if err := diskio.Remove(t, dir, name); err != nil {
			return fmt.Errorf("%s: %w", dir, err)
		}
	}
	return diskio.SyncDir(t, dir)
}

// removeIf durably removes the entries of a directory that match.
func removeIf(t *env.Task, dir string, matches func(env.Entry) bool) error {
	entries, err := diskio.List(t, dir)
	if err != nil {
		return err
	}
	var names []string
	for _, e := range entries {
		if matches(e) {
			names = append(names, e.Name)
		}
	}
	return remove(t, dir, names...)
}

// move durably moves an entry to another directory.
func move(t *env.Task, from, to, name string) error {
	return diskio.DoInOrder(t, env.Disk{Kind: env.Rename, Path: path.Join(from, name), To: path.Join(to, name)},
		env.Disk{Kind: env.SyncDir, Path: to}, env.Disk{Kind: env.SyncDir, Path: from})
}

// makeEmptyDir durably replaces a directory by an empty one.
func makeEmptyDir(t *env.Task, dir string) error {
	return diskio.DoInOrder(t, env.Disk{Kind: env.Remove, Path: dir}, env.Disk{Kind: env.Mkdir, Path: dir},
		env.Disk{Kind: env.SyncDir, Path: path.Dir(dir)})
}

// kept returns the path of the directory with Kafka's files.
func (d *directory) kept() string { return path.Join(d.path, logdir.KeptKafkaFiles) }

// kafkaBarrier returns a bootstrapFile with which Kafka does not start, because it lacks metadata.version. Otherwise
// Kafka would take an adopted node for a new one, and delete its partitions.
func kafkaBarrier() ([]byte, error) {
	b := record.NewBuilder(nil)
	b.Append(record.Record{Value: meta.Encode(nil, &meta.NoOpRecord{})})
	return b.Build()
}

func lockKafkaOut(t *env.Task, b *config.Broker) error {
	barrier, err := kafkaBarrier()
	if err != nil {
		return err
	}
	return diskio.ReplaceFile(t, path.Join(b.MetadataDir(), bootstrapFile), barrier)
}

// letKafkaIn restores the bootstrapFile of Kafka. Kafka needs none if it has a metadata log.
func (d *directory) letKafkaIn(t *env.Task) error {
	if err := move(t, d.kept(), d.path, bootstrapFile); !errors.Is(err, env.ErrNotExist) {
		return err
	}
	found, err := diskio.ReadFile(t, path.Join(d.path, bootstrapFile))
	if errors.Is(err, env.ErrNotExist) {
		return nil
	}
	barrier, buildErr := kafkaBarrier()
	if err := errors.Join(err, buildErr); err != nil || !slices.Equal(found, barrier) {
		return err
	}
	return remove(t, d.path, bootstrapFile)
}

// Restore makes an Interrupted node one of Kafka.
func Restore(t *env.Task, b *config.Broker) error {
	p, err := newPlan(t, b)
	if err != nil {
		return err
	}
	if err := p.checkMarker(t, b.MetadataDir()); err != nil {
		return err
	}
	for _, d := range p.dirs {
		if err := d.restore(t); err != nil {
			return err
		}
	}
	for _, d := range p.dirs {
		if err := d.letKafkaIn(t); err != nil {
			return err
		}
		if err := remove(t, d.path, logdir.KeptKafkaFiles); err != nil {
			return err
		}
	}
	return remove(t, b.MetadataDir(), MarkerFile)
}

// restore replaces the files of Odradek by the kept ones, except for the bootstrapFile.
func (d *directory) restore(t *env.Task) error {
	if err := d.discardOwnFiles(t); err != nil {
		return err
	}
	kept, err := listIfExists(t, d.kept())
	for _, e := range kept {
		if err == nil && e.Dir {
			err = remove(t, d.path, e.Name)
		}
		if err == nil && e.Name != bootstrapFile && e.Name != MarkerFile && path.Ext(e.Name) != diskio.TmpSuffix {
			err = move(t, d.kept(), d.path, e.Name)
		}
	}
	return err
}

// ownFiles matches the files of a log directory that Kafka does not have.
const ownFiles = "odradek-*"

// discardOwnFiles removes the files that Kafka does not keep up to date. Later an old journal would bring back
// truncated records, and an old manifest or recovery point would report losses. Files that wait for their deletion are
// removed, too: neither broker knows all such names of the other.
func (d *directory) discardOwnFiles(t *env.Task) error {
	for _, e := range d.entries {
		if _, isPartition := partitionOf(e); !isPartition {
			continue
		}
		err := removeIf(t, path.Join(d.path, e.Name), func(e env.Entry) bool {
			isLeftover := slices.Contains([]string{diskio.TmpSuffix, ".deleted", ".cleaned"}, path.Ext(e.Name))
			return isLeftover || recovery.IsOwnFile(e.Name)
		})
		if err != nil {
			return err
		}
	}
	return removeIf(t, d.path, func(e env.Entry) bool {
		if e.Dir {
			return storage.IsDeleted(e.Name) && storage.RemovalTime(e.Name) != 0
		}
		isOwn, _ := path.Match(ownFiles, e.Name)
		return (isOwn && e.Name != MarkerFile) || path.Ext(e.Name) == diskio.TmpSuffix
	})
}
