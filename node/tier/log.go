package tier

import (
	"errors"
	"fmt"
	"sort"
	"time"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/storage/diskio"
)

// Log is one version of the remote log of a partition. With a Task its methods wait for the store. Without one they
// return ErrPending, and can be called again after OnLoaded.
type Log struct {
	*meta.RemoteLog
	Key      meta.PartitionKey
	Client   *Client
	Requests Requests

	Task     *env.Task
	Deadline time.Duration // of the Task; 0: none
	OnLoaded func()        // the same for all readers of a partition
}

// ErrDeadline means that the store has not answered before Log.Deadline.
var ErrDeadline = errors.New("the store has not answered in time")

// span is a range of an object that has a checksum.
type span struct {
	object   *meta.RemoteObject
	position int64 // from the beginning of the page or segment
	size     int32
	checksum uint32
	decode   func([]byte, *meta.RemoteObject) (any, error)
}

// offset returns the position in the object of the store, which may be a pack.
func (s *span) offset() int64 { return int64(s.object.Position) + s.position }

func (s *span) key() itemKey { return itemKey{s.object.Version, s.object.Nonce, s.offset()} }

func pageSpan(page *meta.RemoteObject) span {
	decode := func(b []byte, o *meta.RemoteObject) (any, error) { return DecodePage(b, o) }
	return span{page, 0, page.IndexBytes, page.Checksum, decode}
}

func indexSpan(segment *meta.RemoteObject) span {
	decode := func(b []byte, o *meta.RemoteObject) (any, error) { return decodeIndex(b, o) }
	return span{segment, segment.Bytes, segment.IndexBytes, segment.Checksum, decode}
}

func blockSpan(segment *meta.RemoteObject, b *block) span {
	asIs := func(b []byte, _ *meta.RemoteObject) (any, error) { return b, nil }
	return span{segment, int64(b.Position), b.Size, b.Checksum, asIs}
}

// startLoad adds a span to the cache.
func (l *Log) startLoad(s span) *item {
	key, requests := KeyOf(l.Key, s.object), l.Requests
	x := &item{key: s.key(), bytes: int64(s.size) + itemOverhead}
	x.load = func(t *env.Task) (value any, err error) {
		done, err := requests.Do(t, env.Store{Kind: env.GetObject, Key: key, Off: s.offset(), Len: int(s.size)})
		if err == nil {
			value, err = s.verify(key, done.Data)
		}
		for _, traffic := range requests.Traffic {
			traffic.Fetch.add(len(done.Data), err)
		}
		if err != nil {
			return nil, fmt.Errorf("the object with the offsets %d to %d: %w", s.object.Base, s.object.End-1, err)
		}
		return value, nil
	}
	l.Client.add(x)
	return x
}

// verify checks and decodes the bytes of the span.
func (s *span) verify(key string, data []byte) (value any, err error) {
	err = ErrDamaged
	if len(data) == int(s.size) && diskio.Checksum(data) == s.checksum {
		value, err = s.decode(data, s.object)
	}
	if err != nil {
		return nil, fmt.Errorf("%s at byte %d: %w", key, s.offset(), err)
	}
	return value, nil
}

// get returns the decoded content of a span.
func get[T any](l *Log, s span) (value T, err error) {
	x := l.Client.lookup(s.key())
	if x == nil && l.Task == nil && l.Client.isOverloaded() {
		return value, ErrPending
	}
	if x == nil {
		x = l.startLoad(s)
	}
	l.Client.setUsed(x)
	if x.element == nil {
		if err := l.await(x); err != nil {
			return value, err
		}
	}
	if x.err != nil {
		return value, x.err
	}
	return x.value.(T), nil
}

// await waits for the end of a load.
func (l *Log) await(x *item) error {
	t, deadline := l.Task, l.Deadline
	if t == nil {
		x.onLoaded = l.OnLoaded
		return ErrPending
	}
	err := t.Await(func() bool { return x.element != nil || (deadline > 0 && t.Now().Mono >= deadline) })
	if err == nil && x.element == nil {
		return ErrDeadline
	}
	return err
}

// page returns the objects that a page lists. They must not be changed.
func (l *Log) page(o *meta.RemoteObject) ([]meta.RemoteObject, error) {
	return get[[]meta.RemoteObject](l, pageSpan(o))
}

func (l *Log) index(segment *meta.RemoteObject) (*index, error) {
	return get[*index](l, indexSpan(segment))
}

// batches returns the bytes of a block. They must not be changed.
func (l *Log) batches(segment *meta.RemoteObject, b *block) ([]byte, error) {
	return get[[]byte](l, blockSpan(segment, b))
}

// search returns the first segment for which isAtOrAfter holds, or nil. That must also hold for all later segments,
// and for a page if it holds for its last segment.
func (l *Log) search(isAtOrAfter func(*meta.RemoteObject) bool) (*meta.RemoteObject, error) {
	objects := l.Roots()
	if len(objects) == 0 || !isAtOrAfter(&l.List) {
		return nil, nil
	}
	for {
		o := &objects[sort.Search(len(objects)-1, func(i int) bool { return isAtOrAfter(&objects[i]) })]
		if o.Level <= 0 {
			return o, nil
		}
		var err error
		objects, err = l.page(o)
		if err != nil {
			return nil, err
		}
	}
}

// segmentAt returns the first segment that ends after an offset, or nil.
func (l *Log) segmentAt(offset int64) (*meta.RemoteObject, error) {
	return l.search(func(o *meta.RemoteObject) bool { return o.End > offset })
}
