package host

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"pgregory.net/rapid"

	"odradek/node/env"
	"odradek/sim/world"
)

// Every seed of the simulator assumes that its disk behaves like the files of the host. These tests compare the two.

// simulatedRoot is the directory of the simulated disk that corresponds to a real one.
const simulatedRoot = "/d"

var (
	comparedPaths = []string{"/f", "/a", "/a/g", "/b", "/a/h", "/b/g", "/a/g/x"}
	comparedKinds = []env.DiskKind{
		env.Write, env.Open, env.Rename, env.Mkdir, env.Write, env.Open, env.Truncate, env.Sync, env.SyncDir,
		env.Remove, env.Read, env.List, env.Close, env.Reset, env.FreeSpace,
	}
)

// firstOps create two durable files, so that random operations have something to work on.
var firstOps = []env.Disk{
	{Kind: env.Mkdir, Path: "/a"},
	{Kind: env.Open, File: 1, Path: "/f", Flags: env.Create},
	{Kind: env.Open, File: 2, Path: "/a/g", Flags: env.Create},
	{Kind: env.Write, File: 1, Data: []byte("ZZZZZ")},
	{Kind: env.Sync, File: 1},
	{Kind: env.SyncDir, Path: "/a"},
	{Kind: env.SyncDir},
}

// randomOps generates firstOps, followed by up to most operations of some kinds. Each write has a letter of its own.
func randomOps(kinds []env.DiskKind, most int) *rapid.Generator[[]env.Disk] {
	return rapid.Custom(func(t *rapid.T) []env.Disk {
		ops, files := append([]env.Disk{}, firstOps...), 2
		for i := range most - rapid.IntRange(0, most-1).Draw(t, "fewer") {
			op := env.Disk{Kind: rapid.SampledFrom(kinds).Draw(t, "kind")}
			if isPathOperation(op.Kind) || op.Kind == env.Open {
				op.Path = rapid.SampledFrom(comparedPaths).Draw(t, "path")
			} else {
				op.File = env.FileID(rapid.IntRange(1, files).Draw(t, "file"))
				op.Off, op.Len = rapid.Int64Range(0, 9).Draw(t, "off"), rapid.IntRange(0, 9).Draw(t, "len")
			}
			switch op.Kind {
			case env.Open:
				files++
				op.File, op.Flags = env.FileID(files), env.Create^rapid.IntRange(0, 7).Draw(t, "flags")
			case env.Write:
				op.Data = bytes.Repeat([]byte{'a' + byte(i%26)}, 9-op.Len)
			case env.Rename:
				op.To = rapid.SampledFrom(comparedPaths).Draw(t, "to")
			case env.List:
				op.To = rapid.SampledFrom([]string{"", "h"}).Draw(t, "sizes from")
			}
			ops = append(ops, op)
		}
		return ops
	})
}

// below returns an operation with its paths below a directory.
func below(root string, op env.Disk) env.Disk {
	if isPathOperation(op.Kind) || op.Kind == env.Open {
		op.Path = root + op.Path
	}
	if op.Kind == env.Rename {
		op.To = root + op.To
	}
	return op
}

func describeOp(op env.Disk) string {
	return fmt.Sprintf("%v %s %s flags %d file %d off %d len %d %s",
		op.Kind, op.Path, op.To, op.Flags, op.File, op.Off, op.Len, op.Data)
}

func describeResult(done *env.DiskDone) string {
	if done.Kind == env.FreeSpace {
		return errorName(done.Err)
	}
	return fmt.Sprintf("%s, n %d, size %d, %q, %v", errorName(done.Err), done.N, done.Size, done.Data, done.Entries)
}

// simulatedFiles returns the contents of all files by their paths. That of a directory is "/".
func simulatedFiles(d *world.Disk) map[string]string {
	files := map[string]string{}
	for _, name := range d.Paths() {
		data, isFile := d.Cached(name)
		if !isFile {
			data = []byte("/")
		}
		files[("/" + name)[len(simulatedRoot):]] = string(data)
	}
	return files
}

// realFiles is simulatedFiles for a real directory.
func realFiles(root string) (map[string]string, error) {
	files := map[string]string{}
	return files, filepath.WalkDir(root, func(name string, entry fs.DirEntry, err error) error {
		data := []byte("/")
		if err == nil && !entry.IsDir() {
			data, err = os.ReadFile(name)
		}
		files[name[len(root):]] = string(data)
		return err
	})
}

// newRealDisk returns a disk with the files of the operating system. The caller stops it.
func newRealDisk(t testing.TB, files FileSystem) *diskFixture {
	box := newMailbox()
	return &diskFixture{t: t, disk: newDisk(files, box, 1), box: box, out: env.NewOutbox(0)}
}

// unsyncedFileSystem leaves out the syncs of files, which take time and have no result to compare.
type unsyncedFileSystem struct{ osFileSystem }

type unsyncedFile struct{ File }

func (unsyncedFile) Sync() error { return nil }

func (u unsyncedFileSystem) Open(path string, flags int) (File, int64, error) {
	f, size, err := u.osFileSystem.Open(path, flags)
	return unsyncedFile{f}, size, err
}

func TestTheSimulatedDiskHasTheResultsOfRealFiles(outer *testing.T) {
	rapid.Check(outer, func(t *rapid.T) {
		root := outer.TempDir()
		real, simulated := newRealDisk(
			outer,
			unsyncedFileSystem{},
		), world.NewDisk(
			rand.New(rand.NewPCG(0, 0)),
			simulatedRoot,
		)
		defer real.disk.stop(testTimeout)
		for _, op := range randomOps(comparedKinds, 60).Draw(t, "ops") {
			t.Log(describeOp(op))
			want := describeResult(real.run(below(root, op))[0])
			if got := describeResult(simulated.Do(new(below(simulatedRoot, op)))); got != want {
				t.Fatalf("the simulated disk returns %s, and the real one %s", got, want)
			}
		}
		want, err := realFiles(root)
		if got := simulatedFiles(simulated); err != nil || !maps.Equal(got, want) {
			t.Fatalf("the simulated disk has %q, and the real one %q (%v)", got, want, err)
		}
	})
}
