package host

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"pgregory.net/rapid"

	"odradek/node/env"
)

// TestCachedHandlesBehaveLikeOpenFiles compares a fileCache with a limit of one or two open files with a
// FileSystem without a limit.
func TestCachedHandlesBehaveLikeOpenFiles(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		few, all := newMemoryFileSystem("d"), newMemoryFileSystem("d")
		fail := failingSync(rapid.IntRange(0, 20).Draw(t, "failing sync"))
		all.onCall, few.onCall = fail.onCall(), fail.onCall()
		pair := &cacheComparison{
			cached: newFileCache(few, rapid.IntRange(1, 2).Draw(t, "most")), plain: all, failing: fail,
		}
		t.Repeat(map[string]func(*rapid.T){
			"open": pair.open, "write": pair.write, "sync": pair.sync, "truncate": pair.truncate, "read": pair.read,
			"close": pair.close, "rename": pair.rename, "remove": pair.remove,
		})
		for _, f := range slices.Clone(pair.files) {
			pair.closeFile(f)
		}
		if len(pair.cached.open) > 0 || len(pair.cached.byDir) > 0 {
			t.Fatalf("%d files are left open, %d directories in the list",
				len(pair.cached.open), len(pair.cached.byDir))
		}
	})
}

// failingSync is the number of a file of which every sync fails.
type failingSync int

func (f failingSync) name() string { return fmt.Sprint("d/", int(f)) }

func (f failingSync) onCall() func(call, name string) error {
	return func(call, name string) error {
		if call == "sync" && name == f.name() {
			return syscall.EIO
		}
		return nil
	}
}

// cacheComparison compares a fileCache with a file system that keeps all files open.
type cacheComparison struct {
	cached  *fileCache
	plain   *memoryFileSystem
	failing failingSync
	files   [][2]File
}

func (p *cacheComparison) drawFile(t *rapid.T) [2]File {
	if len(p.files) == 0 {
		t.Skip("no file is open")
	}
	return rapid.SampledFrom(p.files).Draw(t, "file")
}

func drawName(t *rapid.T) string { return fmt.Sprint("d/", rapid.IntRange(1, 5).Draw(t, "name")) }

func (p *cacheComparison) open(t *rapid.T) {
	name := drawName(t)
	allFlags := []int{env.Existing, env.Create, env.Create | env.Exclusive, env.ReadOnly}
	flags := rapid.SampledFrom(allFlags).Draw(t, "flags")
	f, size, err := p.cached.Open(name, flags)
	g, want, wantErr := p.plain.Open(name, flags)
	if size != want || !errors.Is(err, wantErr) {
		t.Fatalf("opened with %d, %v; want %d, %v", size, err, want, wantErr)
	}
	if err == nil {
		p.files = append(p.files, [2]File{f, g})
	}
	if len(p.cached.open) > p.cached.maxOpen+p.unlinked() {
		t.Fatalf("%d files are open below", len(p.cached.open))
	}
}

// unlinked returns the number of files that are removed and cannot be opened again.
func (p *cacheComparison) unlinked() (n int) {
	for _, f := range p.files {
		if f[0].(*cachedFile).path == "" {
			n++
		}
	}
	return n
}

// compare does the same with a cached file and a plain one, and compares the results.
func (p *cacheComparison) compare(t *rapid.T, do func(File) string) {
	f := p.drawFile(t)
	if got, want := do(f[0]), do(f[1]); got != want {
		t.Fatalf("%s, want %s", got, want)
	}
}

func (p *cacheComparison) write(t *rapid.T) {
	off, b := int64(rapid.IntRange(0, 9).Draw(t, "off")), []byte(rapid.StringMatching("[a-z]{1,3}").Draw(t, "bytes"))
	p.compare(t, func(f File) string { return fmt.Sprint(f.Writev([][]byte{b}, off)) })
}

// sync allows that a sync returns an earlier error, and then none.
func (p *cacheComparison) sync(t *rapid.T) {
	f := p.drawFile(t)
	early := f[0].(*cachedFile).syncError != nil || f[0].(*cachedFile).synced
	if got, want := f[0].Sync(), f[1].Sync(); !errors.Is(got, want) && !early {
		t.Fatalf("%v, want %v", got, want)
	}
}

