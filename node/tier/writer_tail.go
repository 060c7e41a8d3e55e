package tier

import (
	"cmp"
	"slices"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/probe"
)

// Sizes in bytes. Larger ones save requests and objects, but more bytes are uploaded repeatedly.
const (
	tailBytes  = 128 << 10 // of a tail
	mergeBytes = 1 << 20   // of the last segments that are uploaded again with the next records
)

// withinSegment returns one of these sizes, or less if the simulator has made segments small.
func withinSegment(t *env.Task, size int) int {
	return min(size, cmp.Or(t.Out().Knobs.RemoteSegmentBytes, SegmentBytes)/2)
}

// Tail is the next tail of a log, before its upload.
type Tail struct {
	log     *Log
	segment segmentBuilder
}

// ReadTail reads all records of a source from an offset on, which must be where the present tail begins, if the log has
// one. It returns nil if they are too large for a tail. For version see NewWriter.
func ReadTail(l *Log, version int64, source Source, from int64) (*Tail, error) {
	s := segmentBuilder{object: meta.RemoteObject{Version: version, Base: from, End: from, MaxTimestamp: -1}}
	limit := withinSegment(l.Task, tailBytes)
	v, err := source.Read(l.Task, nil, from, limit)
	if err != nil || source.Remaining(v.End) > 0 {
		return nil, err
	}
	s.addBlock(&v)
	s.finish(source.Producers(v.End))
	s.ensureTime(l.Task)
	if len(s.data) > limit {
		return nil, nil
	}
	return &Tail{l, s}, nil
}

// Upload uploads the tail in a pack, and returns the proposal for the controller. The pages stay as they are.
func (t *Tail) Upload(kind meta.RemoteKind) (meta.RemoteLog, error) {
	if err := t.log.putInPack(&t.segment); err != nil {
		return meta.RemoteLog{}, err
	}
	next := t.log.WithoutTail()
	next.Kind = kind
	return next.WithTail(t.segment.object), nil
}

// Rewind prepares an Upload of the records from next on, and returns the offset at which it has to begin instead.
// It removes the tail, and the small segments before it that begin at or after mergeFrom, so that they become one
// segment with the new records. The Source must have the same records as the store from localFrom on. A tail that
// begins before that is copied into an object of its own.
//
// The result of Finish must not be committed unless the Upload has reached next.
func (w *Writer) Rewind(next, localFrom, mergeFrom int64) (int64, error) {
	for room := int64(withinSegment(w.log.Task, mergeBytes)); len(w.root) > 0; {
		last := w.root[len(w.root)-1]
		base := max(last.Base, w.start)
		isLocal := last.End == next && base >= localFrom
		isSmall := last.Level == 0 && last.Bytes <= room && base >= mergeFrom
		switch {
		case last.IsInPack() && !isLocal:
			probe.Reach("tier: a tail is copied out of its pack, because the disks no longer have it")
			return next, w.copyTail()
		case !last.IsInPack() && (!isLocal || !isSmall):
			return next, nil
		}
		next, room, w.root = base, room-last.Bytes, w.root[:len(w.root)-1]
	}
	return next, nil
}

// copyTail replaces the tail by a copy that is in no pack.
func (w *Writer) copyTail() error {
	l, tail := w.log, w.root[len(w.root)-1]
	s := segmentBuilder{object: tail}
	s.object.Version, s.object.Nonce, s.object.Position = w.version, l.Client.Rand.Int64(), 0
	x, err := l.index(&tail)
	if err != nil {
		return err
	}
	for i := range x.blocks {
		batches, err := l.batches(&tail, &x.blocks[i])
		if err != nil {
			return err
		}
		s.data = append(s.data, batches...)
	}
	var snapshot []byte
	err = Retry(func() error {
		known, err := l.Producers()
		if err == nil {
			snapshot = known.Encode(nil)
		}
		return err
	})
	if err != nil && !IsDamage(err) { // a damaged snapshot must not stop the uploads: no audit would report it
		return err
	}
	s.index = index{blocks: x.blocks, epochs: x.epochs, aborted: slices.Clone(x.aborted)}
	s.finish(snapshot)
	if err := s.put(l.Task, l); err != nil {
		return err
	}
	w.root = w.root[:len(w.root)-1]
	return w.Add(s.object)
}
