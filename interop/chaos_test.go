//go:build interop

package interop

import (
	"math/rand/v2"
	"os"
	"testing"
	"time"

	"odradek/torture"
	"odradek/torture/local"
)

// chaosDuration returns how long faults are injected: ODRADEK_CHAOS, such as 10m, or 20 s by
// default.
func chaosDuration(t *testing.T) time.Duration {
	text := os.Getenv("ODRADEK_CHAOS")
	if text == "" {
		return 20 * time.Second
	}
	d, err := time.ParseDuration(text)
	must(t, err)
	return d
}

func TestThreeNodesLoseNothingToKillsAndPauses(t *testing.T) { runKillsAndPauses(t, 3, 1) }
func TestFiveNodesLoseNothingToKillsAndPauses(t *testing.T)  { runKillsAndPauses(t, 5, 2) }

// runKillsAndPauses repeatedly kills or suspends up to atOnce nodes under load.
func runKillsAndPauses(t *testing.T, n, atOnce int) {
	c := startCluster(t, n, fastFailureDetection...)
	c.torture(torture.Faults{
		Nemesis: c.processes(), Kinds: []string{local.Kill, local.Pause}, AtOnce: atOnce, MaxLength: 5 * time.Second,
	})
}

// processes returns the nodes as a nemesis that kills and suspends them.
func (c *cluster) processes() *local.Cluster {
	all := &local.Cluster{}
	for _, s := range c.nodes {
		all.Nodes = append(all.Nodes, s.Node)
	}
	return all
}

// torture runs all workloads of package torture, and a producer of librdkafka, through random faults.
func (c *cluster) torture(f torture.Faults) {
	c.create("kept", 3, 2, 1, 2, 3)
	l := c.startLoadWith(torture.Config{
		LogTopic: "kept", TopicConfigs: map[string]string{"min.insync.replicas": "2"}, Health: c.processes().Err,
	})
	l.startLibrdkafka()
	f.For, f.Seed = chaosDuration(c.t), envNumber(c.t, "ODRADEK_SEED", rand.Uint64())
	c.t.Logf("ODRADEK_SEED=%d", f.Seed)
	l.follow(f)
	l.finish()
}
