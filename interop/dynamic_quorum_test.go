//go:build interop

package interop

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"odradek/node/env"
)

var votersLine = regexp.MustCompile(`(?m)^controller\.quorum\.voters=.*$`)

// newDynamicNodes returns n nodes, not started, that are configured with
// controller.quorum.bootstrap.servers instead of voters. The first ones are controllers, too.
func newDynamicNodes(t *testing.T, n, controllers int) (nodes []*server, controllerAddrs []string) {
	t.Helper()
	for range controllers {
		controllerAddrs = append(controllerAddrs, freeAddr(t))
	}
	for i := range n {
		s := newServer(t, int32(i+1), freeAddr(t), controllerAddrs[min(i, controllers-1)], "")
		text := votersLine.ReplaceAllString(readConfig(t, s),
			"controller.quorum.bootstrap.servers="+strings.Join(controllerAddrs, ","))
		if i >= controllers {
			text = strings.Replace(text, "process.roles=broker,controller", "process.roles=broker", 1)
			text = strings.Replace(text, ",CONTROLLER://"+controllerAddrs[controllers-1], "", 1)
		}
		must(t, os.WriteFile(s.Config, []byte(text), 0o644))
		nodes = append(nodes, s)
	}
	return nodes, controllerAddrs
}

// format runs odradek format.
func (s *server) format(args ...string) {
	s.t.Helper()
	path, err := buildBinary()
	must(s.t, err)
	out, err := exec.Command(path, append([]string{"format", "--config", s.Config}, args...)...).CombinedOutput()
	if err != nil {
		s.t.Fatalf("format: %v\n%s", err, out)
	}
}

func quorumTool(t *testing.T, args ...string) string {
	t.Helper()
	return tool(t, "", "MetadataQuorumCommand", args...)
}

func TestAQuorumFoundedByFormatGrowsAndShrinksByKafkasTool(t *testing.T) {
	requireProgram(t, "java")
	nodes, controllerAddrs := newDynamicNodes(t, 4, 3)
	nodes[0].format("--standalone")
	nodes[1].format("--no-initial-controllers", "--cluster-id", clusterID(t, nodes[0]))
	for _, s := range nodes { // the third controller and the broker learn the cluster id from the others
		s.start()
	}
	for _, s := range nodes {
		s.awaitReady()
	}
	if a, b := clusterID(t, nodes[0]), clusterID(t, nodes[3]); a != b {
		t.Fatalf("clusters %s and %s", a, b)
	}
	at := []string{"--bootstrap-server", nodes[3].addr}
	checkOutput(t, quorumTool(t, append(at, "describe", "--replication")...), "Leader", "Observer")
	for _, s := range nodes[1:3] {
		checkOutput(t,
			quorumTool(t, append([]string{"--command-config", s.Config}, append(at, "add-controller")...)...),
			fmt.Sprintf("Added controller %d with directory id ", s.id))
	}
	checkOutput(t, quorumTool(t, "--bootstrap-controller", controllerAddrs[0], "describe", "--status"),
		`CONTROLLER://`+controllerAddrs[1], `CONTROLLER://`+controllerAddrs[2])
	nodes[0].kill9() // the founder is not needed any more
	c := &cluster{t: t, nodes: nodes[1:]}
	c.admin = kadm.NewClient(c.client())
	c.create("kept", 3, 2, 2, 3, 4)
	franzProduce(t, nodes[3], "kept", "none", recordLines)
	nodes[0].startAndWait()
	checkOutput(t, quorumTool(t, append(at, "remove-controller", "--controller-id", "1",
		"--controller-directory-id", env.UUID(nodes[0].directory()).String())...), "Removed KRaft controller 1")
	if out := quorumTool(t, append(at, "describe", "--status")...); strings.Contains(out, controllerAddrs[0]) {
		t.Errorf("it still votes:\n%s", out)
	}
	nodes[0].create("after", 1) // it is an observer now
}

func TestAQuorumOfInitialControllersBeginsWhenAMajorityIsThere(t *testing.T) {
	nodes, controllerAddrs := newDynamicNodes(t, 4, 3)
	var initial []string
	for i, id := range []string{"JEXY6aqzQY-32P5TStzaFg", "MvDxzVmcRsaTz33bUuRU6A", "_6sNy3FXTHSzyKuUfDnFBQ"} {
		initial = append(initial, fmt.Sprintf("%d@%s:%s", i+1, controllerAddrs[i], id))
	}
	for _, s := range nodes[:3] {
		s.format("--cluster-id", "anywhere", "--initial-controllers", strings.Join(initial, ","))
	}
	for _, s := range []*server{nodes[1], nodes[2], nodes[3]} {
		s.start()
	}
	nodes[3].awaitReady()
	if id := clusterID(t, nodes[3]); id != "anywhere" {
		t.Errorf("the broker is of cluster %s", id)
	}
	nodes[3].create("made", 1)
	nodes[0].startAndWait()
	if len((&cluster{t: t, nodes: nodes}).voters()) != 3 {
		t.Error("not all of them vote")
	}
}

func TestABrokerLearnsTheClusterOfALoneCombinedVoter(t *testing.T) {
	s := serve(t)
	b := newServer(t, 2, freeAddr(t), "", "")
	controllerAddr := regexp.MustCompile(`CONTROLLER://(\S+)`).FindStringSubmatch(readConfig(t, s))[1]
	must(t, os.WriteFile(b.Config,
		fmt.Appendf(nil, "node.id=2\nprocess.roles=broker\ncontroller.listener.names=CONTROLLER\n"+
			"controller.quorum.voters=1@%s\nlog.dirs=%s\nlisteners=PLAINTEXT://%s\n", controllerAddr, b.data, b.addr),
		0o644))
	b.startAndWait()
	if x, y := clusterID(t, s), clusterID(t, b); x != y {
		t.Fatalf("clusters %s and %s", x, y)
	}
	b.create("seen", 1)
}

var clusterLine = regexp.MustCompile(`(?m)^cluster\.id=(.*)$`)

// clusterID returns the cluster id in a node's data directory.
func clusterID(t *testing.T, s *server) string {
	t.Helper()
	text, err := os.ReadFile(s.data + "/meta.properties")
	must(t, err)
	return string(clusterLine.FindSubmatch(text)[1])
}
