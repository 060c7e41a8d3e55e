//go:build interop

package interop

import (
	"os/exec"
	"path/filepath"
	"testing"
)

// nextReleaseBinary builds this commit with meta.TestLevel.
func nextReleaseBinary(t *testing.T) string {
	binary := filepath.Join(t.TempDir(), "odradek")
	must(t, run("go", "build", "-ldflags", "-X main.testLevel=on", "-o", binary, "odradek/cmd/odradek"))
	return binary
}

// currentBinary returns the binary of this commit.
func currentBinary(t *testing.T) string {
	binary, err := buildBinary()
	must(t, err)
	return binary
}

// runBinary runs a command of a binary, and returns its output and whether it has succeeded.
func runBinary(t *testing.T, binary string, args ...string) (output string, ok bool) {
	out, err := exec.CommandContext(testContext(t), binary, args...).CombinedOutput()
	return string(out), err == nil
}
