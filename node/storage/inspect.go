package storage

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"

	"odradek/node/env"
	"odradek/node/storage/diskio"
	"odradek/node/storage/journal"
	"odradek/node/storage/manifest"
	"odradek/node/storage/recovery"
)

// LogSummary says how far the files of a log reach. It predicts what the next start will find.
type LogSummary = recovery.Summary

// InspectLogs summarizes the logs in a log directory of a stopped node, by name. id is that of the directory.
// It also returns the storage marks of the manifest. It changes no file, see recovery.Inspect.
func InspectLogs(t *env.Task, dir string, id env.UUID) (logs []LogSummary, marks [2]env.UUID, err error) {
	list := t.Do(env.Disk{Kind: env.List, Path: dir})
	if list.Err != nil {
		return nil, marks, fmt.Errorf("list %s: %w", dir, list.Err)
	}
	expected, marks, err := ExpectedLogs(t, dir)
	if err != nil {
		return nil, marks, err
	}
	names, journalFiles := slices.Sorted(maps.Keys(expected)), []string(nil)
	for _, e := range list.Entries {
		if !e.Dir && journal.IsFile(e.Name) {
			journalFiles = append(journalFiles, e.Name)
		} else if e.Dir && !IsRenamed(e.Name) {
			names = append(names, e.Name)
		}
	}
	journals, err := journal.Load(t, dir, id, journalFiles)
	if err != nil {
		return nil, marks, err
	}
	journaled := map[string][]*journal.Records{}
	for _, x := range journals.Logs {
		journaled[x.Name] = append(journaled[x.Name], x)
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		s, err := recovery.Inspect(t, path.Join(dir, name), expected[name], journaled[name])
		if err != nil {
			return nil, marks, fmt.Errorf("read %s: %w", path.Join(dir, name), err)
		}
		if !s.TopicID.IsZero() {
			s.HasLostSynced = s.HasLostSynced || journals.Damaged
			logs = append(logs, s)
		}
	}
	return logs, marks, nil
}

// ExpectedLogs returns what the manifest of a log directory says about its logs, by name, and its storage marks.
func ExpectedLogs(t *env.Task, dir string) (logs map[string]manifest.ExpectedLog, marks [2]env.UUID, err error) {
	file, err := diskio.ReadFile(t, path.Join(dir, manifest.FileName))
	if err != nil && !errors.Is(err, env.ErrNotExist) {
		return nil, marks, err
	}
	m, _ := manifest.Read(file)
	for _, name := range slices.Sorted(maps.Keys(m.Idle)) {
		m.SetChanged(name)
	}
	return m.Expected, m.StorageMarks, nil
}
