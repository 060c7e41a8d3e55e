//go:build interop

package interop

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

func TestKafkasToolsDescribeTheQuorum(t *testing.T) {
	c := startCluster(t, 3)
	controller := controllerOf(t, c.nodes[2])
	for _, at := range [][]string{{"--bootstrap-server", c.nodes[1].addr}, {"--bootstrap-controller", controller}} {
		checkOutput(t, tool(t, "", "MetadataQuorumCommand", append(at, "describe", "--status")...),
			"LeaderId:", "MaxFollowerLag:         0", `"id": 3`, "CurrentObservers:       []")
		checkOutput(t, tool(t, "", "MetadataQuorumCommand", append(at, "describe", "--replication")...), "Leader",
			"Follower", "LastCaughtUpTimestamp")
	}
	at := []string{"--bootstrap-controller", controller}
	checkOutput(t, tool(t, "", "ClusterTool", append([]string{"cluster-id"}, at...)...), "Cluster ID: ")
	checkOutput(t, tool(t, "", "ClusterTool", append([]string{"list-endpoints"}, at...)...), "controller")
	checkOutput(t, tool(t, "", "FeatureCommand", append(at, "describe")...), "metadata.version")
	checkOutput(t, tool(t, "", "ConfigCommand",
		append(at, "--entity-type", "brokers", "--entity-name", "3", "--describe", "--all")...), "node.id=3")
}

// controllerOf returns the address of a node's CONTROLLER listener.
func controllerOf(t *testing.T, s *server) string {
	t.Helper()
	out, err := exec.Command("sed", "-n", "s/^listeners=.*CONTROLLER:..//p", s.Config).Output()
	must(t, err)
	return strings.TrimSpace(string(out))
}

// All tools must show the same leader and ISR before a failover, after it, and when the old
// leader is back.
func TestEveryToolShowsTheSameLeadersThroughAFailover(t *testing.T) {
	c := startCluster(t, 3, fastFailureDetection...)
	c.create("seen", 1, 1, 1, 2, 3)
	c.sameEverywhere(t, 1, 1, 2, 3)
	c.nodes[0].kill9()
	c.awaitPartitions("other leader", func(all []kadm.PartitionDetail) bool {
		return all[0].Leader > 1 && len(all[0].ISR) == 2
	}, "seen")
	c.sameEverywhere(t, c.leader("seen", 0).id, 2, 3)
	c.nodes[0].startAndWait()
	c.awaitPartitions("full ISR", func(all []kadm.PartitionDetail) bool { return len(all[0].ISR) == 3 }, "seen")
	c.sameEverywhere(t, c.leader("seen", 0).id, 1, 2, 3)
}

func (c *cluster) sameEverywhere(t *testing.T, leader int32, isr ...int32) {
	t.Helper()
	want := fmt.Sprintf("leader %d, isr %v", leader, isr)
	addr := c.nodes[isr[len(isr)-1]-1].addr
	for name, show := range map[string]func(*testing.T, string) string{
		"kcat -L": kcatSees, "kafka-topics": topicToolSees,
	} {
		var got string
		for start := time.Now(); time.Since(start) < 5*time.Second; { // metadata reaches the brokers with some delay
			got = show(t, addr)
			if got == want {
				break
			}
		}
		if got != want {
			t.Errorf("%s sees %s, not %s", name, got, want)
		}
	}
}

func kcatSees(t *testing.T, addr string) string {
	out, err := exec.Command(requireProgram(t, "kcat"), "-L", "-J", "-b", addr, "-t", "seen").Output()
	must(t, err)
	var all struct {
		Topics []struct {
			Partitions []struct {
				Leader int32
				ISRs   []struct{ ID int32 }
			}
		}
	}
	must(t, json.NewDecoder(bytes.NewReader(out)).Decode(&all))
	p := all.Topics[0].Partitions[0]
	var isr []int32
	for _, x := range p.ISRs {
		isr = append(isr, x.ID)
	}
	slices.Sort(isr)
	return fmt.Sprintf("leader %d, isr %v", p.Leader, isr)
}

// topicToolSees returns what kafka-topics --describe shows.
func topicToolSees(t *testing.T, addr string) string {
	out := tool(t, "", "TopicCommand", "--bootstrap-server", addr, "--describe", "--topic", "seen")
	fields := map[string]string{}
	for _, f := range strings.Split(out[strings.LastIndex(out, "\tTopic:"):], "\t") {
		key, value, _ := strings.Cut(f, ": ")
		fields[strings.TrimSpace(key)] = strings.TrimSpace(value)
	}
	var isr []int32
	for _, text := range strings.Split(fields["Isr"], ",") {
		n, err := strconv.Atoi(text)
		must(t, err)
		isr = append(isr, int32(n))
	}
	slices.Sort(isr)
	return fmt.Sprintf("leader %s, isr %v", fields["Leader"], isr)
}
