//go:build interop

package interop

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// helloRecorder keeps the first message of a TLS client.
type helloRecorder struct {
	net.Conn
	hello []byte
}

func (r *helloRecorder) Write(p []byte) (int, error) {
	r.hello = slices.Clone(p)
	return 0, io.EOF
}

// stallHandshakes opens connections that send nothing, half a ClientHello, a whole one, or the size of a large
// login request. They stay open until the end of the test.
func stallHandshakes(t *testing.T, addr string, count int) error {
	config, r := &tls.Config{InsecureSkipVerify: true}, &helloRecorder{}
	_ = tls.Client(r, config).Handshake()
	for i := range count {
		conn, err := net.Dial("tcp", addr)
		if err != nil {
			return err
		}
		t.Cleanup(func() { _ = conn.Close() })
		if i%10 == 0 {
			_, err = tls.Client(conn, config).Write([]byte{0, 7, 0, 0})
		} else {
			_, err = conn.Write(r.hello[:len(r.hello)*(i%3)/2])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// attackedAddress is the environment variable that makes the test binary the attacker.
const attackedAddress = "ODRADEK_TEST_ATTACKED"

// startAttacker runs the current test in another process, until this one ends. It has the lowest priority,
// because a real attacker does not use the node's cores. The channel gets a result when it closes its output.
func startAttacker(t *testing.T, addr string) <-chan error {
	cmd := exec.Command("nice", "-n", "39", os.Args[0], "-test.run", "^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), attackedAddress+"="+addr, "GOMAXPROCS=1")
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	must(t, errors.Join(inErr, outErr, cmd.Start()))
	t.Cleanup(func() { must(t, errors.Join(in.Close(), cmd.Wait())) })
	done := make(chan error, 1)
	go func() {
		failure, err := io.ReadAll(out)
		if len(failure) > 0 {
			err = errors.New(string(failure))
		}
		done <- err
	}()
	return done
}

// logLatency sends requests as long as more returns true, and logs their latency.
func logLatency(t *testing.T, phase string, cl *kgo.Client, more func(sent int) bool) {
	var all []time.Duration
	began := time.Now()
	for ctx := testContext(t); len(all) == 0 || more(len(all)); {
		start := time.Now()
		must(t, cl.Ping(ctx))
		all = append(all, time.Since(start))
	}
	slices.Sort(all)
	t.Logf("%s: %d requests in %v, p50 %v, p99 %v, p99.9 %v",
		phase, len(all), time.Since(began), all[len(all)/2], all[len(all)*99/100], all[len(all)*999/1000])
}

// The latencies are logged and not checked: they mean something only on a quiet machine.
func TestClientsAreServedDuringThousandsOfUnfinishedHandshakes(t *testing.T) {
	if addr := os.Getenv(attackedAddress); addr != "" {
		must(t, stallHandshakes(t, addr, 3000))
		must(t, os.Stdout.Close())
		_, _ = io.ReadAll(os.Stdin)
		return
	}
	s := serveSecurely(t)
	cl, fixed := s.client(s.franzOptions("SCRAM-SHA-256", "alice")...), func(sent int) bool { return sent < 10_000 }
	logLatency(t, "before", cl, fixed)
	done := startAttacker(t, s.addr)
	logLatency(t, "while they arrive", cl, func(int) bool { return len(done) == 0 })
	must(t, <-done)
	logLatency(t, "while they are open", cl, fixed)
	logLatency(t, "new login", s.client(s.franzOptions("SCRAM-SHA-256", "alice")...), func(int) bool { return false })
	s.checkNotLogged("too many connections")
	s.stop()
}
