package tier

import (
	"errors"
	"fmt"
	"testing"

	"odradek/node/env"
	"odradek/node/storage"
)

// largeSegment is a source whose few records are at the end of a large local segment.
type largeSegment struct{ *fixture }

func (l largeSegment) Remaining(from int64) int64 { return min(l.fixture.Remaining(from), 1) << 30 }

func TestAnUploadOfFewRecordsNeedsLittleMemory(t *testing.T) {
	err := runFixture(env.Knobs{}, func(f *fixture) error {
		f.append(1, 0)
		var s segmentBuilder
		err := s.build(f.log.Task, largeSegment{f})
		if cap(s.data) > BlockBytes {
			t.Errorf("a buffer of %d bytes for an object of %d", cap(s.data), len(s.data))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// countingSource counts the segments that begin without a buffer.
type countingSource struct {
	*fixture
	newBuffers *int
}

func (s countingSource) Read(t *env.Task, dst []byte, from int64, maxBytes int) (storage.Verified, error) {
	if cap(dst) == 0 {
		*s.newBuffers++
	}
	return s.fixture.Read(t, dst, from, maxBytes)
}

func TestUploadsReuseTheirBuffersAndThenFreeThem(t *testing.T) {
	err := runFixture(env.Knobs{RemoteSegmentBytes: 1}, func(f *fixture) error {
		for range 40 {
			f.append(1, 0)
		}
		c, source := f.log.Client, countingSource{f, new(int)}
		_, err := NewEmptyWriter(f.log, 0, 0).Upload(source, 0)
		if *source.newBuffers > c.MaxUploads || len(c.buffers) > 0 {
			t.Errorf("%d buffers for %d uploads at a time; %d remain", *source.newBuffers, c.MaxUploads, len(c.buffers))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// failingSource has producers, and cannot read its last two records.
type failingSource struct{ *fixture }

func (failingSource) Producers(int64) []byte { return []byte("snapshot") }

func (s failingSource) Read(t *env.Task, dst []byte, from int64, maxBytes int) (storage.Verified, error) {
	if from >= int64(len(s.batches))-2 {
		return storage.Verified{}, storage.ErrBusy
	}
	return s.fixture.Read(t, dst, from, maxBytes)
}

// A restore reads the producers from the last segment.
func TestAnUploadThatFailsInTheMiddleEndsWithItsProducers(t *testing.T) {
	for _, segmentBytes := range []int{1, SegmentBytes} { // the failure is after a segment, or within one
		err := runFixture(env.Knobs{RemoteSegmentBytes: segmentBytes}, func(f *fixture) error {
			for range 4 {
				f.append(1, 0)
			}
			w := NewEmptyWriter(f.log, 0, 0)
			if end, err := w.Upload(failingSource{f}, 0); end != 2 || err == nil {
				return fmt.Errorf("the upload ends at %d with %v", end, err)
			}
			x, err := f.log.index(&w.root[0])
			if err == nil && x.snapshotBytes == 0 {
				return errors.New("the last segment has no snapshot")
			}
			return err
		})
		if err != nil {
			t.Errorf("with segments of %d bytes: %v", segmentBytes, err)
		}
	}
}
