package logdir

import (
	"cmp"
	"fmt"
	"path"
	"strconv"
	"strings"

	"odradek/node/env"
	"odradek/node/storage/diskio"
	"odradek/node/storage/journal"
	"odradek/node/storage/manifest"
	"odradek/node/storage/recovery"
)

// FindNewerFormat returns an error that wraps diskio.ErrNewerFormat if a log directory has a finalized level above
// latestLevel, or a file of a newer format. It only reads, and ignores what is missing or damaged. It looks into
// the directories of partitions only if withPartitions is set.
func FindNewerFormat(t *env.Task, dir string, latestLevel int16, withPartitions bool) error {
	for _, name := range []string{MetaPropertiesFile, MetaPropertiesCopyFile} {
		if err := findNewerProperties(t, path.Join(dir, name), latestLevel); err != nil {
			return err
		}
	}
	for _, e := range t.Do(env.Disk{Kind: env.List, Path: dir}).Entries {
		var err error
		switch file := path.Join(dir, e.Name); {
		case e.Dir && withPartitions:
			err = recovery.CheckVersions(file, diskio.ListNames(t, file).Entries)
		case e.Name == manifest.FileName:
			err = cmp.Or(findNewerMagic(t, file, manifest.Magic), findNewerEntries(t, file))
		case !e.Dir && journal.IsFile(e.Name):
			err = findNewerMagic(t, file, journal.Magic)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// findNewerProperties checks the version and the level in meta.properties.
func findNewerProperties(t *env.Task, file string, latestLevel int16) error {
	text, _ := diskio.ReadFile(t, file)
	for line := range strings.Lines(string(text)) {
		key, value, _ := strings.Cut(line, "=")
		n, _ := strconv.Atoi(strings.TrimSpace(value))
		key = strings.TrimSpace(key)
		switch {
		case key == "version" && n > 1:
			return diskio.NewerVersion(file, n)
		case key == levelKey && n > int(latestLevel):
			return fmt.Errorf("%s has the finalized level %d, %w", file, n, diskio.ErrNewerFormat)
		}
	}
	return nil
}

// findNewerMagic checks a file that begins with a magic string, whose last character is the version.
func findNewerMagic(t *env.Task, file, magic string) error {
	head, last := string(diskio.Peek(t, file, 0, len(magic))), len(magic)-1
	if len(head) == len(magic) && head[:last] == magic[:last] && head[last] > magic[last] && head[last] <= '9' {
		return diskio.NewerVersion(file, int(head[last]-'0'))
	}
	return nil
}

// findNewerEntries checks the entries of a manifest.
func findNewerEntries(t *env.Task, file string) error {
	if b, _ := diskio.ReadFile(t, file); manifest.HasUnknownEntry(b) {
		return fmt.Errorf("%s has an entry of an unknown kind, %w", file, diskio.ErrNewerFormat)
	}
	return nil
}
