package host

import (
	"crypto/x509"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"odradek/internal/testpki"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/metrics"
)

// respondToProbe responds without metrics of its own.
func respondToProbe(ev env.Event, out *env.Outbox) {
	if p, ok := ev.(env.Probe); ok {
		out.Emit(env.ProbeResult{ID: p.ID, Body: new(metrics.Samples)})
	}
}

// readMetric returns the sum of a metric's series.
func readMetric(t *testing.T, m *Monitor, f *metrics.Family) (sum float64) {
	t.Helper()
	all, err := m.Metrics(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range all {
		if x.Family == f {
			sum += x.Value
		}
	}
	return sum
}

// spinUntil waits for a condition that no event announces.
func spinUntil(t *testing.T, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(testTimeout); !holds(); runtime.Gosched() {
		if time.Now().After(end) {
			t.Fatal("the condition does not hold")
		}
	}
}

func TestAStalledStepIsUnhealthyAndNotIdle(t *testing.T) {
	m, release := &Monitor{}, make(chan struct{})
	if m.Healthy() != nil || m.Ready(t.Context()) == nil {
		t.Error("a node that starts must be healthy and not ready")
	}
	const stall = 40 * time.Millisecond
	began := time.Now()
	n := startNode(t, Config{Monitor: m, StallTimeout: stall},
		lifecycle(func(now env.Time, ev env.Event, out *env.Outbox) {
			if _, _, ok := parseRequest(ev); ok {
				release <- struct{}{}
				<-release
			}
			respondToProbe(ev, out)
		}))
	n.dial(t).send("stall")
	receive(t, release)
	entered := time.Now()
	spinUntil(t, func() bool { return m.Healthy() != nil && time.Since(entered) > stall })
	if _, err := m.Metrics(t.Context()); err == nil || m.Ready(t.Context()) == nil {
		t.Error("it has metrics, or is ready")
	}
	release <- struct{}{}
	spinUntil(t, func() bool { return m.Ready(t.Context()) == nil })
	for _, f := range []*metrics.Family{metrics.HandlerIdle, metrics.NetworkIdle} {
		if idle := readMetric(t, m, f); idle <= 0 || idle > 1-stall.Seconds()/time.Since(began).Seconds() {
			t.Errorf("%s is %v", f.Name, idle)
		}
	}
}

func TestConnectionsAreCounted(t *testing.T) {
	m := &Monitor{}
	c := startNode(t, Config{Monitor: m}, identityMachine(t)).dial(t)
	c.roundTrip("request")
	if readMetric(t, m, metrics.Connections) != 1 {
		t.Error("the connection does not count")
	}
	c.Close()
	spinUntil(t, func() bool { return readMetric(t, m, metrics.Connections) == 0 })
}

func TestTheExpiryIsThatOfTheListenersCertificate(t *testing.T) {
	m, expiry := &Monitor{}, time.Now().Add(17*time.Minute)
	id := testCA.Issue("node", func(c *x509.Certificate) { c.NotAfter = expiry })
	startSecureNode(t, Config{Monitor: m}, "SSL", config.Setting{Key: "ssl.keystore.key", Value: id.KeyPEM()},
		config.Setting{Key: "ssl.keystore.certificate.chain", Value: id.CertificatePEM()})
	if got := readMetric(t, m, metrics.CertificateExpiry); got != float64(expiry.Unix()) {
		t.Errorf("%f, want %d", got, expiry.Unix())
	}
}

// Real reads and writes would not count on tmpfs.
func TestDiskBytesComeFromTheProcFileSystem(t *testing.T) {
	dir := t.TempDir()
	var all metrics.Samples
	addDiskBytes(&all, dir) // as on macOS
	if os.Mkdir(filepath.Join(dir, "7"), 0o755) != nil || os.Symlink("7", filepath.Join(dir, "self")) != nil {
		t.Fatal("cannot create the files")
	}
	testpki.WriteFile(dir, "7/io",
		"rchar: 1\nwchar: 2\nsyscr: 3\nsyscw: 4\nread_bytes: 5\nwrite_bytes: 6\ncancelled_write_bytes: 7\n")
	addDiskBytes(&all, dir)
	if len(all) != 2 || all[0].Family != metrics.DiskReadBytes || all[0].Value != 5 || all[1].Value != 6 {
		t.Errorf("%+v", all)
	}
}
