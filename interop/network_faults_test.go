//go:build interop

package interop

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"odradek/torture"
)

// testNetwork has a network namespace for each node, connected by a bridge. Clients use the
// address of the bridge:
//
//	clients -- bridge 10.211.N.254 --+-- port 1 -- eth0 10.211.N.1, node 1
//	                                 +-- port 2 -- eth0 10.211.N.2, node 2  ...
type testNetwork struct {
	t    *testing.T
	name string // of the bridge, and prefix of all other names
}

// newTestNetwork skips the test if this machine does not allow network namespaces.
func newTestNetwork(t *testing.T, nodes int) *testNetwork {
	t.Helper()
	requireProgram(t, "ip")
	requireProgram(t, "bridge")
	n := os.Getpid() % 250
	l := &testNetwork{t, fmt.Sprintf("odr%d", n)}
	if err := run("ip", "link", "add", l.name, "type", "bridge"); err != nil {
		t.Skipf("no network namespaces here: %v", err)
	}
	t.Cleanup(func() { _ = run("ip", "link", "del", l.name) })
	l.ip("addr add 10.211.%d.254/24 dev %s", n, l.name)
	l.ip("link set %s up", l.name)
	for i := range nodes {
		space, port := l.space(i), l.port(i)
		if err := run("ip", "netns", "add", space); err != nil {
			t.Skipf("no network namespaces here: %v", err)
		}
		t.Cleanup(func() { _ = run("ip", "netns", "del", space) })
		l.ip("link add %s type veth peer name eth0 netns %s", port, space)
		l.ip("link set %s master %s up", port, l.name)
		l.ip("-n %s addr add 10.211.%d.%d/24 dev eth0", space, n, i+1)
		l.ip("-n %s link set eth0 up", space)
		l.ip("-n %s link set lo up", space)
	}
	return l
}

func (l *testNetwork) space(i int) string { return fmt.Sprintf("%sn%d", l.name, i+1) }
func (l *testNetwork) port(i int) string  { return fmt.Sprintf("%sp%d", l.name, i+1) }

func (l *testNetwork) ip(format string, args ...any) {
	l.t.Helper()
	must(l.t, run("ip", strings.Fields(fmt.Sprintf(format, args...))...))
}

// startCluster starts a cluster in the namespaces.
func (l *testNetwork) startCluster(nodes int) *cluster {
	var addrs, controllers []string
	for i := range nodes {
		host := fmt.Sprintf("10.211.%d.%d", os.Getpid()%250, i+1)
		addrs, controllers = append(addrs, host+":9092"), append(controllers, host+":9093")
	}
	return startClusterAt(l.t, addrs, controllers, func(i int) []string {
		return []string{"ip", "netns", "exec", l.space(i)}
	}, fastFailureDetection)
}

// The faults of a testNetwork. Unlike those of a proxy, they drop packets.
const (
	unplug   = "unplug"   // from and to a node
	separate = "separate" // between a node and the next one
)

// Inject implements torture.Nemesis.
func (l *testNetwork) Inject(_ context.Context, kind string, nodes []int32) error {
	return l.set(kind, int(nodes[0]), "down", "on")
}

// Heal implements torture.Nemesis.
func (l *testNetwork) Heal(_ context.Context, kind string, node int32) error {
	return l.set(kind, int(node), "up", "off")
}

func (l *testNetwork) set(kind string, node int, link, isolated string) error {
	if kind == unplug {
		return run("ip", "link", "set", l.port(node-1), link)
	}
	return errors.Join(
		run("bridge", "link", "set", "dev", l.port(node-1), "isolated", isolated),
		run("bridge", "link", "set", "dev", l.port(node%3), "isolated", isolated),
	)
}

func TestThreeNodesLoseNothingToBrokenNetworks(t *testing.T) {
	network := newTestNetwork(t, 3)
	network.startCluster(3).torture(torture.Faults{
		Nemesis: network, Kinds: []string{unplug, separate}, MaxLength: 8 * time.Second,
	})
}
