package streams

import "odradek/streams/internal/core"

// present is the time as of which a lookup returns the latest row.
const present = core.Never

// tableHistory has the rows that recent updates have replaced, in the store NAME-history. It lets a
// join find the row as of the time of a record that is out of order, or that a window has held back.
type tableHistory struct {
	replaced joinBuffer // items have the time of the update, and the row before it; that is empty if there was none
}

// keepHistory ensures that lookups can go back a number of milliseconds from the watermark.
func (s *storedTable[K, V]) keepHistory(retention int64) {
	if s.history == nil {
		name := s.out.app.unusedName(s.name + "-history")
		b := bind(NewStore[K, V](name).Codec(s.keys, s.values), s.out, historyKind)
		b.spec.UsesTime, b.spec.NeedsNoPast = true, true
		s.history = &tableHistory{newJoinBuffer(b.spec, 0, 0, 0)}
	}
	buffer := &s.history.replaced
	buffer.retention = max(buffer.retention, retention)
	buffer.width = max(buffer.retention, 1000)
}

// lookupAt returns the row of a key as of a time.
func (s *storedTable[K, V]) lookupAt(t *core.Task, key K, time int64) (r row[V]) {
	encoded := s.keys.encode(t, key)
	if encoded == nil {
		return r
	}
	if s.history != nil && time != present {
		// After an upgrade the table may be ahead of the watermark.
		now, replaced := t.Watermark(), &s.history.replaced
		later := replaced.find(t, nil, encoded, time+1, now+replaced.retention, now)
		if len(later) > 0 && len(later[0].data) == 0 {
			return r
		} else if len(later) > 0 {
			return s.decodeRow(t, later[0].data)
		}
	}
	return s.get(t, encoded)
}

// add notes that an update at a time replaces a row. An outlier counts from the watermark.
func (h *tableHistory) add(t *core.Task, key, old []byte, time int64) {
	h.replaced.add(t, key, item{min(time, t.Origin.At.Time), old}, t.Watermark())
}
