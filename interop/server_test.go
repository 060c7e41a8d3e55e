//go:build interop

package interop

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/internal/ports"
	"odradek/torture/local"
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

// server is a node of a test. Its process can be stopped and started again.
type server struct {
	*local.Node
	t    *testing.T
	id   int32
	addr string
	data string // log.dirs
}

// serve starts a broker that is stopped at the end of the test.
func serve(t *testing.T, wrapper ...string) *server {
	t.Helper()
	addr, controller := freeAddr(t), freeAddr(t)
	s := newServer(t, 1, addr, controller, "1@"+controller)
	s.Wrapper = wrapper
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
	binary, err := buildBinary()
	must(t, err)
	identity := local.Identity{ID: int(id), Addr: addr, Controller: controller, Voters: voters}
	n, err := local.NewNode(binary, t.TempDir(), identity, more...)
	must(t, err)
	s := &server{Node: n, t: t, id: id, addr: addr, data: n.Data}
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
	must(s.t, s.Start())
}

func (s *server) awaitReady() {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
	defer cancel()
	must(s.t, s.AwaitReady(ctx))
}

// kill9 kills the process, like the kernel's out-of-memory killer.
func (s *server) kill9() {
	s.t.Helper()
	must(s.t, s.Signal(syscall.SIGKILL))
	<-s.Exited()
}

// stop sends SIGTERM, and fails the test unless the process exits cleanly.
func (s *server) stop() {
	s.t.Helper()
	if err := s.Stop(); err != nil {
		s.t.Error(err)
	}
}

// cleanUp stops the process if it runs, and prints the log if the test failed.
func (s *server) cleanUp() {
	if s.IsRunning() {
		s.stop()
	}
	if s.t.Failed() {
		s.t.Logf("the log of broker %d:\n%s", s.id, s.LogTail())
	}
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
	addrs, err := ports.ReserveAddrs(1)
	must(t, err)
	return addrs[0]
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
