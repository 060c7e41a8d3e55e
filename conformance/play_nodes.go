package conformance

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Cluster is the transport of a script with @nodes. It also starts and stops the brokers. Nodes
// are numbered from 1, like their ids. Dial connects to the first node that is running.
type Cluster interface {
	Transport
	Node(node int) Transport
	Stop(node int) error  // shuts the node down; returns when the process has ended
	Kill(node int) error  // ends the process like a crash
	Start(node int) error // returns when the node answers clients
	Pauser
}

const (
	maxClusterPolls = 600                   // limits the repetitions of a request after @until
	pollPause       = 50 * time.Millisecond // between two of them
)

// ClusterProperties returns the configuration of the nodes of a cluster, in addition to
// Properties. Partitions move only when a script moves them, and a killed broker is fenced soon.
func ClusterProperties() map[string]string {
	return map[string]string{
		"auto.leader.rebalance.enable": "false",
		"broker.session.timeout.ms":    "5000",
		"broker.heartbeat.interval.ms": "500",
	}
}

// waitForNodes waits until every node of the cluster sees all others.
func (p *player) waitForNodes() error {
	c, ok := p.transport.(Cluster)
	switch {
	case p.script.Nodes == 0:
		return nil
	case !ok:
		return fmt.Errorf("%s: the script needs a cluster of %d nodes", p.script.Name, p.script.Nodes)
	}
	p.node = 1
	for node := range p.script.Nodes {
		if err := waitForBrokers(c, node+1, p.script.Nodes); err != nil {
			return fmt.Errorf("%s: %w", p.script.Name, err)
		}
	}
	return nil
}

// waitForBrokers waits until a node lists the given number of brokers.
func waitForBrokers(c Cluster, node, nodes int) error {
	conn, err := c.Node(node).Dial()
	if err != nil {
		return err
	}
	defer conn.Close()
	req := kmsg.NewPtrMetadataRequest()
	req.SetVersion(9)
	for range maxClusterPolls {
		resp, err := sendRequest(conn, req)
		if err != nil {
			return err
		}
		if len(resp.(*kmsg.MetadataResponse).Brokers) == nodes {
			return nil
		}
		c.Pause()
	}
	return fmt.Errorf("node %d did not list %d brokers in time", node, nodes)
}

// controlNode executes @at, @stop, @kill and @start. arg is the command and the number of the
// node.
func (p *player) controlNode(arg string) error {
	verb, number, _ := strings.Cut(arg, " ")
	c, ok := p.transport.(Cluster)
	node, err := strconv.Atoi(number)
	if err != nil || !ok || node < 1 || node > p.script.Nodes {
		return fmt.Errorf("%s: not a node of a cluster", arg)
	}
	do := map[string]func(int) error{"stop": c.Stop, "kill": c.Kill, "start": c.Start}[verb]
	if do == nil { // at
		p.node = node
		return nil
	}
	p.closeNodeConns(node)
	return do(node)
}

// closeNodeConns closes all connections to a node.
func (p *player) closeNodeConns(node int) {
	for name, conn := range p.conns {
		if name.node == node {
			conn.Close()
			delete(p.conns, name)
		}
	}
}

// pollLimit returns how often a request after @until is sent at most.
func (p *player) pollLimit() int {
	if p.script.Nodes > 0 {
		return maxClusterPolls
	}
	return maxPolls
}

func (p *player) pause() {
	if to, ok := p.transport.(Pauser); ok {
		to.Pause()
	}
}
