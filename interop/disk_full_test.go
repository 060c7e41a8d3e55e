//go:build interop

package interop

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
)

// smallDisk mounts a small file system at dir until the end of the test.
func smallDisk(t *testing.T, dir, size string) {
	t.Helper()
	if runtime.GOOS != "linux" || os.Getuid() != 0 {
		t.Skip("only root on Linux can mount a small disk")
	}
	requireProgram(t, "mount")
	must(t, os.MkdirAll(dir, 0o755))
	if err := run("mount", "-t", "tmpfs", "-o", "size="+size, "odradek-test", dir); err != nil {
		t.Skipf("no small disk can be mounted here: %v", err)
	}
	t.Cleanup(func() { must(t, run("umount", dir)) })
}

func TestANodeOnAFullDiskStartsReadsAndIsFreedByADeletion(t *testing.T) {
	addr, controller, dir := freeAddr(t), freeAddr(t), t.TempDir()
	smallDisk(t, dir, "48m") // before the server, whose cleanup then runs first
	s := newServer(t, 1, addr, controller, "1@"+controller, "odradek.reserve.bytes=8388608", "log.dirs="+dir)
	s.data = dir
	s.startAndWait()
	for start := time.Now(); ; time.Sleep(50 * time.Millisecond) { // a new node writes it after a second
		if reserve, _ := os.Stat(filepath.Join(dir, "odradek-reserve")); reserve != nil && reserve.Size() == 8<<20 {
			break
		}
		if time.Since(start) > startTimeout {
			t.Fatal("the node writes no reserve")
		}
	}
	s.create("filling", 1)
	s.create("other", 1)
	values := make([]uint64, 5000)
	full := func(topic string) bool {
		_, err := s.rawClient(topic).produce(testContext(t), 0, -1, values...)
		if err != nil && !errors.Is(err, kerr.KafkaStorageError) {
			t.Fatalf("produce to %s: %v", topic, err)
		}
		return err != nil
	}
	acked := 0
	for ; !full("filling"); acked++ {
	}
	s.kill9()
	s.startAndWait()
	f, err := s.rawClient("filling").fetch(testContext(t), 0, int64((acked-1)*len(values)))
	if err != nil || len(f.records) != len(values) {
		t.Errorf("%d of the last %d records are read: %v", len(f.records), len(values), err)
	}
	for start := time.Now(); !full("other"); { // the node may notice it up to a second after its start
		if time.Since(start) > startTimeout {
			t.Fatal("records are taken though the disk is full")
		}
	}
	if text, err := os.ReadFile(s.Log); err != nil ||
		!bytes.Contains(text, []byte("is full: records for its partitions are refused")) {
		t.Errorf("its log does not say that the disk is full: %v", err)
	}
	_, err = kadm.NewClient(s.client()).DeleteTopic(testContext(t), "filling")
	must(t, err)
	for start := time.Now(); full("other"); time.Sleep(50 * time.Millisecond) {
		if time.Since(start) > startTimeout {
			t.Fatalf("no record is taken %v after the deletion:\n%s", startTimeout, s.LogTail())
		}
	}
}
