//go:build interop

package interop

import (
	"slices"
	"strings"
	"testing"
)

// A Flink job stores producer id and epoch in its checkpoint. After a failure another process commits the
// transaction with them, perhaps more than once.
func TestAnotherProcessCommitsATransactionByIDAndEpoch(t *testing.T) {
	java, classes := requireProgram(t, "java"), requireInstalled(t, "the Java client", javaClient)
	c := startCluster(t, 3, copyProperties...)
	c.create("t", 1, 2, 1, 2, 3)
	process := func(command string, args ...string) []string {
		first := []string{
			"-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classes, "Resume", command,
			strings.Join(c.addrs(), ","), "sink",
		}
		lines := strings.Split(strings.TrimSpace(string(execute(t, nil, java, append(first, args...)...))), "\n")
		return strings.Fields(lines[len(lines)-1])
	}
	commit := func(producer []string, want string) {
		t.Helper()
		if got := process("commit", producer...); !slices.Equal(got, []string{want}) {
			t.Fatalf("commit of %v: %v, not %s", producer, got, want)
		}
	}
	fenced := process("write", "t", "fenced")
	open := process("write", "t", "resumed")
	coordinator := c.admin.FindTxnCoordinators(testContext(t), "sink")["sink"]
	must(t, coordinator.Err)
	c.nodes[coordinator.NodeID-1].kill9()
	c.nodes[coordinator.NodeID-1].startAndWait()
	commit(fenced, "ProducerFencedException")
	commit(open, "committed")
	commit(open, "committed")
	if got := readCommittedValues(t, c, "t"); !slices.Equal(got, []string{"resumed"}) {
		t.Errorf("%v were read", got)
	}
}
