//go:build interop

package interop

import (
	"crypto/tls"
	"io"
	"net"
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
func stallHandshakes(t *testing.T, s secureServer, count int) error {
	config, r := s.tlsConfig(), &helloRecorder{}
	config.ServerName = "127.0.0.1"
	_ = tls.Client(r, config).Handshake()
	for i := range count {
		conn, err := net.Dial("tcp", s.addr)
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

// logLatency sends requests as long as more returns true, and logs their latency.
func logLatency(t *testing.T, phase string, cl *kgo.Client, more func(sent int) bool) {
	var all []time.Duration
	for ctx := testContext(t); len(all) == 0 || more(len(all)); {
		start := time.Now()
		must(t, cl.Ping(ctx))
		all = append(all, time.Since(start))
	}
	slices.Sort(all)
	t.Logf("%s: %d requests, p50 %v, p99 %v", phase, len(all), all[len(all)/2], all[len(all)*99/100])
}

// The latencies are logged and not checked: they mean something only on a quiet machine.
func TestClientsAreServedDuringThousandsOfUnfinishedHandshakes(t *testing.T) {
	s := serveSecurely(t)
	cl, fixed := s.client(s.franzOptions("SCRAM-SHA-256", "alice")...), func(sent int) bool { return sent < 10_000 }
	logLatency(t, "before", cl, fixed)
	done := make(chan error, 1)
	go func() { done <- stallHandshakes(t, s, 3000) }()
	logLatency(t, "while they arrive", cl, func(int) bool { return len(done) == 0 })
	must(t, <-done)
	logLatency(t, "while they are open", cl, fixed)
	logLatency(t, "new login", s.client(s.franzOptions("SCRAM-SHA-256", "alice")...), func(int) bool { return false })
	s.checkNotLogged("too many connections")
	s.stop()
}
