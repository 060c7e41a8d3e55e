package tier

import (
	"cmp"
	"slices"

	"odradek/node/meta"
	"odradek/node/storage"
	"odradek/node/storage/diskio"
)

// pageEntries is how many objects of one level are moved from the root into a page. A million segments need three
// levels, and a root of less than 60 KB.
const pageEntries = 256

// Writer prepares the next version of a remote log. Nothing that it does has an effect until the controller commits
// the result of Finish.
type Writer struct {
	log     *Log
	version int64
	start   int64
	root    []meta.RemoteObject // only the last one may be in a pack
}

// NewWriter returns a writer that begins with the records of a log from an offset on. The log must have a Task.
// version is that of an image in which the log is the current one.
//
// A missing or damaged page of a tiered log stays in the list, so that it can be put back. For a backup it is an error.
func NewWriter(l *Log, version, start int64) (*Writer, error) {
	w := &Writer{log: l, version: version, start: start}
	w.root = slices.DeleteFunc(l.Roots(), func(o meta.RemoteObject) bool { return o.End <= start })
	if len(w.root) == 0 || w.root[0].Level == 0 {
		return w, nil // without a request, so that DeleteRecords gets rid of a damaged list
	}
	if err := w.expand(0); err != nil && (l.Kind == meta.Backup || !IsDamage(err)) {
		return nil, err
	}
	return w, nil
}

// NewUnreadWriter is NewWriter for Replace. It reads no page yet, because the root page may be the damaged object.
func NewUnreadWriter(l *Log, version int64) *Writer {
	return &Writer{log: l, version: version, start: l.Start, root: l.Roots()}
}

// NewEmptyWriter is NewWriter for a version that keeps nothing.
func NewEmptyWriter(l *Log, version, start int64) *Writer {
	return &Writer{log: l, version: version, start: start}
}

// expand replaces an entry of the root, a page, by its entries.
func (w *Writer) expand(at int) error {
	objects, err := w.log.page(&w.root[at])
	if err == nil {
		w.root = slices.Concat(w.root[:at], objects, w.root[at+1:])
	}
	return err
}

// Replace uploads the damaged objects again that lie at or after an offset. sourceOf returns the records of a range.
// It reports whether there were any. Objects that are newer than the report of the damage have replaced others already.
func (w *Writer) Replace(d meta.RemoteDamage, from int64, sourceOf func(from, to int64) Source) (bool, error) {
	isChanged := false
	for at := 0; at < len(w.root); at++ {
		o := w.root[at]
		base := max(o.Base, w.start)
		switch {
		case o.End <= max(d.From, from, w.start) || base >= d.To:
		case base >= max(d.From, from) && o.End <= d.To && o.Version < d.Version:
			later := slices.Clone(w.root[at+1:])
			w.root = w.root[:at]
			end, err := w.Upload(sourceOf(base, o.End), base)
			if err != nil || end != o.End {
				return false, cmp.Or(err, storage.ErrBusy)
			}
			at, w.root, isChanged = len(w.root)-1, append(w.root, later...), true
		case o.Level > 0:
			err := w.expand(at)
			if err == nil {
				at--
			} else if !IsDamage(err) {
				return false, err
			}
		}
	}
	return isChanged, nil
}

// Retention says which of the oldest segments may be deleted.
type Retention struct {
	Before      int64 // those whose RemoteObject.Time is before this, in ms
	ExcessBytes int64 // those that have at most this size together
}

// Covers reports whether all of an object may be deleted, if it is the oldest one.
func (r Retention) Covers(o *meta.RemoteObject) bool {
	return o.Bytes <= r.ExcessBytes || (o.Time() >= 0 && o.Time() < r.Before)
}

// Trim removes the oldest segments, as long as they are before the start or retention covers them.
func (w *Writer) Trim(r Retention) error {
	for len(w.root) > 0 {
		first := &w.root[0]
		switch {
		case first.End <= w.start || (first.Level == 0 && r.Covers(first)):
			r.ExcessBytes -= first.Bytes
			w.start, w.root = max(w.start, first.End), w.root[1:]
		case first.Level == 0:
			return nil
		default:
			if err := w.expand(0); err != nil {
				return err
			}
		}
	}
	return nil
}

// Add appends an uploaded segment to the list.
func (w *Writer) Add(segment meta.RemoteObject) error {
	w.root = append(w.root, segment)
	for entries := cmp.Or(w.log.Task.Out().Knobs.PageEntries, pageEntries); len(w.root) > entries; {
		at := len(w.root) - entries
		if slices.ContainsFunc(w.root[at:], func(o meta.RemoteObject) bool { return o.Level != w.root[at].Level }) {
			break
		}
		page, err := w.putPage(w.root[at:])
		if err != nil {
			return err
		}
		w.root = append(w.root[:at], page)
	}
	return nil
}

// putPage uploads a page that lists some objects.
func (w *Writer) putPage(objects []meta.RemoteObject) (meta.RemoteObject, error) {
	data, page := encodePage(objects), meta.Summarize(objects)
	page.Version, page.Nonce = w.version, w.log.Client.Rand.Int64()
	page.IndexBytes, page.Checksum = int32(len(data)), diskio.Checksum(data)
	return page, w.log.Requests.Create(w.log.Task, KeyOf(w.log.Key, &page), data)
}

// newObject returns an empty object with a new name.
func (w *Writer) newObject(base int64) meta.RemoteObject {
	return meta.RemoteObject{
		Version: w.version, Nonce: w.log.Client.Rand.Int64(), Base: base, End: base, MaxTimestamp: -1,
	}
}

// findOldest removes the segments before the start, and returns the first other one. If its page is missing or
// damaged, the result is RemoteLog.Oldest of the current version, which may end before the start.
func (w *Writer) findOldest() (meta.RemoteObject, error) {
	err := w.Trim(Retention{})
	switch {
	case len(w.root) == 0:
		return meta.RemoteObject{}, err
	case IsDamage(err) && w.root[0].Version < w.version: // otherwise this writer has uploaded the page
		return w.log.Oldest, nil
	}
	return w.root[0], err
}

// Finish uploads the root, and returns the proposal for the controller.
func (w *Writer) Finish(kind meta.RemoteKind) (next meta.RemoteLog, err error) {
	oldest, err := w.findOldest()
	if err != nil {
		return next, err
	}
	var tail meta.RemoteObject
	if last := len(w.root) - 1; last >= 0 && w.root[last].IsInPack() {
		tail, w.root = w.root[last], w.root[:last]
	}
	next = w.log.WithoutTail()
	next.Kind, next.Start, next.List, next.Oldest = kind, w.start, meta.RemoteObject{}, meta.RemoteObject{}
	if len(w.root) > 0 {
		next.Start, next.Oldest = max(w.start, w.root[0].Base), oldest
		next.List, err = w.putPage(w.root)
	}
	if tail.IsInPack() {
		next = next.WithTail(tail)
	}
	return next, err
}