func (p *cacheComparison) truncate(t *rapid.T) {
	size := int64(rapid.IntRange(0, 9).Draw(t, "size"))
	p.compare(t, func(f File) string { return fmt.Sprint(f.Truncate(size)) })
}

func (p *cacheComparison) read(t *rapid.T) {
	p.compare(t, func(f File) string {
		b := make([]byte, 20)
		n, err := f.ReadAt(b, 0)
		size, _ := f.Size()
		return fmt.Sprint(string(b[:n]), err, size)
	})
}

func (p *cacheComparison) close(t *rapid.T) { p.closeFile(p.drawFile(t)) }

func (p *cacheComparison) closeFile(f [2]File) {
	_, _ = f[0].Close(), f[1].Close()
	p.files = slices.DeleteFunc(p.files, func(x [2]File) bool { return x == f })
}

func (p *cacheComparison) rename(t *rapid.T) {
	from, to := drawName(t), drawName(t)
	if from == to {
		t.Skip("the memory loses it")
	}
	if from == p.failing.name() || to == p.failing.name() {
		t.Skip("syncs fail by the name at the last opening, and one of the two may be opened again")
	}
	if err, want := p.cached.Rename(from, to), p.plain.Rename(from, to); !errors.Is(err, want) {
		t.Fatalf("renamed with %v, want %v", err, want)
	}
}

func (p *cacheComparison) remove(t *rapid.T) {
	name := drawName(t)
	if rapid.IntRange(0, 9).Draw(t, "all") == 0 {
		name = "d"
	}
	if err := errors.Join(p.cached.Remove(name), p.plain.Remove(name)); err != nil {
		t.Fatal(err)
	}
}

func TestEvictedFilesAreSyncedFirst(t *testing.T) {
	m := newMemoryFileSystem("d")
	a := newFileCache(m, 1)
	f, _, err := a.Open("d/f", env.Create)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.Writev([][]byte{[]byte("abc")}, 0); err != nil {
		t.Fatal(err)
	}
	if _, _, err := a.Open("d/g", env.Create); err != nil {
		t.Fatal(err)
	}
	if err := f.Sync(); err != nil {
		t.Fatal(err)
	}
	expect(t, strings.Join(m.history(), ", "), "open d/f, write*1 d/f, sync d/f, close d/f, open d/g")
}

func TestEarlySyncErrorsAreReportedOnceByTheNextSync(t *testing.T) {
	m := newMemoryFileSystem("d")
	m.onCall = failingSync(1).onCall()
	a := newFileCache(m, 1)
	f, _, err := a.Open("d/1", env.Create)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.Writev([][]byte{[]byte("abc")}, 0); err != nil {
		t.Fatal(err)
	}
	if _, _, err := a.Open("d/2", env.Create); err != nil {
		t.Fatal(err)
	}
	m.onCall = nil
	if err := f.Sync(); !errors.Is(err, syscall.EIO) {
		t.Fatalf("the first sync says %v", err)
	}
	if err := f.Sync(); err != nil {
		t.Fatalf("the second sync says %v", err)
	}
}

// TestADirectoryTakesItsHandlesAlong renames directories of real files while several goroutines
// write to them.
func TestADirectoryTakesItsHandlesAlong(t *testing.T) {
	dir := t.TempDir()
	a := newFileCache(osFileSystem{}, 2)
	var all sync.WaitGroup
	for i := range 8 {
		all.Go(func() {
			if err := renameWhileWriting(a, filepath.Join(dir, fmt.Sprint("p-", i))); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	if len(a.open) > 0 || len(a.byDir) > 0 {
		t.Fatalf("%d files, %d directories are left", len(a.open), len(a.byDir))
	}
}

func renameWhileWriting(a *fileCache, at string) error {
	if err := a.Mkdir(at); err != nil {
		return err
	}
	f, _, err := a.Open(at+"/f", env.Create)
	if err != nil {
		return err
	}
	names := []string{at, at + "-delete"}
	for i := range 50 {
		_, wrong := f.Writev([][]byte{{byte(i)}}, int64(i))
		if err := errors.Join(wrong, a.Rename(names[i%2], names[(i+1)%2]), f.Sync()); err != nil {
			return err
		}
	}
	got, err := io.ReadAll(io.NewSectionReader(f, 0, 100))
	if len(got) != 50 {
		err = fmt.Errorf("%d bytes of 50 are there: %w", len(got), err)
	}
	return errors.Join(err, f.Close())
}
