//go:build interop

package interop

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// member is a running member of a consumer group.
type member interface {
	leave() // leaves the group and exits
	kill()  // exits without leaving the group
	hasExited() bool
}

// memberType starts members that use a certain client and protocol.
type memberType struct {
	name  string
	start func(t *testing.T, g *testGroup) member
}

// memberTypes returns the types that can run on this machine, and logs those that cannot.
func memberTypes(t *testing.T) (all []memberType) {
	all = []memberType{
		{"franz-classic", franzMember(kgo.Balancers(kgo.RangeBalancer()))},
		{"franz-cooperative", franzMember(kgo.Balancers(kgo.CooperativeStickyBalancer()))},
		{"franz-consumer", franzMember(kgo.Balancers(kgo.RangeBalancer()), kgo.ServerSideBalancer())},
	}
	add := func(name string, get func() (string, error), args func(tool string, g *testGroup) []string) {
		tool, err := get()
		if err != nil {
			t.Logf("SKIP: groups of %s: %v", name, err)
			return
		}
		all = append(all,
			memberType{name, func(t *testing.T, g *testGroup) member { return startProgram(t, g, args(tool, g)) }})
	}
	lookPath := func(name string) func() (string, error) {
		return func() (string, error) { return exec.LookPath(name) }
	}
	add("kcat", lookPath("kcat"), func(tool string, g *testGroup) []string {
		return []string{
			tool, "-b", g.addrs, "-G", g.name, g.topic, "-q", "-u", "-f", `%p\t%o\n`, "-X",
			"auto.offset.reset=earliest", "-X", "session.timeout.ms=6000", "-X", "heartbeat.interval.ms=500", "-X",
			"log_level=2", "-X", "auto.commit.interval.ms=200",
		}
	})
	for _, protocol := range []string{"classic", "consumer"} {
		add("librdkafka-"+protocol, python, func(tool string, g *testGroup) []string {
			return []string{tool, filepath.Join("python", "client.py"), "member", g.addrs, g.topic, g.name, protocol}
		})
		add("java-"+protocol, javaClient, func(classes string, g *testGroup) []string {
			return []string{
				"java", "-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classes, "Client", "member",
				g.addrs, g.topic, g.name, protocol,
			}
		})
	}
	add("kafkajs", nodeModules, func(modules string, g *testGroup) []string {
		return []string{
			"env", "NODE_PATH=" + modules, "node", filepath.Join("kafkajs", "member.js"), g.addrs, g.topic, g.name,
		}
	})
	return all
}

// processMember is a member in a process of its own.
type processMember struct {
	cmd  *exec.Cmd
	done chan struct{}
}

func startProgram(t *testing.T, g *testGroup, args []string) member {
	m := &processMember{cmd: exec.Command(args[0], args[1:]...), done: make(chan struct{})}
	m.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	errs := &bytes.Buffer{}
	m.cmd.Stderr = errs
	out, err := m.cmd.StdoutPipe()
	must(t, err)
	must(t, m.cmd.Start())
	go func() {
		g.readProgress(out)
		if err := m.cmd.Wait(); err != nil && errs.Len() > 0 {
			g.countEvent(fmt.Sprintf("a member ended: %v: %s", err, tail(errs.Bytes())))
		}
		close(m.done)
	}()
	return m
}

func (m *processMember) end(s os.Signal, timeout time.Duration) {
	_ = m.cmd.Process.Signal(s)
	select {
	case <-m.done:
	case <-time.After(timeout):
		_ = m.cmd.Process.Kill()
		<-m.done
	}
}

func (m *processMember) leave() { m.end(syscall.SIGTERM, 20*time.Second) }
func (m *processMember) kill()  { m.end(syscall.SIGKILL, time.Second) }

func (m *processMember) hasExited() bool {
	select {
	case <-m.done:
		return true
	default:
		return false
	}
}

// readProgress reads the lines of a member: partition TAB offset.
func (g *testGroup) readProgress(out io.Reader) {
	for lines := bufio.NewScanner(out); lines.Scan(); {
		var p int32
		var offset int64
		if _, err := fmt.Sscan(lines.Text(), &p, &offset); err != nil {
			continue // incomplete last line of a killed process
		}
		g.recordProcessed(p, offset)
	}
}

// inProcessMember is a franz-go member in the test process.
type inProcessMember struct {
	cl   *kgo.Client
	stop context.CancelFunc
	done sync.WaitGroup
}

func franzMember(opts ...kgo.Opt) func(*testing.T, *testGroup) member {
	return func(t *testing.T, g *testGroup) member {
		ctx, cancel := context.WithCancel(context.Background())
		cl := g.c.client(append(opts[:len(opts):len(opts)], kgo.ConsumerGroup(g.name), kgo.ConsumeTopics(g.topic),
			kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll(),
			kgo.SessionTimeout(6*time.Second), kgo.HeartbeatInterval(500*time.Millisecond))...)
		m := &inProcessMember{cl: cl, stop: cancel}
		m.done.Go(func() {
			for ctx.Err() == nil {
				fetched := cl.PollRecords(ctx, 100)
				fetched.EachRecord(func(r *kgo.Record) { g.recordProcessed(r.Partition, r.Offset) })
				if err := cl.CommitUncommittedOffsets(ctx); err != nil && ctx.Err() == nil {
					g.countEvent("commit: " + err.Error())
				}
				cl.AllowRebalance()
			}
		})
		return m
	}
}

func (m *inProcessMember) leave() {
	m.stop()
	m.done.Wait()
	m.cl.CloseAllowingRebalance()
}

// kill stops consuming without leaving; the group notices it by the session timeout.
func (m *inProcessMember) kill() {
	m.stop()
	m.done.Wait()
	go m.cl.CloseAllowingRebalance()
}

func (m *inProcessMember) hasExited() bool { return false }
