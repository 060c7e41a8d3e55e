package core

// The records of a batch share their memory, and a batch of a repartition topic has those of all senders. A sender
// with few records may be days ahead. Each of its records would keep a whole batch in memory for that time, although
// only the record counts against Worker.bufferBytes. So records that have to wait get memory of their own.

// copyWaiting replaces the records from an offset on by copies, if they are after a position.
func (l *lane) copyWaiting(from int64, after Position) {
	first, size := len(l.queue), 0
	for first > 0 && l.queue[first-1].Offset >= from && after.isBefore(l.queue[first-1].at) {
		first--
		size += len(l.queue[first].Key) + len(l.queue[first].Value)
		for _, h := range l.queue[first].Headers {
			size += len(h.Value)
		}
	}
	waiting := l.queue[first:]
	records, data := make([]Record, len(waiting)), make(arena, 0, size)
	for i, q := range waiting {
		r := &records[i]
		*r = Record{Key: data.copyOf(q.Key), Value: data.copyOf(q.Value), Time: q.Time, Offset: q.Offset}
		for _, h := range q.Headers {
			r.Headers = append(r.Headers, Header{h.Key, data.copyOf(h.Value)})
		}
		waiting[i].Record = r
	}
}

// arena is the memory of several slices.
type arena []byte

// copyOf returns a copy of b in the arena. It is nil only if b is.
func (a *arena) copyOf(b []byte) []byte {
	if b == nil {
		return nil
	}
	start := len(*a)
	*a = append(*a, b...)
	return (*a)[start:len(*a):len(*a)]
}
