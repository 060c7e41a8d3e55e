package logdir

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"path"

	"odradek/node/env"
	"odradek/node/storage/diskio"
	"odradek/node/storage/journal"
)

// MetaPropertiesCopyFile is a copy of meta.properties with a checksum in its last line. Without its
// directory id a voter loses its vote, and a replica its place in the ISR. If that happened to all nodes,
// the cluster would stop although it has all its data.
const MetaPropertiesCopyFile = "odradek-meta.properties"

// encodeCopy returns the text of MetaPropertiesCopyFile.
func (p MetaProperties) encodeCopy() []byte {
	text := p.Encode()
	return fmt.Appendf(text, "# crc32 %d\n", crc32.ChecksumIEEE(text))
}

// WriteMetaProperties durably writes meta.properties of a directory, and then its copy.
func WriteMetaProperties(t *env.Task, dir string, p MetaProperties) error {
	if err := diskio.ReplaceFile(t, path.Join(dir, MetaPropertiesFile), p.Encode()); err != nil {
		return err
	}
	return writeMetaPropertiesCopy(t, dir, p)
}

// writeMetaPropertiesCopy writes the copy. On a full disk it leaves that to the next start.
func writeMetaPropertiesCopy(t *env.Task, dir string, p MetaProperties) error {
	err := diskio.ReplaceFile(t, path.Join(dir, MetaPropertiesCopyFile), p.encodeCopy())
	if errors.Is(err, env.ErrNoSpace) {
		return nil
	}
	return err
}

// parseMetaPropertiesCopy reads the copy, and reports whether it is intact and belongs to the node.
func parseMetaPropertiesCopy(text []byte, node int32) (MetaProperties, bool) {
	p, err := ParseMetaProperties(text)
	isIntact := err == nil && bytes.Equal(text, p.encodeCopy())
	return p, isIntact && p.NodeID == node
}

// PeekMetaProperties returns what loadMetaProperties would, and writes nothing.
func PeekMetaProperties(t *env.Task, dir string, node int32) (MetaProperties, error) {
	p, _, err := readBothCopies(t, dir, node)
	return p, err
}

// loadMetaProperties reads meta.properties of a directory and keeps its copy up to date. If the file
// is missing or damaged, and the copy is intact and belongs to this node, the file is written again.
// Otherwise the error for a missing file is env.ErrNotExist.
func loadMetaProperties(t *env.Task, dir string, node int32) (MetaProperties, error) {
	p, outdated, err := readBothCopies(t, dir, node)
	switch outdated {
	case MetaPropertiesCopyFile:
		return p, writeMetaPropertiesCopy(t, dir, p)
	case MetaPropertiesFile:
		file := path.Join(dir, MetaPropertiesFile)
		t.Out().Logf(env.Warn, "%s is missing or damaged: it is written again from %s", file, MetaPropertiesCopyFile)
		if err := diskio.ReplaceFile(t, file, p.Encode()); !errors.Is(err, env.ErrNoSpace) {
			return p, err
		}
	}
	return p, err
}

// readBothCopies reads meta.properties and its copy. outdated is the name of the file that has to be written
// again, or "".
func readBothCopies(t *env.Task, dir string, node int32) (p MetaProperties, outdated string, err error) {
	file := path.Join(dir, MetaPropertiesFile)
	copyText, err := diskio.ReadFile(t, path.Join(dir, MetaPropertiesCopyFile))
	if err != nil && !errors.Is(err, env.ErrNotExist) {
		return p, "", err
	}
	second, hasCopy := parseMetaPropertiesCopy(copyText, node)
	text, err := diskio.ReadFile(t, file)
	if err != nil && (!hasCopy || !errors.Is(err, env.ErrNotExist)) {
		return p, "", err
	}
	p, err = ParseMetaProperties(text)
	switch {
	case hasCopy && (err != nil || p.hasDamagedID(second)):
		return second, MetaPropertiesFile, nil
	case err != nil:
		return p, "", fmt.Errorf("%s: %w. Restore the file, or delete it: the directory then gets a new id", file, err)
	case p.NodeID != node || (hasCopy && p == second):
		return p, "", nil
	}
	return p, MetaPropertiesCopyFile, nil
}

// directoryIDInJournals returns the id of a directory that has lost meta.properties and its copy, as
// a journal has it; zero if none does. With another id the journals would not be replayed, and they
// may have the only copy of the last records. A directory that was copied from another node has that
// node's MetaPropertiesCopyFile, and gets zero.
func directoryIDInJournals(t *env.Task, dir string) (env.UUID, error) {
	text, err := diskio.ReadFile(t, path.Join(dir, MetaPropertiesCopyFile))
	if err != nil && !errors.Is(err, env.ErrNotExist) {
		return env.UUID{}, err
	}
	if p, err := ParseMetaProperties(text); err == nil && bytes.Equal(text, p.encodeCopy()) {
		return env.UUID{}, nil
	}
	list := t.Do(env.Disk{Kind: env.List, Path: dir})
	for _, e := range list.Entries {
		if e.Dir || !journal.IsFile(e.Name) {
			continue
		}
		file, err := diskio.ReadFile(t, path.Join(dir, e.Name))
		if id, ok := journal.DirectoryID(file); ok || err != nil {
			return id, err
		}
	}
	return env.UUID{}, list.Err
}

// hasDamagedID reports whether the cluster id or the directory id is a damaged form of that in the copy.
func (p MetaProperties) hasDamagedID(second MetaProperties) bool {
	return diskio.IsDamagedID(p.ClusterID, second.ClusterID) ||
		diskio.IsDamagedID(p.DirectoryID.String(), second.DirectoryID.String())
}
