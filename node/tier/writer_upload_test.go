package tier

import (
	"testing"

	"odradek/node/env"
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
