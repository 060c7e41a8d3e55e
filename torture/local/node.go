package local

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"odradek/internal/fusedisk"
	"odradek/internal/ports"
)

// Identity is the place of a node, which is broker and controller, in its cluster.
type Identity struct {
	ID         int
	Addr       string // of the client listener
	Controller string // address of the controller listener
	Voters     string // controller.quorum.voters
}

func (id Identity) listeners() string {
	return "PLAINTEXT://" + id.Addr + ",CONTROLLER://" + id.Controller
}

// Alone returns the identity of the only node of a cluster, with free ports on loopback.
func Alone() (Identity, error) {
	addrs, err := ports.ReserveAddrs(2)
	if err != nil {
		return Identity{}, err
	}
	return Identity{ID: 1, Addr: addrs[0], Controller: addrs[1], Voters: "1@" + addrs[1]}, nil
}

// Node is a node whose process can be stopped and started again. Its process ends with the one that started it.
type Node struct {
	Identity
	Config string // path of server.properties; "": Args have all settings
	Data   string // log.dirs
	Log    string // path of the file with the output of all its processes; "": none

	// These may be changed before a start.
	Binary  string                    // path of odradek
	Kafka   *Kafka                    // not nil: the process is Apache Kafka instead of Binary
	Wrapper []string                  // command that runs the binary, such as strace
	Args    []string                  // further arguments of "odradek serve"
	Env     []string                  // further environment variables, KEY=value
	Debug   string                    // address of profiles and runtime metrics; "" if disabled
	OnLog   func(id int, line string) // gets each line of the output, from another goroutine; may be nil

	// IsForeground lets the process get the signals of the terminal. If its parent dies, it then gets SIGTERM
	// instead of SIGKILL.
	IsForeground bool

	disk          *disk          // mounted at Data; nil if no fault needs it
	fuse          *fusedisk.Disk // the same, for other faults
	needsRestart  bool           // a fault has ended the last process, or may end it
	cmd           *exec.Cmd      // nil: it was never started
	ready, exited chan struct{}
}

const (
	startTimeout = time.Minute
	stopTimeout  = 20 * time.Second

	terminatedJVM = 128 + int(syscall.SIGTERM) // the exit code of a JVM after its shutdown hooks
)

// NewNode writes the configuration of a node to dir, where its data and its log will be, too. properties are
// further lines of the configuration, and take precedence.
func NewNode(binary, dir string, id Identity, properties ...string) (*Node, error) {
	n := &Node{
		Identity: id, Binary: binary,
		Config: filepath.Join(dir, "server.properties"),
		Data:   filepath.Join(dir, "data"), Log: filepath.Join(dir, "log"),
	}
	lines := append([]string{
		fmt.Sprintf("node.id=%d", id.ID), "process.roles=broker,controller", "controller.listener.names=CONTROLLER",
		"controller.quorum.voters=" + id.Voters, "log.dirs=" + n.Data, "listeners=" + id.listeners(),
	}, properties...)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	return n, os.WriteFile(n.Config, []byte(strings.Join(lines, "\n")+"\n"), 0o644)
}

// prepareStorage mounts the file system that the faults need, and formats the directory of Kafka. Odradek formats
// its own.
func (n *Node) prepareStorage(ctx context.Context, faults []string) (err error) {
	if slices.Contains(faults, PowerCut) {
		n.disk = &disk{image: n.Data + ".ext4", dir: n.Data}
		err = n.disk.create()
	}
	if err == nil && n.Kafka != nil {
		err = n.Kafka.Format(ctx, n.Config)
	}
	if err == nil && n.disk != nil {
		err = run(ctx, "sync", "-f", n.Data)
	}
	if err == nil && slices.ContainsFunc(faults, needsFUSE) {
		err = n.mountFUSE()
	}
	if err != nil {
		return fmt.Errorf("storage of node %d: %w", n.ID, err)
	}
	return nil
}

// Command returns the program and the arguments that Start runs.
func (n *Node) Command() []string {
	command := []string{n.Binary, "serve"}
	switch {
	case n.Kafka != nil:
		command = n.Kafka.command("kafka.Kafka", n.Config)
	case n.Config != "":
		command = append(command, "--config", n.Config)
	}
	command = slices.Concat(n.Wrapper, command, n.Args)
	if n.Debug != "" {
		command = append(command, "--debug", n.Debug)
	}
	return command
}

