//go:build interop

package local

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
)

func TestAPowerCutLosesOnlyUnsyncedDataEvenIfAnotherNamespaceHasTheDisk(t *testing.T) {
	if err := checkFaults([]string{PowerCut}); err != nil {
		t.Skip(err)
	}
	dir := filepath.Join(t.TempDir(), "data")
	d := &disk{image: dir + ".ext4", dir: dir}
	t.Cleanup(func() { check(t, d.unmount()) })
	check(t, d.create())
	other := exec.CommandContext(t.Context(), "sleep", "600")
	other.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}
	check(t, other.Start())
	t.Cleanup(func() { _ = other.Wait() }) // the end of the test kills it

	f, err := os.Create(filepath.Join(dir, "log"))
	check(t, err)
	_, err = f.WriteString("synced")
	check(t, errors.Join(err, f.Sync()))
	_, err = f.WriteString(", and not synced")
	check(t, errors.Join(err, f.Close(), shutDownFileSystem(dir), d.powerOn()))
	if got, err := os.ReadFile(f.Name()); string(got) != "synced" {
		t.Errorf("got %q, %v", got, err)
	}
}
