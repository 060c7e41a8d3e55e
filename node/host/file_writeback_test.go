package host

import (
	"testing"

	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
)

// TestWritebackStartsOncePerPage checks that writeback is started once for each
// page that is written sequentially, in ranges of at least minWritebackBytes.
func TestWritebackStartsOncePerPage(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var a writeback
		at, requested := int64(0), int64(0)
		for _, n := range rapid.SliceOfN(rapid.IntRange(-2, 600<<10), 1, 50).Draw(t, "writes") {
			if n == -2 {
				a.afterSync()
				requested, n = max(requested, at&^(pageBytes-1)), 0
			}
			if n < 0 { // a write at another offset
				at += 1 + rapid.Int64Range(0, 9999).Draw(t, "gap")
				requested, n = at, 0
			}
			off, size := a.afterWrite(at, n)
			at += int64(n)
			if size > 0 && (off != requested || size < minWritebackBytes || (off+size)%pageBytes != 0) {
				t.Fatalf("asked for %d bytes from %d on, after %d", size, off, requested)
			}
			requested += size
			if at-requested >= minWritebackBytes+pageBytes || requested > at {
				t.Fatalf("asked up to %d of %d", requested, at)
			}
		}
	})
}
