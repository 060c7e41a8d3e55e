package logdir

import (
	"errors"
	"iter"

	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/storage/manifest"
)

// Manifests writes the manifest of each log directory. All shards share it. A node that is not a broker has none.
type Manifests struct {
	node    *local.Node
	set     *Set
	writers map[string]*manifest.Writer // by path of the log directory
}

// open reads the manifest of a directory, lets review change it, and writes it again. After a failure the directory
// goes offline. open returns an error only if the task was cancelled.
func (m *Manifests) open(t *env.Task, dir string, review func(found *manifest.Manifest, isReadable bool)) error {
	fail := func(err error) { m.set.Fail(dir, err.Error()) }
	w := &manifest.Writer{Dir: dir, Tasks: &m.node.Tasks, OnFailure: fail}
	err := w.Open(t, review)
	if errors.Is(err, env.ErrCancelled) {
		return err
	}
	if err != nil {
		fail(err)
	}
	m.writers[dir] = w
	return nil
}

// online yields the writers of the directories that are online, in the order of the directories.
func (m *Manifests) online() iter.Seq[*manifest.Writer] {
	return func(yield func(*manifest.Writer) bool) {
		for d := range m.set.online() {
			if w := m.writers[d.Path]; w != nil && !yield(w) {
				return
			}
		}
	}
}

// Add appends entries to the manifest of a directory.
func (m *Manifests) Add(dir string, entries []byte) {
	if w := m.writers[dir]; w != nil {
		w.Add(m.node.Now, entries, m.node.Out)
	}
}

// Replace appends entries, and calls done when they are durable. env.ErrNoSpace means that the manifest only says
// that entries are missing in it.
func (m *Manifests) Replace(dir string, entries []byte, done func(error)) {
	w := m.writers[dir]
	if w == nil {
		done(nil)
		return
	}
	w.ReplaceIdleEntry(m.node.Now, entries, func() {
		switch {
		case m.set.IsOffline(dir): // the entries may not have been written
			done(errors.New("the log directory is offline"))
		case w.IsOutdated():
			done(env.ErrNoSpace)
		default:
			done(nil)
		}
	}, m.node.Out)
}

// close appends the entries of the logs that the shards closed during the shutdown, by path of the log directory.
func (m *Manifests) close(t *env.Task, entries map[string][]byte) (all error) {
	for w := range m.online() {
		all = errors.Join(all, w.Close(t, entries[w.Dir]))
	}
	return all
}
