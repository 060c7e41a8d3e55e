package journal

import (
	"errors"
	"fmt"
	"time"

	"odradek/node/env"
)

// A journal begins small, so that a start writes little. If a half fills up quickly, the file doubles:
//
//	| header | half 0 | half 1 |
//	| header | half 0 | (free) | half 1          | the new area of zeros replaces a free half
//	| header | half 0          | half 1          | later the other half takes over the space left
//
// Frames are found at any position, so a crash is harmless at every moment.

// minFillTime is the time that a half should last. If it fills up sooner, the journal grows.
const minFillTime = 5 * time.Second

// A journal begins with 1/64 of its largest size or a little more, but at least with 2*minInitialBytes.
const (
	maxGrowth       = 128
	minInitialBytes = 2 << 10
)

// initialEnd returns the initial size of a file that may grow to maxBytes.
func initialEnd(maxBytes int64) int64 {
	n := maxBytes - fileHeader
	for n/2 >= max(maxBytes/maxGrowth, minInitialBytes) {
		n /= 2
	}
	return fileHeader + n
}

// grow writes zeros after the journal, unless it has its largest size.
func (j *Journal) grow(now env.Time, out *env.Outbox) {
	more := area{j.end, 2*j.end - fileHeader}
	if j.growing || more.end > j.opts.MaxBytes {
		return
	}
	j.growing = true
	j.tasks++
	write := func(t *env.Task) error { return j.writeZeros(t, more) }
	j.opts.Tasks.Start(now, out, write, func(now env.Time, err error, out *env.Outbox) {
		j.tasks--
		switch {
		case err == nil:
			j.spareArea = more
			j.useSpareArea()
		case errors.Is(err, env.ErrNoSpace):
			j.growing = false // continue with the current size
		default:
			j.fail(now, err, out)
		}
	})
}

// writeZeros fills an area with zeros. It writes through a second file handle, so that frames do
// not queue behind the zeros, and syncs each chunk, so that the sync of a frame stays fast. All
// syncs use the first handle: if one fails, the page cache may have lost frames too, and a later
// sync of a frame must not succeed.
func (j *Journal) writeZeros(t *env.Task, a area) error {
	file := t.Out().NewFile()
	ops := append([]env.Disk{{Kind: env.Open, File: file, Path: j.path()}}, zeroOps(t, file, j.file, a)...)
	var failed error
	for _, d := range ops {
		if done := t.Do(d); done.Err != nil {
			failed = fmt.Errorf("grow journal: %w", done.Err)
			break
		}
	}
	t.Do(env.Disk{Kind: env.Close, File: file})
	return failed
}

// useSpareArea replaces the inactive half by the new area, if that half is free.
func (j *Journal) useSpareArea() {
	if j.spareArea == (area{}) || j.halves[1-j.activeHalf].phase != phaseFree {
		return
	}
	j.halves[1-j.activeHalf].area = j.spareArea
	j.halves[j.activeHalf].nextArea = area{fileHeader, j.spareArea.start}
	j.end, j.spareArea, j.growing = j.spareArea.end, area{}, false
}
