package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
)

// network has a network namespace for each node, connected by a bridge. The producer uses the
// address of the bridge. It needs root on Linux.
//
//	producer -- bridge 10.212.N.254 --+-- port 1 -- eth0 10.212.N.1, node 1
//	                                  +-- port 2 -- eth0 10.212.N.2, node 2  ...
type network struct {
	name  string // of the bridge, and prefix of all other names
	net   int
	nodes int
}

// newNetwork creates the namespaces. If it fails, it removes those that it has created.
func newNetwork(nodes int) (*network, error) {
	n := &network{net: os.Getpid() % 250, nodes: nodes}
	n.name = fmt.Sprintf("odf%d", n.net)
	steps := []string{
		"link add " + n.name + " type bridge",
		fmt.Sprintf("addr add 10.212.%d.254/24 dev %s", n.net, n.name),
		"link set " + n.name + " up",
	}
	for id := 1; id <= nodes; id++ {
		space, port := n.space(id), n.port(id)
		steps = append(steps, "netns add "+space,
			fmt.Sprintf("link add %s type veth peer name eth0 netns %s", port, space),
			fmt.Sprintf("link set %s master %s up", port, n.name),
			fmt.Sprintf("-n %s addr add %s/24 dev eth0", space, n.host(id)),
			fmt.Sprintf("-n %s link set eth0 up", space), fmt.Sprintf("-n %s link set lo up", space))
	}
	for _, step := range steps {
		if err := ip(step); err != nil {
			return nil, errors.Join(err, n.close())
		}
	}
	return n, nil
}

func (n *network) space(id int) string { return fmt.Sprintf("%sn%d", n.name, id) }
func (n *network) port(id int) string  { return fmt.Sprintf("%sp%d", n.name, id) }
func (n *network) host(id int) string  { return fmt.Sprintf("10.212.%d.%d", n.net, id) }

// addrs returns the addresses of all client listeners, followed by those of the controllers.
func (n *network) addrs() (all []string) {
	for _, port := range []string{"9092", "9093"} {
		for id := 1; id <= n.nodes; id++ {
			all = append(all, n.host(id)+":"+port)
		}
	}
	return all
}

// wrapper returns the command that runs a program in a node's namespace.
func (n *network) wrapper(id int) []string { return []string{"ip", "netns", "exec", n.space(id)} }

// disconnect drops all packets from and to a node; reconnect ends this.
func (n *network) disconnect(id int) error { return ip("link set " + n.port(id) + " down") }
func (n *network) reconnect(id int) error  { return ip("link set " + n.port(id) + " up") }

func (n *network) close() (err error) {
	for id := 1; id <= n.nodes; id++ {
		_ = ip("link del " + n.port(id)) // it may not exist; removing one end removes both
		_ = ip("netns del " + n.space(id))
	}
	return ip("link del " + n.name)
}

func ip(args string) error {
	out, err := exec.Command("ip", strings.Fields(args)...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("ip %s: %w: %s", args, err, out)
	}
	return nil
}
