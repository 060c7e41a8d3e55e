package fusedisk_test

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"odradek/internal/fusedisk"
)

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// mount mounts a Disk, and makes it the working directory.
func mount(t *testing.T) *fusedisk.Disk {
	disk, err := fusedisk.Mount(t.TempDir(), fusedisk.Options{Record: true})
	if errors.Is(err, fusedisk.ErrCannotMount) {
		t.Skip(err)
	}
	must(t, err)
	t.Cleanup(func() { must(t, disk.Unmount()) })
	t.Chdir(disk.Dir())
	return disk
}

func write(name, data string) error { return os.WriteFile(name, []byte(data), 0o644) }

func sync(name string) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

func describe(s *fusedisk.State) string {
	var all []string
	for name, data := range s.Files() {
		all = append(all, fmt.Sprintf("%s=%s", name, data))
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

func TestPowerCutKeepsOnlySyncedDataUnderSyncedNames(t *testing.T) {
	disk := mount(t)
	must(t, write("both", "1"), sync("both"), write("name", "2"), os.Mkdir("dir", 0o755), sync("."))
	must(t, write("dir/data", "3"), sync("dir/data"), os.Remove("both"))
	replayed := fusedisk.NewState()
	for _, op := range disk.Log() {
		replayed.Apply(op)
	}
	if got, want := describe(replayed), "dir/= dir/data=3 name=2"; got != want {
		t.Errorf("the log leads to %q, want %q", got, want)
	}
	must(t, disk.PowerCut(fusedisk.Cut{}))
	loaded, err := fusedisk.Load(disk.Dir())
	copied := filepath.Join(t.TempDir(), "copy")
	must(t, err, loaded.Save(copied))
	loaded, err = fusedisk.Load(copied)
	must(t, err)
	if got, want := describe(loaded), "both=1 dir/= name="; got != want {
		t.Errorf("after the cut: %q, want %q", got, want)
	}
}

func TestRenameIsAtomicButDoesNotSyncData(t *testing.T) {
	disk := mount(t)
	must(t, write("a", "old"), sync("a"), sync("."), write("b", "n"), os.Rename("b", "a"))
	seen := map[string]bool{}
	for seed := range uint64(200) {
		seen[describe(disk.State().After(fusedisk.Mixture(seed)))] = true
	}
	want := []string{"a=", "a=\x00", "a=n", "a=old", "a=old b=", "a=old b=\x00", "a=old b=n"}
	if got := slices.Sorted(maps.Keys(seen)); !slices.Equal(got, want) {
		t.Errorf("states %q, want %q", got, want)
	}
}

func TestSectorsPersistInAnyOrder(t *testing.T) {
	disk := mount(t)
	must(t, write("a", strings.Repeat("x", 1024)), sync("."))
	want := append(make([]byte, 512), strings.Repeat("x", 512)...)
	for seed := range uint64(200) {
		if bytes.Equal(disk.State().After(fusedisk.Mixture(seed)).Files()["a"], want) {
			return
		}
	}
	t.Error("no cut kept the second sector without the first")
}

func TestSecondSyncDoesNotSaveTheDataOfAFailedOne(t *testing.T) {
	disk := mount(t)
	disk.Inject(fusedisk.Fault{Kinds: fusedisk.Sync, Count: 1, Err: syscall.EIO})
	must(t, write("a", "1"), sync("."))
	if err := sync("a"); !errors.Is(err, syscall.EIO) {
		t.Fatalf("sync: %v, want EIO", err)
	}
	must(t, sync("a"))
	if got := describe(disk.State().After(fusedisk.Cut{})); got != "a=\x00" {
		t.Errorf("after the cut: %q", got)
	}
}

func TestHangingWriteContinuesWhenTheFaultIsRemoved(t *testing.T) {
	disk := mount(t)
	fault := disk.Inject(fusedisk.Fault{Kinds: fusedisk.Write, Path: "slow", Hang: true})
	done := make(chan error)
	go func() { done <- write("slow", "1") }()
	<-fault.Hit()
	must(t, write("fast", "2"))
	if got := describe(disk.State()); got != "fast=2 slow=" {
		t.Errorf("during the fault: %q", got)
	}
	fault.Remove()
	must(t, <-done)
}

func TestFlippedBitIsRead(t *testing.T) {
	disk := mount(t)
	must(t, write("a", "\x00"))
	_, _, err := disk.FlipBit(1, func(string) bool { return true })
	must(t, err)
	if data, err := os.ReadFile("a"); err != nil || data[0] == 0 {
		t.Errorf("read %q, %v", data, err)
	}
}
