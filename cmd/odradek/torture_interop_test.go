//go:build interop

package main

import (
	"bytes"
	"errors"
	"testing"

	"odradek/internal/fusedisk"
)

// A single node has no replica that could hide a loss.
func TestANodeSurvivesTheDiskFaultsOfTorture(t *testing.T) {
	disk, err := fusedisk.Mount(t.TempDir(), fusedisk.Options{})
	if errors.Is(err, fusedisk.ErrCannotMount) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	if err := disk.Unmount(); err != nil {
		t.Fatal(err)
	}
	const rest = " 1; heal 1; recover; wait 3s; "
	run := command("torture", "--local", "odradek", "--nodes", "1", "--workloads", "log,transactions",
		"--plan", "wait 3s; fail-sync"+rest+"lose-unsynced"+rest+"tear-writes"+rest)
	run.Env = append(run.Env, "TMPDIR="+t.TempDir())
	if out, err := run.CombinedOutput(); err != nil || !bytes.Contains(out, []byte("\nvalid: ")) {
		t.Errorf("%v\n%s", err, out)
	}
}
