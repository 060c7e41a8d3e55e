package replicas

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/message"
)

// Close closes all logs and then the journals, and calls done. Logs with the most records that are
// not durable come first.
func (s *Set) Close(done func(message.StopReport)) {
	s.shard.stopping = true
	c := &logCloser{
		shard:    s.shard,
		left:     slices.Collect(s.replicas.openLogs()),
		deadline: s.Now.Mono + message.MaxSaveTime,
		report:   message.StopReport{ManifestEntries: message.EntriesByDir{}},
	}
	slices.SortStableFunc(c.left, func(a, b *Replica) int {
		return cmp.Compare(b.log.End()-b.log.Durable(), a.log.End()-a.log.Durable())
	})
	for _, r := range c.left {
		r.notifyOwner()
		r.partition.Close(kerr.NotLeaderForPartition)
	}
	c.done = func() {
		if c.report.UnsavedLogs > 0 {
			s.Out.Logf(env.Warn, "%d logs could not be saved within the time limit of a shutdown. "+
				"The next start reads their last segments again", c.report.UnsavedLogs)
		}
		s.journals.close(func(err error) {
			c.report.Err = errors.Join(append(c.errs, err)...)
			done(c.report)
		})
	}
	c.closeNext()
}

// logCloser closes the logs of a shard, a few at a time.
type logCloser struct {
	shard       *shard
	left        []*Replica
	deadline    time.Duration // logs with unsaved records are abandoned after it
	active      int           // logs that are being closed
	closingNext bool          // closeNext is running
	errs        []error       // results of the closed logs
	report      message.StopReport
	done        func()
}

// closeNext closes more logs, and calls done after the last one.
func (c *logCloser) closeNext() {
	if c.closingNext {
		return // called by a log that was closed at once
	}
	c.closingNext = true
	for c.active < cmp.Or(c.shard.Out.Knobs.ParallelCloses, maxParallelCloses) && len(c.left) > 0 {
		r := c.left[0]
		c.left = c.left[1:]
		if r.state.isRemoved() { // its deletion closes the log
			continue
		}
		c.active++
		close := r.log.Close
		if r.log.BytesToRecover() > 0 && c.shard.Now.Mono > c.deadline {
			c.report.UnsavedLogs++
			close = r.log.CloseWithoutSaving
		}
		c.shard.Start(close, func(err error) {
			if !r.state.isRemoved() { // a deletion interrupts the last checkpoint, and reports its own errors
				c.addResult(r, err)
			}
			c.active--
			c.closeNext()
		})
	}
	c.closingNext = false
	if c.active == 0 {
		c.done()
	}
}

// addResult adds a closed log to the report.
func (c *logCloser) addResult(r *Replica, err error) {
	c.errs = append(c.errs, err)
	entry := r.files.updateManifestEntry(r.partition, r.log)
	if idle, ok := r.idleLog(); err == nil && ok && !idle.TopicID.IsZero() && r.isUnused() {
		entry = idle.Entry(r.files.name)
	}
	c.report.ManifestEntries[r.files.dir.Path] = append(c.report.ManifestEntries[r.files.dir.Path], entry...)
}

// maxParallelCloses is how many logs are closed beside one another.
const maxParallelCloses = 256
