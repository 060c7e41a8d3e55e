package ports

import (
	"net"
	"runtime"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestReservedPortsAreFreeForAServerButNotForAnotherReservation(t *testing.T) {
	offsets := []int{0, 1, 10000}
	base, err := Reserve(offsets)
	must(t, err)
	runtime.GC()
	for _, offset := range offsets {
		port := base + offset
		if port < firstPort || port >= firstEphemeralPort {
			t.Errorf("port %d is out of range", port)
		}
		if _, err := lock(port); err == nil {
			t.Errorf("port %d was reserved twice", port)
		}
		listener, err := net.Listen("tcp", address(port))
		must(t, err)
		must(t, listener.Close())
	}
}

func TestAPortWithAListenerIsNotReserved(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer listener.Close()
	if err := reserveAt(listener.Addr().(*net.TCPAddr).Port, []int{0}); err == nil {
		t.Errorf("%v was reserved", listener.Addr())
	}
}
