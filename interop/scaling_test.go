//go:build interop

package interop

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"odradek/checker"
)

// The steps are those of docs/operate/scaling.md. A second topic has enough records that the throttle matters.
func TestAFourthNodeReplacesTheFirstUnderLoad(t *testing.T) {
	const topic = "loaded"
	c := startCluster(t, 3)
	c.create(topic, 8, 2, 1, 2, 3)
	c.create("bulk", 4, 2, 1, 2, 3)
	run := func(stdin string, args ...string) {
		t.Helper()
		command := exec.Command(c.nodes[1].Binary, append(args, "--bootstrap-server", c.nodes[1].addr)...)
		command.Stdin = strings.NewReader(stdin)
		out, err := command.CombinedOutput()
		t.Logf("odradek %s\n%s", strings.Join(args, " "), out)
		must(t, err)
	}
	var bulk strings.Builder
	for i := range 16_000 {
		fmt.Fprintf(&bulk, "%d:%01000d\n", i, i)
	}
	run(bulk.String(), "produce", "bulk", "--key-separator", ":")
	l := c.startLoad(topic)
	now := func() int64 { return int64(time.Since(l.session.Recorder().Started)) }
	l.awaitAckedRecords(1000)
	warm := now()
	l.awaitAckedRecords(6000)

	begin := now()
	controller := freeAddr(t)
	fourth := newServer(t, 4, freeAddr(t), controller, c.nodes[0].Voters+",4@"+controller)
	fourth.startAndWait()
	c.nodes = append(c.nodes, fourth)
	run("", "cluster", "balance", "--execute", "--throttle", "2MiB", "--max-moves", "3")
	run("", "cluster", "add-voter", "4", "--listener", "CONTROLLER://"+controller)
	run("", "cluster", "drain", "1", "--throttle", "2MiB", "--max-moves", "3")
	run("", "cluster", "can-stop", "1", "--wait", "1m")
	c.nodes[0].stop()
	run("", "cluster", "remove", "1")
	end := now()

	l.awaitAckedRecords(1000)
	for _, p := range slices.Concat(c.partitions(topic), c.partitions("bulk")) {
		if !slices.Equal(slices.Sorted(slices.Values(p.ISR)), []int32{2, 3, 4}) || len(p.Replicas) != 3 {
			t.Errorf("%+v", p)
		}
	}
	history := l.finish().History()
	t.Log("produce latency before:", produceLatency(history, warm, begin))
	t.Log("produce latency during:", produceLatency(history, begin, end))
}

// produceLatency describes the records that were sent between two times of a history.
func produceLatency(h *checker.History, from, to int64) string {
	var all []time.Duration
	for id := range checker.ID(h.Len()) {
		if op := h.Op(id); op.Kind == checker.ProduceOp && from <= op.Invoke && op.Invoke < to {
			all = append(all, time.Duration(op.Return-op.Invoke))
		}
	}
	if len(all) == 0 {
		return "no records"
	}
	slices.Sort(all)
	return fmt.Sprintf("%d records in %v, median %v, p99 %v, maximum %v",
		len(all), time.Duration(to-from), all[len(all)/2], all[len(all)*99/100], all[len(all)-1])
}
