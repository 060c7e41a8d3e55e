package ports

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
)

// Reserved ports are at least firstPort, and less than firstEphemeralPort.
const (
	firstPort          = 20000
	firstEphemeralPort = 32768
)

// reserved keeps the UDP sockets reachable, because the garbage collector would close them.
var reserved struct {
	sync.Mutex
	sockets []net.PacketConn
}

// ReserveAddrs returns n addresses whose ports are reserved until the process exits.
func ReserveAddrs(n int) ([]string, error) {
	addrs := make([]string, n)
	for i := range addrs {
		port, err := Reserve([]int{0})
		if err != nil {
			return nil, err
		}
		addrs[i] = address(port)
	}
	return addrs, nil
}

// Reserve returns a base such that base+offset is reserved for each offset, until the process exits. There must be at
// least one offset. Offsets must be distinct, and from 0 to 10000.
func Reserve(offsets []int) (base int, err error) {
	candidates := firstEphemeralPort - firstPort - slices.Max(offsets)
	start := rand.IntN(candidates) // clients may still dial the ports of a process that has just exited
	for i := range candidates {
		base = firstPort + (start+i)%candidates
		err = reserveAt(base, offsets)
		if err == nil {
			return base, nil
		}
	}
	return 0, fmt.Errorf("no free port from %d to %d: %w", firstPort, firstEphemeralPort-1, err)
}

// reserveAt reserves all of the ports, or none.
func reserveAt(base int, offsets []int) error {
	var sockets []net.PacketConn
	for _, offset := range offsets {
		socket, err := lock(base + offset)
		if err != nil {
			for _, s := range sockets {
				err = errors.Join(err, s.Close())
			}
			return err
		}
		sockets = append(sockets, socket)
	}
	reserved.Lock()
	defer reserved.Unlock()
	reserved.sockets = append(reserved.sockets, sockets...)
	return nil
}

// lock binds a UDP port, and fails if the TCP port is in use. UDP comes first, so that the check never occupies a TCP
// port that is reserved for another server.
func lock(port int) (net.PacketConn, error) {
	socket, err := net.ListenPacket("udp", address(port))
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", address(port))
	if err == nil {
		err = listener.Close()
	}
	if err != nil {
		return nil, errors.Join(err, socket.Close())
	}
	return socket, nil
}

func address(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }
