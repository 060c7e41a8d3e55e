package partition

import "slices"

// Watcher is notified once, of the next change that a fetch may wait for.
type Watcher interface{ Changed() }

// watchlist holds watchers until the next change.
type watchlist struct{ list []Watcher }

// add adds a watcher, unless it is in the list.
func (l *watchlist) add(w Watcher) {
	if !slices.Contains(l.list, w) {
		l.list = append(l.list, w)
	}
}

// remove removes a watcher.
func (l *watchlist) remove(w Watcher) {
	if i := slices.Index(l.list, w); i >= 0 {
		l.list = slices.Delete(l.list, i, i+1)
	}
}

// notify calls and removes all watchers.
func (l *watchlist) notify() {
	due := l.list
	l.list = nil
	for _, w := range due {
		w.Changed()
	}
}

// Watch registers the watcher of a consumer's fetch. It is notified once, when the high watermark
// or the role of the replica changes, or the log fails.
func (p *Partition) Watch(w Watcher) { p.watchers.add(w) }

// WatchWritten registers the watcher of a follower's fetch. It is notified once, of the changes
// that Watch lists, and when there are more records for followers.
func (p *Partition) WatchWritten(w Watcher) { p.followerWatchers.add(w) }

// Unwatch removes a watcher.
func (p *Partition) Unwatch(w Watcher) {
	p.watchers.remove(w)
	p.followerWatchers.remove(w)
}

// notifyWatchers notifies the watchers of consumers and followers.
func (p *Partition) notifyWatchers() {
	p.watchers.notify()
	p.followerWatchers.notify()
}

// notifyFollowers notifies the watchers of followers if records were written since the last call.
func (p *Partition) notifyFollowers() {
	if p.Leads() && !p.leading.holdsFollowers && p.log.Written() > p.leading.announcedEnd {
		p.leading.announcedEnd = p.log.Written()
		p.followerWatchers.notify()
	}
}

// HoldFollowers delays the notifications of written records until ReleaseFollowers, or until the end of
// the leader epoch. It reports false, and does nothing, if no follower waits.
func (p *Partition) HoldFollowers() bool {
	p.leading.holdsFollowers = p.Leads() && len(p.followerWatchers.list) > 0
	return p.leading.holdsFollowers
}

// ReleaseFollowers notifies followers of the records that were written since HoldFollowers.
func (p *Partition) ReleaseFollowers() {
	if p.leading.holdsFollowers = false; p.log != nil {
		p.notifyFollowers()
	}
}
