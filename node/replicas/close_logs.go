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
	s.stopping = true
	c := &logCloser{s: s, left: slices.Collect(s.openLogs()), deadline: s.Now.Mono + message.MaxSaveTime, report: message.StopReport{ManifestEntries: message.EntriesByDir{}}}
	slices.SortStableFunc(c.left, func(a, b *Replica) int { return cmp.Compare(b.undurableRecords(), a.undurableRecords()) })
	for _, r := range c.left {
		r.s.owner.ReplicaChanged(r)
		r.partition.Close(kerr.NotLeaderForPartition)
	}
	c.done = func() {
		if c.report.UnsavedLogs > 0 {
			s.Out.Logf(env.Warn, "%d logs could not be saved within the time limit of a shutdown. The next start reads their last segments again", c.report.UnsavedLogs)
		}
		s.closeJournals(func(err error) {
			c.report.Err = errors.Join(c.report.Err, err)
			done(c.report)
		})
	}
	c.closeNext()
}

// undurableRecords returns the number of records that are lost if the log is not saved.
func (r *Replica) undurableRecords() int64 { return r.log.End() - r.log.Durable() }

// logCloser closes the logs of a shard, a few at a time.
type logCloser struct {
	s           *Set
	left        []*Replica
	deadline    time.Duration // logs with unsaved records are abandoned after it
	active      int           // logs that are being closed
	closingNext bool          // closeNext is running
	report      message.StopReport
	done        func()
}

// closeNext closes more logs, and calls done after the last one.
func (c *logCloser) closeNext() {
	if c.closingNext {
		return // called by a log that was closed at once
	}
	c.closingNext = true
	for c.active < cmp.Or(c.s.Out.Knobs.ParallelCloses, maxParallelCloses) && len(c.left) > 0 {
		r := c.left[0]
		c.left = c.left[1:]
		c.active++
		close := r.log.Close
		if r.log.BytesToRecover() > 0 && c.s.Now.Mono > c.deadline {
			c.report.UnsavedLogs++
			close = r.log.CloseWithoutSaving
		}
		c.s.Start(close, func(err error) {
			c.report.Err = errors.Join(c.report.Err, err)
			entry := r.updateManifestEntry()
			if rest, ok := r.idleLog(); err == nil && ok && !rest.TopicID.IsZero() && r.isUnused() {
				entry = rest.Entry(r.name())
			}
			c.report.ManifestEntries[r.dir.Path] = append(c.report.ManifestEntries[r.dir.Path], entry...)
			c.active--
			c.closeNext()
		})
	}
	if c.closingNext = false; c.active == 0 {
		c.done()
	}
}

// maxParallelCloses is how many logs are closed beside one another.
const maxParallelCloses = 256
