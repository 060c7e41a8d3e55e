//go:build interop

package interop

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

const startTimeout = 20 * time.Second

// buildBinary builds the binary once, without build tags, and returns its path. It is not in the
// cache directory, which several checkouts may share.
var buildBinary = sync.OnceValues(func() (string, error) {
	dir, err := filepath.Abs(filepath.Join("..", "bin", "interop"))
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, "odradek")
	if out, err := exec.Command("go", "build", "-o", path, "odradek/cmd/odradek").CombinedOutput(); err != nil {
		return "", fmt.Errorf("go build: %w\n%s", err, out)
	}
	return path, nil
})

// server is a broker with its data directory. Its process can be stopped and started again.
type server struct {
	t       *testing.T
	id      int32
	addr    string
	data    string   // log.dirs
	wrapper []string // command that runs the binary, such as strace
	args    []string // further arguments of odradek serve
	config  string
	debug   string // address for profiles and the longest steps; "": none
	log     *os.File
	cmd     *exec.Cmd
	ready   chan struct{}
	exited  chan struct{} // closed when the process has exited
}

// serve starts a broker that is stopped at the end of the test.
func serve(t *testing.T, wrapper ...string) *server {
	t.Helper()
	addr, controller := freeAddr(t), freeAddr(t)
	s := newServer(t, 1, addr, controller, "1@"+controller)
	s.wrapper = wrapper
	s.startAndWait()
	return s
}

// serveWith starts a broker with more properties, which is stopped at the end of the test.
func serveWith(t *testing.T, properties ...string) *server {
	t.Helper()
	addr, controller := freeAddr(t), freeAddr(t)
	s := newServer(t, 1, addr, controller, "1@"+controller, properties...)
	s.startAndWait()
	return s
}

// newServer returns a broker and controller whose process is not started yet.
func newServer(t *testing.T, id int32, addr, controller, voters string, more ...string) *server {
	t.Helper()
	dir := t.TempDir()
	s := &server{t: t, id: id, addr: addr, data: filepath.Join(dir, "data"), config: filepath.Join(dir, "server.properties")}
	text := fmt.Sprintf("node.id=%d\nprocess.roles=broker,controller\ncontroller.listener.names=CONTROLLER\n"+
		"controller.quorum.voters=%s\nlog.dirs=%s\nlisteners=PLAINTEXT://%s,CONTROLLER://%s\n%s\n",
		id, voters, s.data, addr, controller, strings.Join(more, "\n"))
	must(t, os.WriteFile(s.config, []byte(text), 0o644))
	var err error
	s.log, err = os.Create(filepath.Join(dir, "server.log"))
	must(t, err)
	t.Cleanup(s.cleanUp)
	return s
}

// startAndWait starts the process and waits until it is ready.
func (s *server) startAndWait() {
	s.t.Helper()
	s.start()
	s.awaitReady()
}

func (s *server) start() {
	s.t.Helper()
	path, err := buildBinary()
	must(s.t, err)
	args := append(append([]string{}, s.wrapper...), path, "serve", "--config", s.config)
	args = append(args, s.args...)
	if s.debug != "" {
		args = append(args, "--debug", s.debug)
	}
	s.cmd = exec.Command(args[0], args[1:]...)
	out, err := s.cmd.StderrPipe()
	must(s.t, err)
	must(s.t, s.cmd.Start())
	s.ready, s.exited = make(chan struct{}), make(chan struct{})
	go copyLog(s.cmd, out, s.log, s.ready, s.exited)
}

func (s *server) awaitReady() {
	s.t.Helper()
	select {
	case <-s.ready:
	case <-s.exited:
		s.t.Fatalf("the broker ended while starting:\n%s", s.tail())
	case <-time.After(startTimeout):
		s.t.Fatalf("the broker was not ready within %v:\n%s", startTimeout, s.tail())
	}
}

func copyLog(cmd *exec.Cmd, out io.Reader, log io.Writer, ready, exited chan struct{}) {
	for lines := bufio.NewScanner(out); lines.Scan(); {
		fmt.Fprintln(log, lines.Text())
		if ready != nil && strings.Contains(lines.Text(), "ready at") {
			close(ready)
			ready = nil
		}
	}
	_ = cmd.Wait() // the reason is in cmd.ProcessState
	close(exited)
}

// kill9 kills the process, like the kernel's out-of-memory killer.
func (s *server) kill9() {
	s.t.Helper()
	must(s.t, s.cmd.Process.Kill())
	<-s.exited
}

// stop sends SIGTERM, like an init system, and fails the test unless the process exits cleanly.
func (s *server) stop() {
	s.t.Helper()
	if err := s.cmd.Process.Signal(syscall.SIGTERM); !errors.Is(err, os.ErrProcessDone) {
		must(s.t, err)
	}
	select {
	case <-s.exited:
	case <-time.After(startTimeout):
		s.kill9()
		s.t.Fatalf("the broker did not end within %v of SIGTERM:\n%s", startTimeout, s.tail())
	}
	if code := s.cmd.ProcessState.ExitCode(); code != 0 {
		s.t.Errorf("the broker ended with %v after SIGTERM:\n%s", s.cmd.ProcessState, s.tail())
	}
}

// cleanUp stops the process if it runs, and prints the log if the test failed.
func (s *server) cleanUp() {
	if s.exited != nil {
		select {
		case <-s.exited:
		default:
			s.resume()
			s.stop()
		}
	}
	if s.t.Failed() {
		s.t.Logf("the log of broker %d:\n%s", s.id, s.tail())
	}
	s.log.Close()
}

func (s *server) tail() string {
	text, _ := os.ReadFile(s.log.Name())
	return string(text[max(0, len(text)-4000):])
}

// create creates a topic; config has alternating keys and values.
func (s *server) create(topic string, partitions int32, config ...string) {
	s.t.Helper()
	admin := kadm.NewClient(s.client())
	configs := map[string]*string{}
	for i := 0; i < len(config); i += 2 {
		configs[config[i]] = &config[i+1]
	}
	_, err := admin.CreateTopic(testContext(s.t), partitions, 1, configs, topic)
	must(s.t, err)
}

// client returns a franz-go client, which is closed at the end of the test.
func (s *server) client(opts ...kgo.Opt) *kgo.Client {
	s.t.Helper()
	c, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(s.addr)}, opts...)...)
	must(s.t, err)
	s.t.Cleanup(c.Close)
	return c
}

func freeAddr(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer l.Close()
	return l.Addr().String()
}

// testContext returns a context for one step of a test, with a timeout of two minutes.
func testContext(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	t.Cleanup(cancel)
	return ctx
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
