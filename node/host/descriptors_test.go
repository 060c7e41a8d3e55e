package host

import (
	"context"
	"errors"
	"net"
	"strings"
	"syscall"
	"testing"

	"odradek/node/env"
)

// limitOpenFiles makes the file system fail with an error if more files than that would be open.
func limitOpenFiles(m *memoryFileSystem, limit int, shortage error) {
	open := 0
	m.onCall = func(call, _ string) error {
		switch {
		case call == "close":
			open--
		case open == limit && (call == "open" || call == "syncdir" || call == "list"):
			return shortage
		case call == "open":
			open++
		}
		return nil
	}
}

func TestAFileIsClosedForAnOperationWithoutADescriptor(t *testing.T) {
	for _, shortage := range []error{syscall.EMFILE, syscall.ENFILE} {
		m := newMemoryFileSystem("d")
		limitOpenFiles(m, 1, &net.OpError{Op: "open", Err: shortage})
		a := newFileCache(m, 10)
		f, _, err := a.Open("d/f", env.Create)
		if err != nil {
			t.Fatal(err)
		}
		_, written := f.Writev([][]byte{[]byte("abc")}, 0)
		_, _, opened := a.Open("d/g", env.Create)
		_, listed := a.List("d", "")
		if err := errors.Join(written, opened, a.SyncDir("d"), listed, f.Sync()); err != nil {
			t.Fatal(err)
		}
		expect(t, strings.Join(m.history(), ", "), "open d/f, write*1 d/f, open d/g, sync d/f, close d/f, open d/g, "+
			"list d, close d/g, list d, syncdir d")
	}
}

func TestAnOperationWithoutADescriptorIsRepeated(t *testing.T) {
	m := newMemoryFileSystem("d")
	attempts := 0
	m.onCall = func(call, _ string) error {
		attempts++
		if attempts < 4 {
			return syscall.EMFILE
		}
		return nil
	}
	if _, _, err := newFileCache(m, 10).Open("d/f", env.Create); err != nil || attempts != 4 {
		t.Fatal(attempts, err)
	}
}

// isServed reports whether the node keeps a new connection from this address.
func (n *node) isServed(t *testing.T, from string) bool {
	t.Helper()
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}
	c, err := dialer.DialContext(context.Background(), "tcp", n.addrs[0])
	if err != nil {
		t.Skipf("this system has only one loopback address: %v", err)
	}
	t.Cleanup(func() { _ = c.Close() })
	_, sent := c.Write(framed("hello"))
	_, err = c.Read(make([]byte, 1))
	return sent == nil && err == nil
}

func TestConnectionsLeaveDescriptorsForFilesAndOtherAddresses(t *testing.T) {
	n := startNode(t, Config{MaxDescriptors: 128}, lifecycle(echo))
	allowance := divideDescriptors(128).clients
	total := 0
	for _, address := range []string{"127.0.0.1", "127.0.0.2", "127.0.0.3"} {
		served := 0
		for served < allowance && n.isServed(t, address) {
			served++
		}
		total += served
		if served == 0 || total >= allowance {
			t.Fatalf("%s got %d connections, all %d of %d", address, served, total, allowance)
		}
	}
	if !n.logged("ulimit -n") || len(n.lines) != 1 {
		t.Fatal(n.lines)
	}
}

func TestControllersHaveTheirOwnAllowanceOfDescriptors(t *testing.T) {
	n := startNode(t, Config{MaxDescriptors: 128, Listeners: []Listener{
		{Name: "CONTROLLER", Addr: "127.0.0.1:0", Controller: true}, {Name: "CLIENT", Addr: "127.0.0.1:0"},
	}}, identifying(echo))
	for range divideDescriptors(128).controllers {
		n.dial(t).roundTrip("node")
	}
	if n.isServed(t, "127.0.0.1") {
		t.Error("controllers get more than their allowance")
	}
	n.addrs[0] = n.addrs[1]
	if !n.isServed(t, "127.0.0.1") {
		t.Error("a client is refused")
	}
}
