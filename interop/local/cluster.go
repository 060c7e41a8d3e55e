package local

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Setup configures a cluster.
type Setup struct {
	Binary     string
	Dir        string // for data, configuration and logs
	Nodes      int
	Properties map[string]string // in addition to those that form the cluster
	Listener   string            // further listeners of a single node, NAME://host:port,...; "": none
	Debug      bool              // serve profiles and runtime metrics at Node.Debug
	Login      []kgo.Opt         // what a client needs to log in, if the properties require that

	Addrs   []string              // client addresses of all nodes, then controller addresses, then debug addresses; nil for loopback
	Wrapper func(id int) []string // returns a command that runs a node's binary; may be nil
}

// Cluster is a set of running nodes with ids from 1.
type Cluster struct{ Nodes []*Node }

// Node is a node whose process can be stopped and started again.
type Node struct {
	ID     int
	Addr   string   // of the client listener
	Debug  string   // address of profiles and runtime metrics; "" if disabled
	args   []string // command line
	dir    string
	login  []kgo.Opt
	cmd    *exec.Cmd
	exited chan struct{} // closed when the process has exited
}

const (
	startTimeout = time.Minute
	stopTimeout  = 20 * time.Second
)

// Start starts the nodes and waits until they accept clients. If it fails, it stops those that it
// has started.
func Start(ctx context.Context, s Setup) (*Cluster, error) {
	addrs, err := s.Addrs, error(nil)
	if addrs == nil {
		if addrs, err = FreeAddrs(3 * s.Nodes); err != nil {
			return nil, err
		}
	}
	var voters []string
	for i := range s.Nodes {
		voters = append(voters, fmt.Sprintf("%d@%s", i+1, addrs[s.Nodes+i]))
	}
	c := &Cluster{}
	for i := range s.Nodes {
		n := &Node{ID: i + 1, Addr: addrs[i], dir: filepath.Join(s.Dir, fmt.Sprint(i+1)), login: s.Login}
		if s.Wrapper != nil {
			n.args = s.Wrapper(n.ID)
		}
		n.args = append(n.args, s.Binary, "serve", "--config", filepath.Join(n.dir, "server.properties"))
		if s.Debug {
			n.Debug = addrs[2*s.Nodes+i]
			n.args = append(n.args, "--debug", n.Debug)
		}
		c.Nodes = append(c.Nodes, n)
		err = errors.Join(err, n.configure(addrs[s.Nodes+i], strings.Join(voters, ","), s))
	}
	for _, n := range c.Nodes {
		if err == nil {
			err = n.Start()
		}
	}
	for _, n := range c.Nodes {
		if err == nil {
			err = n.AwaitReady(ctx)
		}
	}
	if err != nil {
		return nil, errors.Join(err, c.Stop())
	}
	return c, nil
}

func (n *Node) configure(controller, voters string, s Setup) error {
	p := map[string]string{
		"node.id": fmt.Sprint(n.ID), "process.roles": "broker,controller",
		"controller.listener.names": "CONTROLLER", "controller.quorum.voters": voters,
		"listeners": "PLAINTEXT://" + n.Addr + ",CONTROLLER://" + controller,
		"log.dirs":  filepath.Join(n.dir, "data"),
	}
	if s.Listener != "" {
		p["listeners"] += "," + s.Listener
	}
	maps.Copy(p, s.Properties)
	var text strings.Builder
	for _, key := range slices.Sorted(maps.Keys(p)) {
		fmt.Fprintf(&text, "%s=%s\n", key, p[key])
	}
	if err := os.MkdirAll(n.dir, 0o755); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(n.dir, "server.properties"), []byte(text.String()), 0o644)
}

// FreeAddrs returns n different loopback addresses with free ports.
func FreeAddrs(n int) (addrs []string, err error) {
	for range n {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, fmt.Errorf("free address: %w", err)
		}
		defer l.Close() // all remain open until the end, so that they differ
		addrs = append(addrs, l.Addr().String())
	}
	return addrs, nil
}

// Start starts the node's process.
func (n *Node) Start() error {
	log, err := os.OpenFile(filepath.Join(n.dir, "log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer log.Close() // the process has its own descriptor
	cmd := exec.Command(n.args[0], n.args[1:]...)
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start node %d: %w", n.ID, err)
	}
	n.cmd, n.exited = cmd, make(chan struct{})
	go func(exited chan struct{}) {
		_ = cmd.Wait() // the reason is in its log
		close(exited)
	}(n.exited)
	return nil
}

// AwaitReady waits until the node answers requests. It listens earlier.
func (n *Node) AwaitReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	go func() {
		select {
		case <-n.exited:
			cancel()
		case <-ctx.Done():
		}
	}()
	client, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(n.Addr)}, n.login...)...)
	if err != nil {
		return err
	}
	defer client.Close()
	for ctx.Err() == nil {
		if err = client.Ping(ctx); err == nil {
			return nil
		}
	}
	return fmt.Errorf("node %d does not answer at %s: %w; end of its log: %s", n.ID, n.Addr, err, n.logTail())
}

func (n *Node) logTail() []byte {
	text, _ := os.ReadFile(filepath.Join(n.dir, "log"))
	return text[max(0, len(text)-2000):]
}

// Err returns an error with the end of the log if the process has exited, and otherwise nil.
func (n *Node) Err() error {
	select {
	case <-n.exited:
		return fmt.Errorf("node %d has exited; end of its log: %s", n.ID, n.logTail())
	default:
		return nil
	}
}

// Pid returns the process id.
func (n *Node) Pid() int { return n.cmd.Process.Pid }

// Signal sends a signal to the process.
func (n *Node) Signal(s os.Signal) error { return n.cmd.Process.Signal(s) }

// Wait waits until the process has exited, and fails after a timeout.
func (n *Node) Wait() error {
	select {
	case <-n.exited:
		return nil
	case <-time.After(stopTimeout):
		return fmt.Errorf("node %d did not exit within %v; end of its log: %s", n.ID, stopTimeout, n.logTail())
	}
}

// Stop stops all nodes, including those suspended by SIGSTOP.
func (c *Cluster) Stop() (err error) {
	for _, n := range c.Nodes {
		if n.cmd != nil {
			_ = n.Signal(syscall.SIGCONT) // it may have exited
			_ = n.Signal(syscall.SIGTERM)
		}
	}
	for _, n := range c.Nodes {
		if n.cmd == nil {
			continue
		}
		if late := n.Wait(); late != nil {
			err = errors.Join(err, late, n.Signal(syscall.SIGKILL))
		}
	}
	return err
}

// BootstrapServers returns the client addresses of all nodes.
func (c *Cluster) BootstrapServers() (addrs []string) {
	for _, n := range c.Nodes {
		addrs = append(addrs, n.Addr)
	}
	return addrs
}
