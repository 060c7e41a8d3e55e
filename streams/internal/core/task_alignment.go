package core

// A task that reads a repartition topic keeps the records of fast senders in memory until the slowest
// one has caught up. So a sender pauses when it has written a part of Worker.bufferBytes that is ahead
// of the slowest sender to the same topic.
//
// This cannot deadlock. Take the tasks with the lowest position, and of them one in the earliest stage.
// All that it has written is at or before its position, so it does not pause. The senders that it reads
// are ahead of it, and publish that with their next commit. It always fetches a lane that it waits for.

// sentBytes is what a task has written to repartition topics in one turn, up to a position.
type sentBytes struct {
	upTo  Position
	bytes int
}

// alignment is the records of a task that its receivers may have to keep.
type alignment struct {
	peers   []TaskID // the other senders to its repartition topics
	sent    []sentBytes
	bytes   int // the sum of sent and current
	current int // bytes of the running turn
}

func (t *Task) countSent(r *Record) {
	if a := &t.alignment; len(a.peers) > 0 {
		a.bytes += queuedBytes(r)
		a.current += queuedBytes(r)
	}
}

func (t *Task) isFarAhead() bool {
	return t.alignment.bytes > t.worker.bufferBytes()/(len(t.alignment.peers)+1)
}

// align forgets the records that all peers have passed.
func (t *Task) align() {
	a := &t.alignment
	if a.current > 0 {
		a.sent, a.current = append(a.sent, sentBytes{t.now, a.current}), 0
	}
	if len(a.sent) == 0 {
		return
	}
	slowest := t.now
	for _, id := range a.peers {
		if at := t.worker.progressOf(id).position; at.isBefore(slowest) {
			slowest = at
		}
	}
	for len(a.sent) > 0 && !slowest.isBefore(a.sent[0].upTo) {
		a.bytes -= a.sent[0].bytes
		a.sent = a.sent[1:]
	}
}

// bufferBytes returns how much all senders to a repartition topic may be ahead of the slowest one.
func (w *Worker) bufferBytes() int { return 4 * w.CacheBytes }
