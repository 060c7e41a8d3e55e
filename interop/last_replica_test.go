//go:build interop

package interop

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

// Guarantee T3 of docs/internals/design.md: if all N replicas are in the ISR, N-1 of them can be lost for
// good, and the last one still has every acknowledged record. All nodes are also controllers; N-1
// additional nodes keep the quorum alive.
func TestTheLastOfNReplicasServesEveryAcknowledgedRecord(t *testing.T) {
	for _, n := range []int{2, 3, 5} {
		for _, minISR := range []int{1, 2} {
			for _, how := range []string{"one after another", "all at once"} {
				t.Run(fmt.Sprintf("N=%d min.insync.replicas=%d %s", n, minISR, how), func(t *testing.T) {
					runLastReplica(t, n, minISR, how == "all at once")
				})
			}
		}
	}
}

func runLastReplica(t *testing.T, n, minISR int, atOnce bool) {
	c := startCluster(t, 2*n-1, fastFailureDetection...)
	replicas := make([]int32, n)
	for i := range replicas {
		replicas[i] = int32(i + 1)
	}
	c.create("kept", 1, minISR, replicas...)
	l := c.startLoad("kept")
	l.awaitAckedRecords(200)
	for dead := 1; dead < n; dead++ {
		c.nodes[dead-1].kill9()
		if atOnce {
			continue
		}
		c.awaitPartitions("shrunk ISR", func(all []kadm.PartitionDetail) bool {
			return len(all[0].ISR) <= n-dead && int(all[0].Leader) > dead
		}, "kept")
		if n-dead >= minISR {
			l.awaitAckedRecords(200)
		}
	}
	start := time.Now()
	if n > 1 && minISR > 1 { // a single replica accepts no records, and its high watermark does not advance
		alterMinISR(t, c, "1")
	}
	l.awaitAckedRecords(100)
	t.Logf("the last one took records after %v", time.Since(start).Round(time.Millisecond))
	l.finish()
}

func alterMinISR(t *testing.T, c *cluster, value string) {
	t.Helper()
	alter := []kadm.AlterConfig{{Op: kadm.SetConfig, Name: "min.insync.replicas", Value: &value}}
	for start := time.Now(); ; time.Sleep(200 * time.Millisecond) {
		resp, err := c.admin.AlterTopicConfigs(testContext(t), alter, "kept")
		if err == nil {
			err = resp[0].Err
		}
		if err == nil {
			return
		}
		if time.Since(start) > awaitTimeout {
			t.Fatalf("alter min.insync.replicas: %v", err)
		}
	}
}