// Start starts the node's process.
func (n *Node) Start() error {
	args, readyText := n.Command(), "ready at"
	if n.Kafka != nil {
		readyText = "Kafka Server started"
	}
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Env, cmd.SysProcAttr = append(os.Environ(), n.Env...), processAttributes()
	if n.IsForeground {
		cmd.SysProcAttr = foregroundAttributes()
	}
	log, err := os.OpenFile(cmp.Or(n.Log, os.DevNull), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	output, err := cmd.StderrPipe()
	if err == nil {
		cmd.Stdout = cmd.Stderr
		err = cmd.Start()
	}
	if err != nil {
		return errors.Join(fmt.Errorf("start node %d: %w", n.ID, err), log.Close())
	}
	ready, exited := make(chan struct{}), make(chan struct{})
	n.cmd, n.ready, n.exited, n.needsRestart = cmd, ready, exited, false
	go func() {
		defer close(exited)
		defer log.Close()
		n.copyLog(log, bufio.NewReader(output), readyText, sync.OnceFunc(func() { close(ready) }))
		_ = cmd.Wait() // the reason is in cmd.ProcessState
	}()
	return nil
}

// copyLog copies lines until the process has ended. It calls onReady for the line by which a node tells an operator
// that it accepts clients. Unlike a request, that needs no login.
func (n *Node) copyLog(log io.Writer, output *bufio.Reader, readyText string, onReady func()) {
	for {
		line, err := output.ReadBytes('\n')
		_, _ = log.Write(line) // a test may have filled the disk; the node must not wait for its log
		if n.OnLog != nil && len(line) > 0 {
			n.OnLog(n.ID, string(bytes.TrimRight(line, "\n")))
		}
		if bytes.Contains(line, []byte(readyText)) {
			onReady()
		}
		if err != nil {
			return
		}
	}
}

// Ready returns a channel that is closed when the last process that was started accepts clients.
func (n *Node) Ready() <-chan struct{} { return n.ready }

// Exited returns a channel that is closed when the last process that was started has exited.
func (n *Node) Exited() <-chan struct{} { return n.exited }

// AwaitReady waits until the node accepts clients, for at most a minute.
func (n *Node) AwaitReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	return n.awaitReady(ctx)
}

func (n *Node) awaitReady(ctx context.Context) error {
	select {
	case <-n.ready:
		return nil
	case <-n.exited:
		return n.Err()
	case <-ctx.Done():
		return fmt.Errorf("node %d is not ready: %w%s", n.ID, ctx.Err(), n.endOfLog())
	}
}

// LogTail returns the last 4,000 bytes of the log.
func (n *Node) LogTail() string {
	text, _ := os.ReadFile(n.Log) // there is none before the first start
	return string(text[max(0, len(text)-4000):])
}

// endOfLog returns the last part of an error message.
func (n *Node) endOfLog() string {
	if n.Log == "" {
		return ""
	}
	return "; end of its log:\n" + n.LogTail()
}

// Err returns an error with the end of the log if the process has exited, and otherwise nil.
func (n *Node) Err() error {
	select {
	case <-n.exited:
		return fmt.Errorf("node %d has exited (%v)%s", n.ID, n.cmd.ProcessState, n.endOfLog())
	default:
		return nil
	}
}

// ExitStatus returns how the process has ended, or nil if it is running.
func (n *Node) ExitStatus() *os.ProcessState {
	if n.cmd == nil || n.IsRunning() {
		return nil
	}
	return n.cmd.ProcessState
}

// IsRunning reports whether a process was started and has not exited.
func (n *Node) IsRunning() bool { return n.cmd != nil && n.Err() == nil }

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
		return fmt.Errorf("node %d did not exit within %v%s", n.ID, stopTimeout, n.endOfLog())
	}
}

// Stop sends SIGTERM, like an init system, and returns an error unless the process exits cleanly in time. It kills
// one that does not.
func (n *Node) Stop() error {
	n.terminate()
	if err := n.Wait(); err != nil {
		return errors.Join(err, n.Signal(syscall.SIGKILL), n.Wait())
	}
	if code := n.cmd.ProcessState.ExitCode(); code != 0 && (n.Kafka == nil || code != terminatedJVM) {
		return n.Err()
	}
	return nil
}

// Kill ends the process, if there is one, with SIGKILL.
func (n *Node) Kill() error {
	if !n.IsRunning() {
		return nil
	}
	_ = n.Signal(syscall.SIGKILL) // it may have exited
	return n.Wait()
}

// terminate asks the process to stop, even if it is suspended.
func (n *Node) terminate() {
	_ = n.Signal(syscall.SIGCONT) // it may have exited
	_ = n.Signal(syscall.SIGTERM)
}
