package maelstrom

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"
)

// lossyNetwork carries messages between networks. It delays each by a random time, and drops all
// while it is partitioned.
type lossyNetwork struct {
	maxDelay    time.Duration // upper bound of the random delay
	partitioned atomic.Bool
	mu          sync.Mutex
	rng         *rand.Rand
	networks    map[string]*Network
	inFlight    sync.WaitGroup
}

func (a *lossyNetwork) Write(p []byte) (int, error) {
	for line := range bytes.Lines(p) {
		m, _, err := decode(bytes.Clone(line))
		var g segment
		if err != nil || json.Unmarshal(m.Body, &g) != nil {
			return 0, errors.New("not a segment: " + string(line))
		}
		if a.partitioned.Load() {
			continue
		}
		a.mu.Lock()
		wait := time.Duration(a.rng.Int64N(int64(a.maxDelay)))
		a.mu.Unlock()
		a.inFlight.Go(func() {
			time.Sleep(wait) // simulates the transit time of the message
			if !a.partitioned.Load() {
				a.networks[m.Dest].deliver(m.Src, &g)
			}
		})
	}
	return len(p), nil
}

// newNetworkPair returns the networks of nodes n1 and n2, connected by a lossyNetwork.
func newNetworkPair(t *testing.T, late, timeout time.Duration) (*Network, *Network, *lossyNetwork) {
	t.Cleanup(func() { goleak.VerifyNone(t) })
	a := &lossyNetwork{maxDelay: late, rng: rand.New(rand.NewPCG(1, 2)), networks: map[string]*Network{}}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	var outboxes []*outbox
	for _, id := range []string{"n1", "n2"} {
		p := newOutbox(a)
		n := newNetwork(id, []string{"n1", "n2"}, timeout, p)
		a.networks[id] = n
		outboxes = append(outboxes, p)
		running.Go(func() { n.run(ctx) })
		running.Go(func() {
			if err := p.writeMessages(); err != nil {
				t.Error(err)
			}
		})
	}
	t.Cleanup(func() {
		cancel()
		for _, p := range outboxes {
			p.close()
		}
		running.Wait()
		a.inFlight.Wait()
	})
	return a.networks["n1"], a.networks["n2"], a
}

// connect returns both ends of a connection from one network to a port of another.
func connect(t *testing.T, from, to *Network) (dialed, accepted net.Conn) {
	t.Helper()
	d, err := to.Listen(context.Background(), to.self+":9092")
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	dialed, err = from.Dial(context.Background(), to.self+":9092")
	if err != nil {
		t.Fatal(err)
	}
	accepted, err = d.Accept()
	if err != nil {
		t.Fatal(err)
	}
	return dialed, accepted
}

func TestBytesArriveWholeAndInOrderThoughMessagesDoNot(t *testing.T) {
	n1, n2, _ := newNetworkPair(t, 20*time.Millisecond, DefaultAckTimeout)
	for _, remote := range []*Network{n2, n1} { // n1 can also connect to itself
		a, b := connect(t, n1, remote)
		sent := make([]byte, 3*maxWindow)
		rand.NewChaCha8([32]byte{}).Read(sent)
		go func() {
			_, _ = a.Write(sent)
			_ = a.(*stream).CloseWrite()
		}()
		got, err := io.ReadAll(b)
		if err != nil || !bytes.Equal(got, sent) {
			t.Fatalf("%d of %d bytes, %v", len(got), len(sent), err)
		}
		if _, err := b.Write([]byte("back")); err != nil {
			t.Fatal(err)
		}
		back := make([]byte, 4)
		if _, err := io.ReadFull(a, back); err != nil || string(back) != "back" {
			t.Fatalf("%q, %v", back, err)
		}
		_, _ = a.Close(), b.Close()
	}
}

func TestAWriterWaitsForAReaderThatIsSlow(t *testing.T) {
	n1, n2, _ := newNetworkPair(t, time.Millisecond, DefaultAckTimeout)
	a, b := connect(t, n1, n2)
	_ = a.SetWriteDeadline(time.Now().Add(300 * time.Millisecond))
	n, err := a.Write(make([]byte, 4*maxWindow))
	if !errors.Is(err, os.ErrDeadlineExceeded) || n > maxWindow+maxSegmentData+maxUnsent {
		t.Fatalf("%d bytes were written without a reader, %v", n, err)
	}
	go func() { _ = a.Close() }()
	if got, err := io.Copy(io.Discard, b); err != nil || got != int64(n) {
		t.Fatalf("%d of %d bytes, %v", got, n, err)
	}
}

func TestALostMessageEndsTheConnectionAtBothEnds(t *testing.T) {
	n1, n2, network := newNetworkPair(t, time.Millisecond, 400*time.Millisecond)
	a, b := connect(t, n1, n2)
	network.partitioned.Store(true)
	if _, err := a.Write([]byte("lost")); err != nil {
		t.Fatal(err)
	}
	if _, err := io.ReadAll(a); !errors.Is(err, syscall.ECONNRESET) {
		t.Fatalf("the end that sent saw %v", err)
	}
	network.partitioned.Store(false)
	if _, err := b.Write([]byte("hello?")); err != nil {
		t.Fatal(err)
	}
	if got, err := io.ReadAll(b); !errors.Is(err, syscall.ECONNRESET) || len(got) > 0 {
		t.Fatalf("the other end saw %q, %v", got, err)
	}
	connect(t, n1, n2) // a new connection works
}

func TestANumberThatStaysMissingEndsTheConnection(t *testing.T) {
	_, n2, _ := newNetworkPair(t, time.Millisecond, 300*time.Millisecond)
	d, err := n2.Listen(context.Background(), "n2:9092")
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	n2.deliver("n1", &segment{ID: 5, Dialer: true, Open: "9092", Seq: 1})
	c, err := d.Accept()
	if err != nil {
		t.Fatal(err)
	}
	n2.deliver("n1", &segment{ID: 5, Dialer: true, Seq: 3, Ack: 0, Data: []byte("third")})
	if got, err := io.ReadAll(c); !errors.Is(err, errMissingSegment) || len(got) > 0 {
		t.Fatalf("%q, %v", got, err)
	}
}

func TestMessagesToUnknownNodesAreDropped(t *testing.T) {
	n1, n2, network := newNetworkPair(t, time.Millisecond, 300*time.Millisecond)
	if _, err := n1.Dial(context.Background(), "n2:9092"); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("a port without a listener: %v", err)
	}
	if _, err := n1.Dial(context.Background(), "n3:9092"); !errors.Is(err, errUnknownNode) {
		t.Errorf("a node of another cluster: %v", err)
	}
	if _, err := n1.Listen(context.Background(), "n2:9092"); !errors.Is(err, syscall.EADDRINUSE) {
		t.Errorf("another node's address: %v", err)
	}
	d, err := n2.Listen(context.Background(), "n2:9092")
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	network.partitioned.Store(true)
	if _, err := n1.Dial(context.Background(), "n2:9092"); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("a node that is cut off: %v", err)
	}
}
