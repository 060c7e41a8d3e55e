package wire

import (
	"encoding/binary"
	"net/netip"
	"strconv"
	"strings"
)

// Anonymous is the principal of a client that is not authenticated.
const Anonymous = "User:ANONYMOUS"

// Sender is the client that has sent a request.
type Sender struct {
	Principal string // for instance "User:alice"
	Host      string // IP address, as HostOf returns it
	ClientID  string
}

// HostOf returns the IP address in "host:port" or "host" as Java writes it, since ACLs name hosts in
// that form: an IPv6 address has all eight groups. A name, as in the simulator, only loses its port.
func HostOf(peer string) string {
	addr, _ := netip.ParseAddr(peer)
	if at, err := netip.ParseAddrPort(peer); err == nil {
		addr = at.Addr()
	}
	addr = addr.Unmap()
	switch {
	case !addr.IsValid():
		name, _, _ := strings.Cut(peer, ":")
		return name
	case addr.Is4():
		return addr.String()
	}
	bytes, groups := addr.As16(), make([]string, 8)
	for i := range groups {
		groups[i] = strconv.FormatUint(uint64(binary.BigEndian.Uint16(bytes[2*i:])), 16)
	}
	return strings.Join(groups, ":")
}
