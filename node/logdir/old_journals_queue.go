package logdir

import (
	"odradek/node/storage/journal"
	"odradek/node/storage/manifest"
)

// replayQueue has the logs in the old journals of one directory, and decides in which order they are replayed.
type replayQueue struct {
	dir        *Dir
	contents   journal.Contents
	logs       []*journalLog // one for each name
	byName     map[string]*journalLog
	urgent     []*journalLog // logs that a shard waits for
	position   int           // all logs before this index are started
	active     int           // number of replays in progress
	isRemoving bool          // the journals are being deleted
}

// journalLog is a log of which the journals contain records. It has several parts if topics with
// the same name were created after one another.
type journalLog struct {
	parts      []*journal.Records // records by topic id
	isStarted  bool               // the replay has started
	isDone     bool               // the replay has ended
	isComplete bool               // the log is idle and contains all these records already, see skipComplete
	waiters    []func()           // of shards that want to open the log
}

// newReplayQueue groups the contents by log. It also returns the end offset of each log in the journals.
func newReplayQueue(d *Dir, contents journal.Contents) (*replayQueue, JournalEnds) {
	q, ends := &replayQueue{dir: d, contents: contents, byName: map[string]*journalLog{}}, JournalEnds{}
	for _, x := range contents.Logs {
		l := q.byName[x.Name]
		if l == nil {
			l = &journalLog{}
			q.byName[x.Name], q.logs = l, append(q.logs, l)
		}
		l.parts = append(l.parts, x)
		ends[x.Name] = max(ends[x.Name], x.DurableEnd)
		if n := len(x.Batches); n > 0 {
			ends[x.Name] = max(ends[x.Name], x.Batches[n-1].NextOffset())
		}
	}
	return q, ends
}

// skipComplete excludes idle logs from the replay. They already contain everything that a journal has of them.
func (q *replayQueue) skipComplete(idle map[string]manifest.IdleLog) {
	for _, l := range q.logs {
		if _, isIdle := idle[l.parts[0].Name]; isIdle {
			l.isStarted, l.isDone, l.isComplete = true, true, true
		}
	}
}

// await moves a log to the front, and calls done when it may be opened.
func (q *replayQueue) await(name string, done func()) {
	l := q.byName[name]
	if l == nil || (l.isDone && l.canOpenEarly()) {
		done()
		return
	}
	l.waiters = append(l.waiters, done)
	q.urgent = append(q.urgent, l)
}

// next returns the next log to replay, which then counts as started, or nil if none is left.
func (q *replayQueue) next() *journalLog {
	for len(q.urgent) > 0 || q.position < len(q.logs) {
		var l *journalLog
		if len(q.urgent) > 0 {
			l, q.urgent = q.urgent[0], q.urgent[1:]
		} else {
			l = q.logs[q.position]
			q.position++
		}
		if !l.isStarted {
			l.isStarted = true
			return l
		}
	}
	return nil
}

// canOpenEarly reports whether the log may be opened before the journals are deleted.
func (l *journalLog) canOpenEarly() bool {
	return l.isComplete || (len(l.parts) == 1 && l.parts[0].InSegments)
}

// notifyWaiters lets the shards open the log.
func (l *journalLog) notifyWaiters() {
	for _, done := range l.waiters {
		done()
	}
	l.waiters = nil
}
