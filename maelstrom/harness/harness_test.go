package harness

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

var odradekBinary string // path of the binary under test

func TestMain(m *testing.M) {
	os.Exit(func() int {
		dir, err := os.MkdirTemp("", "odradek-maelstrom")
		if err == nil {
			defer os.RemoveAll(dir)
			odradekBinary = filepath.Join(dir, "odradek")
			var output []byte
			output, err = exec.Command("go", "build", "-o", odradekBinary, "odradek/cmd/odradek").CombinedOutput()
			if err != nil {
				err = fmt.Errorf("%w\n%s", err, output)
			}
		}
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			return 1
		}
		return m.Run()
	}())
}

// shortOptions returns options for a run of a few seconds with short timeouts. Such tests are
// slow and not deterministic, so -short skips them.
func shortOptions(t *testing.T, nodes int, seed uint64) Options {
	t.Helper()
	if testing.Short() {
		t.Skip("runs real processes for seconds")
	}
	return Options{
		Command: []string{
			odradekBinary, "maelstrom", "--ack-timeout", "1s", "--override", "broker.session.timeout.ms=1500",
		},
		Nodes: nodes, Seed: seed, Duration: 8 * time.Second, Workers: 2 * nodes, Rate: 100, LogDir: t.TempDir(),
	}
}

func TestAHistoryUnderPartitionsIsValid(t *testing.T) {
	for i, nodes := range []int{1, 3, 3, 5} {
		o := shortOptions(t, nodes, uint64(i))
		o.PartitionInterval = 2500 * time.Millisecond
		o.Latency = Latency{Mean: time.Duration(i*5) * time.Millisecond, Exponential: i%2 == 0}
		t.Run(o.Name(), func(t *testing.T) {
			t.Parallel()
			out, err := Run(o)
			if err != nil {
				t.Fatal(err)
			}
			t.Log(out)
			s := out.Result.Stats
			if !out.Valid() || s.Acked < 20 || s.Records < 20 || (nodes > 1 && out.LostMessages == 0) {
				t.Fatal("not valid, or nothing has happened")
			}
		})
	}
}

func TestANodeEndsCleanlyWhenItsInputDoes(t *testing.T) {
	for _, all := range []string{"", `"n1"`, `"n1","n2","n3"`} {
		cmd := exec.Command(odradekBinary, "maelstrom")
		in, err := cmd.StdinPipe()
		if err != nil {
			t.Fatal(err)
		}
		var output bytes.Buffer
		cmd.Stderr = &output
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		hang := time.AfterFunc(20*time.Second, func() { _ = cmd.Process.Kill() })
		fmt.Fprintln(in, "this is no message")
		if all != "" {
			fmt.Fprintf(in,
				`{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":[%s]}}`+"\n", all)
		}
		fmt.Fprintln(in, `{"src":"c0","dest":"n1","body":{"type":"send","msg_id":2,"key":"k","msg":1}}`)
		_ = in.Close()
		if err := cmd.Wait(); err != nil {
			t.Errorf("a node of the cluster [%s] ended with %v:\n%s", all, err, &output)
		}
		hang.Stop()
	}
}

func TestANodeServesWhenItHasAcknowledgedInit(t *testing.T) {
	o := shortOptions(t, 3, 1)
	o.Latency = Latency{Mean: 100 * time.Millisecond}
	start := time.Now()
	r, err := startRun(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("ready after %v", time.Since(start))
	for _, node := range r.cluster.nodeNames {
		if acked, err := r.newWorker(node).send(); err != nil || !acked {
			t.Errorf("the first send to %s failed: %v", node, err)
		}
	}
	if err := r.cluster.stopAll(); err != nil {
		t.Error(err)
	}
}
