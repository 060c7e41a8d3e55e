package host

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"odradek/node/env"
)

// A backup may have a hard link to a segment, or be copying it.
func TestOnlyAFileWithoutNameOrReaderIsShortened(t *testing.T) {
	path := filepath.Join(t.TempDir(), "segment")
	f, _, err := osFileSystem{}.Open(path, env.Create)
	if err != nil {
		t.Fatal(err)
	}
	requireKept := func(reason string, err error) {
		t.Helper()
		if n := disposableBytes(f.(*osFile).fd); n != 0 || err != nil {
			t.Fatalf("%s: %d bytes would be cut off; error: %v", reason, n, err)
		}
	}
	requireKept("with a name", f.Truncate(minGradualBytes+1))
	requireKept("with a link", errors.Join(os.Link(path, path+".link"), os.Remove(path)))
	reader, err := os.Open(path + ".link")
	requireKept("with a reader", errors.Join(err, os.Remove(path+".link")))
	err = reader.Close()
	t.Logf("%d bytes are freed gradually", disposableBytes(f.(*osFile).fd)) // none on some file systems
	if err := errors.Join(err, f.Close()); err != nil {
		t.Fatal(err)
	}
	finishReleases()
	if _, err := f.Size(); !errors.Is(err, os.ErrClosed) {
		t.Fatalf("the file is not closed: %v", err)
	}
}
