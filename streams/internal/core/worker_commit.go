package core

import "slices"

// commit is one attempt to commit the work of some tasks.
type commit struct {
	*Worker
	changed []*Task
	offsets Commits
	ends    Offsets // of the changelogs, after the changes
}

func (w *Worker) commitIfDue() error {
	if w.since(w.lastCommit) < w.CommitInterval && w.cacheSize() <= w.CacheBytes+w.CacheBytes/2 {
		return nil
	}
	return w.Commit()
}

// Commit makes the work since the last commit permanent. The disk is written last, so it never
// has a change that may be aborted. If the process ends before that, the changelog has the rest.
func (w *Worker) Commit() error {
	c, err := w.newCommit()
	if err != nil {
		return err
	}
	steps := []func() error{c.writeChangelogs, c.commitAndShrink, c.applyChanges}
	for i := 0; i < len(steps) && len(c.offsets) > 0; i++ {
		if err := steps[i](); err != nil {
			return err
		}
	}
	w.shrinkCaches()
	w.lastCommit = w.Host.Now()
	return nil
}

func (w *Worker) newCommit() (*commit, error) {
	w.refresh()
	c := &commit{Worker: w, offsets: Commits{}}
	for _, t := range w.runningTasks() {
		if t.err != nil {
			return nil, t.err
		}
		hasRead := slices.ContainsFunc(t.inputs, func(in *input) bool { return in.offset() > in.committed })
		if !hasRead && !t.hasWorked && t.progress == t.published {
			continue
		}
		c.changed = append(c.changed, t)
		for _, in := range t.inputs {
			c.offsets[in.partition] = t.checkpoint(in)
		}
	}
	return c, nil
}

func (c *commit) flush() (err error) {
	c.ends, err = c.Client.Flush()
	return err
}

func (c *commit) writeChangelogs() error {
	if !c.ExactlyOnce { // a window must not be deleted before its result is written
		if err := c.flush(); err != nil {
			return err
		}
	}
	err := c.inParallel(c.changed, func(t *Task) {
		t.publishProgress()
		t.stop(t.produce())
		for i := 0; i < len(t.states) && t.err == nil; i++ {
			t.stop(t.states[i].writeChangelog())
		}
	})
	if err != nil {
		return err
	}
	return c.flush()
}

func (s *State) writeChangelog() (err error) {
	t, now := s.task, s.task.Host().Now().UnixMilli()
	write := func(key, value []byte) error { // key is in the task's buffer
		r := Record{Key: t.Keep(key), Value: value, Time: now}
		t.outputs = append(t.outputs, Output{s.changelog, r})
		if len(t.outputs) < turnOutputs {
			return nil
		}
		return t.produce()
	}
	s.changes = s.takeChanges()
	for _, change := range s.changes {
		if err := write(append(t.Buffer(), change.Key...), change.Value); err != nil {
			return err
		}
	}
	s.dropped, err = s.takeDropped(func(key []byte) error { return write(append(t.Buffer(), key...), nil) })
	if err != nil {
		return err
	}
	return t.produce()
}

func (c *commit) commitOffsets() error { return c.Client.Commit(c.offsets) }

// commitAndShrink evicts while it waits for the broker. Evicted changes are still applied before
// the next read.
func (c *commit) commitAndShrink() (err error) {
	c.Host.Parallel(2, func(i int) {
		if i == 0 {
			err = c.commitOffsets()
		} else {
			c.shrinkCaches()
		}
	})
	return err
}

func (c *commit) applyChanges() error {
	return c.inParallel(c.changed, func(t *Task) {
		t.hasWorked = false
		for _, in := range t.inputs {
			in.committed = in.offset()
			t.finishFill(in)
		}
		for _, s := range t.states {
			if len(s.changes) > 0 {
				t.stop(s.apply(s.changes, c.ends[s.changelog]))
				t.stop(s.deleteDropped(s.dropped))
			}
			s.changes, s.dropped = nil, nil
		}
	})
}

func (w *Worker) states() (states []*State) {
	for _, t := range w.tasks {
		states = append(states, t.states...)
	}
	return states
}

func (w *Worker) cacheSize() (size int) {
	for _, s := range w.states() {
		size += s.size
	}
	return size
}

// shrinkCaches evicts from the largest caches until the rest fits. Each pass visits all their
// entries, so it evicts a little more than the excess, and at least a quarter.
func (w *Worker) shrinkCaches() {
	for size := w.cacheSize(); size > w.CacheBytes; size = w.cacheSize() {
		percent := min(max(25, 3+100*(size-w.CacheBytes)/size), 100)
		states := w.states()
		largest := slices.MaxFunc(states, func(a, b *State) int { return a.size - b.size }).size
		states = slices.DeleteFunc(states, func(s *State) bool { return s.size <= largest/2 })
		w.Host.Parallel(len(states), func(i int) { states[i].evictOlder(percent) })
	}
}
