package dirsync

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
)

func TestTheAncestorsOfTheRealDirectoryAreSynced(t *testing.T) {
	top, err := filepath.EvalSymlinks(t.TempDir())
	link := filepath.Join(top, "link")
	if err := errors.Join(err, MkdirAll(top+"/a/b/c", 0o755), os.Symlink("a/b/c", link)); err != nil {
		t.Fatal(err)
	}
	all := []string{top + "/a/b", top + "/a", top}
	for _, c := range []struct {
		result, want error
		synced       []string
	}{
		{nil, nil, all},
		{syscall.EACCES, nil, all},
		{syscall.EINVAL, nil, all},
		{syscall.EIO, syscall.EIO, all[:1]},
	} {
		var synced []string
		err := forAncestors(link, func(dir string) error {
			synced = append(synced, dir)
			return c.result
		})
		if !errors.Is(err, c.want) || !slices.Equal(synced[:min(len(synced), len(all))], c.synced) {
			t.Errorf("syncs that return %v: synced %v, error %v", c.result, synced, err)
		}
	}
}
