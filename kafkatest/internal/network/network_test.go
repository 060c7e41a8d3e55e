package network

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

const addr = "127.0.0.1:1"

// connected runs a test with a connection from side 0 to the endpoint server on side 1.
func connected(t *testing.T, test func(t *testing.T, server *Endpoint, dialed, accepted net.Conn)) {
	synctest.Test(t, func(t *testing.T) {
		n := New(map[string]int{addr: 1})
		server := n.Attach(1)
		listener, listenErr := server.Listen(t.Context(), addr)
		dialed, dialErr := n.Attach(0).Dial(t.Context(), addr)
		accepted, acceptErr := listener.Accept()
		if err := errors.Join(listenErr, dialErr, acceptErr); err != nil {
			t.Fatal(err)
		}
		test(t, server, dialed, accepted)
	})
}

// wantRead reads until an error, for at most a second.
func wantRead(t *testing.T, c net.Conn, want string, wantErr error) {
	t.Helper()
	_ = c.SetReadDeadline(time.Now().Add(time.Second))
	if got, err := io.ReadAll(c); string(got) != want || !errors.Is(err, wantErr) {
		t.Errorf("read %q, %v; want %q, %v", got, err, want, wantErr)
	}
}

func TestABlockedLinkDelaysDataAndResetsInOneDirection(t *testing.T) {
	connected(t, func(t *testing.T, server *Endpoint, dialed, accepted net.Conn) {
		first, second := server.network.Block([]Link{{1, 0}}), server.network.Block([]Link{{1, 0}})
		_, _ = dialed.Write([]byte("request"))
		wantRead(t, accepted, "request", os.ErrDeadlineExceeded)
		_, _ = accepted.Write([]byte("response"))
		server.Close()
		first()
		first()
		wantRead(t, dialed, "", os.ErrDeadlineExceeded)
		time.AfterFunc(time.Second/2, second)
		wantRead(t, dialed, "response", syscall.ECONNRESET)
	})
}

func TestADialWaitsForItsLinksAndIsRefusedWithoutAListener(t *testing.T) {
	connected(t, func(t *testing.T, server *Endpoint, _, _ net.Conn) {
		n := server.network
		server.Close()
		time.AfterFunc(1500*time.Millisecond, n.Block([]Link{{0, 1}}))
		for _, want := range []error{context.DeadlineExceeded, syscall.ECONNREFUSED} {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			if _, err := n.Attach(0).Dial(ctx, addr); !errors.Is(err, want) {
				t.Errorf("%v, want %v", err, want)
			}
			cancel()
		}
	})
}

func TestAWriterWaitsForItsReader(t *testing.T) {
	connected(t, func(t *testing.T, _ *Endpoint, dialed, accepted net.Conn) {
		window := make([]byte, windowBytes)
		_ = dialed.SetWriteDeadline(time.Now().Add(time.Second))
		_, _ = dialed.Write(window)
		if _, err := dialed.Write(window); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("a write beyond the window: %v", err)
		}
		_ = dialed.SetWriteDeadline(time.Time{})
		time.AfterFunc(time.Second, func() { _, _ = io.ReadFull(accepted, window) })
		_, _ = dialed.Write([]byte("end"))
		synctest.Wait()
		_ = dialed.Close()
		wantRead(t, accepted, "end", nil)
	})
}
