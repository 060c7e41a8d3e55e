package delivery

import (
	"cmp"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/record"
	"odradek/node/replicas"
	"odradek/node/share"
)

const (
	readBytes = 256 << 10
	maxKeys   = 32 << 10              // offsets of one read for which keys are kept: a batch may have millions
	readPause = 20 * time.Millisecond // after a read without records, for example while the object store loads them
)

// reader is the state of a leader's reads. There is one at a time.
type reader struct {
	cache    cache
	waiting  []func(error) // for the read in flight
	isPaused bool
}

// read adds the batches from an offset on to the cache, or waits for the read in flight. So done has to look for its
// offset again. It may be called before read returns.
func (l *leader) read(from int64, done func(error)) {
	l.reader.waiting = append(l.reader.waiting, done)
	if len(l.reader.waiting) > 1 {
		return
	}
	var c chunk
	size := cmp.Or(l.all.Out.Knobs.ShareReadBytes, readBytes)
	l.scope.Start(func(t *env.Task) error {
		batches, err := replicas.ReadBatches(t, l.replica, from, size, l.settings.isReadCommitted)
		if err != nil {
			return err
		}
		c = newChunk(from, batches)
		if l.settings.IsOrdered {
			return l.readKeys(t, &c)
		}
		return nil
	}, func(err error) { l.readDone(c, err) })
}

func (l *leader) readDone(c chunk, err error) {
	if err == nil && len(c.batches) > 0 {
		l.reader.cache.add(&l.all.memory, c, l.all.maxBatchBytes())
		l.Changed()
	} else {
		l.reader.isPaused = true
		l.scope.After(readPause, func() {
			l.reader.isPaused = false
			l.Changed()
		})
	}
	if errors.Is(err, kerr.OffsetOutOfRange) { // retention was faster
		err = nil
	}
	l.reader.release(err)
}

// release passes the result of the read to those that wait for it.
func (r *reader) release(err error) {
	waiting := r.waiting
	r.waiting = nil
	for _, done := range waiting {
		done(err)
	}
}

// abandonRead fails the read that has ended with the leader. Those that wait for it may start the next leader, so they
// continue when the caller has returned.
func (l *leader) abandonRead() {
	if len(l.reader.waiting) > 0 {
		l.all.After(0, func() { l.reader.release(machine.ErrScopeEnded) })
	}
}

// readKeys sets the keys of a chunk, and shortens it to maxKeys of them.
func (l *leader) readKeys(t *env.Task, c *chunk) error {
	left := int64(maxKeys)
	for i := range c.batches {
		b := &c.batches[i]
		if b.Data == nil {
			continue
		}
		b.To = min(b.To, b.From+left)
		b.Keys = make([]share.Key, b.To-b.From)
		err := l.eachRecord(t, b, func(r *record.Reader) error {
			key, err := r.KeyID()
			b.Keys[r.Offset-b.From] = share.KeyOf(key)
			return err
		})
		if err != nil {
			return err
		}
		c.bytes += 8 * len(b.Keys)
		left -= b.To - b.From
		if left == 0 {
			c.batches = c.batches[:i+1]
			break
		}
	}
	return nil
}

// eachRecord calls visit for the records in the range of a batch. It may begin again with the first.
func (l *leader) eachRecord(t *env.Task, b *share.Batch, visit func(*record.Reader) error) error {
	return l.runPaced(t, len(b.Data), func(c *record.Compressor) error {
		for r, err := range record.Read(b.Data, record.Budget{Compressor: c}) {
			if err == nil && r.Offset >= b.From && r.Offset < b.To {
				err = visit(r)
			}
			if err != nil || r.Offset >= b.To-1 {
				return err
			}
		}
		return nil
	})
}

// runPaced works on a batch of a size in short steps.
func (l *leader) runPaced(t *env.Task, size int, work func(*record.Compressor) error) error {
	return l.all.replicas.Pacer().RunWithinQuota(t, size, l.scope.HasEnded, work)
}
