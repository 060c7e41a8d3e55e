//go:build interop

package local

import (
	"context"
	"errors"
	"fmt"
	"math/bits"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"odradek/internal/fusedisk"
)

// startIdleNode starts a cluster whose only node does nothing.
func startIdleNode(t *testing.T) *Cluster {
	faults := []string{LoseUnsynced, TearWrites, FailSync, FlipBit}
	if err := checkFaults(faults); err != nil {
		t.Skip(err)
	}
	idle := func(int) []string { return []string{"sh", "-c", "echo ready at; exec sleep 600"} }
	c, err := Start(t.Context(), Setup{Dir: t.TempDir(), Nodes: 1, Wrapper: idle, Faults: faults})
	if errors.Is(err, fusedisk.ErrCannotMount) {
		t.Skip(err)
	}
	check(t, err)
	t.Cleanup(func() { check(t, c.Close()) })
	return c
}

// injectAndHeal carries out a fault without waiting for a sync.
func injectAndHeal(t *testing.T, c *Cluster, kind string) {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	check(t, c.Inject(ended, kind, []int32{1}))
	check(t, c.Heal(t.Context(), kind, 1))
}

func writeFile(t *testing.T, n *Node, name, text string) {
	check(t, os.WriteFile(filepath.Join(n.Data, name), []byte(text), 0o644))
}

func readFile(n *Node, name string) string {
	text, err := os.ReadFile(filepath.Join(n.Data, name))
	if err != nil {
		return "missing"
	}
	return string(text)
}

func syncFile(n *Node, name string) error {
	f, err := os.Open(filepath.Join(n.Data, name))
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

func TestUnsyncedDataAndNamesAreLostAndTheRestOutlivesTheCluster(t *testing.T) {
	c := startIdleNode(t)
	n := c.Nodes[0]
	writeFile(t, n, "both", "1")
	writeFile(t, n, "name", "2")
	check(t, errors.Join(syncFile(n, "both"), syncFile(n, ".")))
	writeFile(t, n, "data", "3")
	check(t, syncFile(n, "data"))
	injectAndHeal(t, c, LoseUnsynced)
	check(t, errors.Join(n.AwaitReady(t.Context()), n.Err(), c.Close()))
	for name, want := range map[string]string{"both": "1", "name": "", "data": "missing"} {
		if got := readFile(n, name); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestATornWriteKeepsAPartOfItsData(t *testing.T) {
	const files = 200 // more than a fifth of them is torn
	c := startIdleNode(t)
	n, text := c.Nodes[0], strings.Repeat("x", 2000)
	for i := range files {
		writeFile(t, n, fmt.Sprint(i), text)
	}
	check(t, syncFile(n, "."))
	injectAndHeal(t, c, TearWrites)
	for i := range files {
		if got := readFile(n, fmt.Sprint(i)); got != text && strings.Contains(got, "x") {
			return
		}
	}
	t.Error("each file has all of its data, or none")
}

func TestANodeMayExitAfterAFailedSyncAndIsStartedAgain(t *testing.T) {
	c := startIdleNode(t)
	n := c.Nodes[0]
	writeFile(t, n, "a", "1")
	failed := make(chan error, 1)
	go func() {
		var err error
		for err == nil {
			err = syncFile(n, "a")
		}
		failed <- err
	}()
	check(t, c.Inject(t.Context(), FailSync, []int32{1}))
	if err := <-failed; !errors.Is(err, syscall.EIO) {
		t.Errorf("got %v, want EIO", err)
	}
	check(t, errors.Join(syncFile(n, "a"), n.Kill(), c.Err()))
	check(t, errors.Join(c.Heal(t.Context(), FailSync, 1), n.AwaitReady(t.Context()), n.Err()))
}

func TestABitIsFlippedOnlyInASegmentOfATopic(t *testing.T) {
	c := startIdleNode(t)
	n := c.Nodes[0]
	check(t, os.Mkdir(filepath.Join(n.Data, "__cluster_metadata-0"), 0o755))
	writeFile(t, n, "__cluster_metadata-0/0.log", "x")
	writeFile(t, n, "meta.properties", "x")
	if err := c.Inject(t.Context(), FlipBit, []int32{1}); err == nil {
		t.Error("a bit was flipped, but there is no segment")
	}
	writeFile(t, n, "0.log", "x")
	injectAndHeal(t, c, FlipBit)
	if got := readFile(n, "0.log"); len(got) != 1 || bits.OnesCount8(got[0]^'x') != 1 {
		t.Errorf("got %q", got)
	}
}
