//go:build interop

package interop

import (
	"os"
	"os/exec"
	"testing"
)

func TestThePythonExampleOfKafkatestFindsItsMistake(t *testing.T) {
	interpreter := requireInstalled(t, "confluent-kafka", python)
	binary, err := buildBinary()
	must(t, err)
	tests := exec.CommandContext(t.Context(), interpreter, "../kafkatest/examples/python/test_billing.py")
	tests.Env = append(os.Environ(), "ODRADEK="+binary)
	if output, err := tests.CombinedOutput(); err != nil {
		t.Fatalf("%v:\n%s", err, output)
	}
}
