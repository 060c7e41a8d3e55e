package engine

import (
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
)

const (
	subnet    = "172.30.0." // the host is 1
	hostsFile = "/run/hosts"
)

var (
	lastAddress = 1
	hosts       = []string{"127.0.0.1 localhost\n"} // the lines of hostsFile
)

func createBridge() error {
	return shell(`ip link set lo up; ip link add bridge0 address 02:00:00:00:00:01 up type bridge; `+
		`ip address add "$1/24" dev bridge0`, subnet+"1")
}

// attach creates a network namespace on the bridge. It returns the address, which is also the name
// of the namespace. The names resolve to it in all containers, instead of an earlier address.
func attach(t *testing.T, names []string) (address string) {
	lastAddress++
	address = fmt.Sprint(subnet, lastAddress)
	must(t, shell(`ip netns add "$1"; ip link add "v$1" up master bridge0 type veth peer name eth0 netns "$1"
		ip -n "$1" address add "$1/24" dev eth0; ip -n "$1" link set eth0 up; ip -n "$1" link set lo up`, address))
	for _, name := range names {
		hosts = slices.DeleteFunc(hosts, func(line string) bool { return strings.HasSuffix(line, " "+name+"\n") })
		hosts = append(hosts, address+" "+name+"\n")
	}
	must(t, os.WriteFile(hostsFile, []byte(strings.Join(hosts, "")), 0o644))
	return address
}

// detach disconnects an address from the bridge. Packets to it are lost from then on.
func detach(address string) error { return shell(`ip link delete "v$1"`, address) }

// publish forwards a port of the host to one at the address, until the result is closed. ports is
// HOST:CONTAINER.
func publish(t *testing.T, address, ports string) io.Closer {
	outer, inner, _ := strings.Cut(ports, ":")
	l, err := net.Listen("tcp", "127.0.0.1:"+outer)
	must(t, err)
	go func() {
		for client, err := l.Accept(); err == nil; client, err = l.Accept() {
			go forward(client, net.JoinHostPort(address, inner))
		}
	}()
	return l
}

// forward connects a client with a server, until one of them fails or closes its connection.
func forward(client net.Conn, address string) {
	defer client.Close()
	server, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	go func() {
		defer server.Close()
		_, _ = io.Copy(server, client)
	}()
	_, _ = io.Copy(client, server)
}
