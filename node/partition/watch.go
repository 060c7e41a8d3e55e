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

// watchers are the fetches that wait for a change of a replica.
type watchers struct {
	consumers watchlist // notified when records are committed
	followers watchlist // notified when records are written
}

// notifyAll notifies the watchers of consumers and followers.
func (w *watchers) notifyAll() {
	w.consumers.notify()
	w.followers.notify()
}

// Watch registers the watcher of a consumer's fetch. It is notified once, when the high watermark
// or the role of the replica changes, or the log fails.
func (p *Partition) Watch(w Watcher) { p.watchers.consumers.add(w) }

// WatchWritten registers the watcher of a follower's fetch. It is notified once, of the changes
// that Watch lists, and when there are more records for followers.
func (p *Partition) WatchWritten(w Watcher) { p.watchers.followers.add(w) }

// Unwatch removes a watcher.
func (p *Partition) Unwatch(w Watcher) {
	p.watchers.consumers.remove(w)
	p.watchers.followers.remove(w)
}
