package tier

import (
	"cmp"
	"errors"
	"slices"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/probe"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/diskio"
	"odradek/node/storage/epochs"
)

// Sizes in bytes. A single batch may exceed them.
const (
	BlockBytes   = 1 << 20 // the default of max.partition.fetch.bytes
	SegmentBytes = 16 << 20
)

// Source is the local log from which a Writer uploads.
type Source interface {
	// Remaining returns at most how many bytes of the local segment with an offset are to be uploaded from there on.
	// 0 ends the upload.
	Remaining(from int64) int64
	// Read is storage.Reader.ReadVerified for committed records of decided transactions.
	Read(t *env.Task, dst []byte, from int64, maxBytes int) (storage.Verified, error)
	// Producers returns a snapshot of the producers of the records before an offset, or nil.
	Producers(end int64) []byte
}

// Upload uploads records from an offset on, several segments at a time, and adds them to the list. It returns the
// offset up to which it has done so, also with an error. Rewind comes first if the log may have a tail.
func (w *Writer) Upload(source Source, from int64) (end int64, err error) {
	t, c := w.log.Task, w.log.Client
	defer c.dropBuffersIfIdle()
	var puts group
	var segments []*segmentBuilder
	for next := from; err == nil && puts.err == nil && source.Remaining(next) > 0; {
		err = t.Await(func() bool { return c.uploads < c.MaxUploads })
		if err != nil {
			return from, err
		}
		c.uploads++
		s := &segmentBuilder{object: w.newObject(next), data: c.takeBuffer()}
		err = s.build(t, source)
		s.ensureTime(t)
		next, segments = s.object.End, append(segments, s)
		puts.start(t, func(t *env.Task) error {
			defer func() { c.uploads-- }()
			return s.put(t, w.log)
		})
	}
	err, end = cmp.Or(err, puts.await(t, 0)), from
	for _, s := range segments {
		if !s.isUploaded {
			probe.When(segments[len(segments)-1].isUploaded, "tier: an upload fails while a later segment succeeds")
			break
		}
		if err := w.Add(s.object); err != nil {
			return s.object.End, err
		}
		end = s.object.End
	}
	return end, err
}

// takeBuffer returns the empty buffer of a finished upload, or nil. A new one of SegmentBytes stops the shard for many
// milliseconds, in which its pages are mapped and cleared.
func (c *Client) takeBuffer() (buffer []byte) {
	if last := len(c.buffers) - 1; last >= 0 {
		buffer = c.buffers[last]
		c.buffers = slices.Delete(c.buffers, last, last+1)
	}
	return buffer
}

func (c *Client) dropBuffersIfIdle() {
	if c.uploads == 0 {
		c.buffers = nil
	}
}

// segmentBuilder makes one segment.
type segmentBuilder struct {
	object     meta.RemoteObject
	index      index
	data       []byte
	isUploaded bool
}

// build reads the records of the segment. After an error it has those before it.
func (s *segmentBuilder) build(t *env.Task, source Source) error {
	const indexBytes = 4096 // usually enough
	o, knobs := &s.object, t.Out().Knobs
	blockSize, size := cmp.Or(knobs.RemoteBlockBytes, BlockBytes), cmp.Or(knobs.RemoteSegmentBytes, SegmentBytes)
	for source.Remaining(o.End) > 0 {
		if len(s.index.blocks) == 1 { // not earlier: Remaining may be far too high for a few new records
			s.data = slices.Grow(s.data, int(min(source.Remaining(o.End), int64(size-len(s.data))))+indexBytes)
		}
		v, err := source.Read(t, s.data, o.End, blockSize)
		if err != nil {
			probe.When(len(s.data) > 0, "tier: reading fails in the middle of a segment")
			s.finish(s.snapshot(source, err))
			return err
		}
		s.addBlock(&v)
		if v.EndsSegment || len(s.data)+blockSize > size {
			break
		}
	}
	s.finish(s.snapshot(source, nil))
	return nil
}

// snapshot returns the producers that are stored with the segment. Only those of the last one are ever read, but any
// segment becomes the last one if the upload fails after it. A large snapshot is not worth that.
func (s *segmentBuilder) snapshot(source Source, failure error) []byte {
	if len(s.data) == 0 || errors.Is(failure, env.ErrCancelled) {
		return nil
	}
	snapshot := source.Producers(s.object.End)
	if len(snapshot) > BlockBytes && failure == nil && source.Remaining(s.object.End) > 0 {
		return nil
	}
	return snapshot
}

// addBlock adds the batches that were appended to data.
func (s *segmentBuilder) addBlock(v *storage.Verified) {
	o, x, added := &s.object, &s.index, v.Buffer[len(s.data):]
	b := block{o.End, v.End, record.NoTimestamp, int32(len(s.data)), int32(len(added)), diskio.Checksum(added)}
	for batch := range record.Batches(added) {
		b.MaxTimestamp = max(b.MaxTimestamp, batch.MaxTimestamp())
		if epoch := batch.PartitionLeaderEpoch(); len(x.epochs) == 0 || epoch != o.LastEpoch {
			x.epochs = append(x.epochs, epochs.Entry{Epoch: epoch, Start: max(batch.BaseOffset(), b.Base)})
			o.FirstEpoch, o.LastEpoch = x.epochs[0].Epoch, epoch
		}
	}
	for _, a := range v.Aborted {
		x.aborted = append(x.aborted, Aborted{a.ProducerID, a.FirstOffset, a.Marker})
	}
	x.blocks, s.data = append(x.blocks, b), v.Buffer
	o.End, o.MaxTimestamp = b.End, max(o.MaxTimestamp, b.MaxTimestamp)
}

// finish appends the index and a producer snapshot.
func (s *segmentBuilder) finish(snapshot []byte) {
	o, x := &s.object, &s.index
	slices.SortFunc(x.aborted, func(a, b Aborted) int { return cmp.Compare(a.FirstOffset, b.FirstOffset) })
	x.aborted, x.snapshotBytes = slices.Compact(x.aborted), int32(len(snapshot))
	o.Segments, o.Bytes = 1, int64(len(s.data))
	s.data = x.appendTo(s.data)
	o.IndexBytes, o.Checksum = int32(len(s.data[o.Bytes:])), diskio.Checksum(s.data[o.Bytes:])
	s.data, s.index = append(s.data, snapshot...), index{}
}

// ensureTime gives a segment without timestamps the time of its upload.
func (s *segmentBuilder) ensureTime(t *env.Task) {
	if s.object.MaxTimestamp < 0 {
		s.object.MaxTimestamp = min(-t.Now().Wall, record.NoTimestamp) // see RemoteObject.Time
	}
}

// put uploads the segment, unless it is empty.
func (s *segmentBuilder) put(t *env.Task, l *Log) error {
	data := s.data
	s.data = nil
	if s.object.Bytes == 0 {
		return nil
	}
	err := l.Requests.Create(t, KeyOf(l.Key, &s.object), data)
	s.isUploaded = err == nil
	if s.isUploaded { // otherwise a late request may still read the data
		l.Client.buffers = append(l.Client.buffers, data[:0])
	}
	return err
}
