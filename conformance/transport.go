package conformance

import (
	"fmt"
	"strings"
)

// Transport opens connections to the broker that a script is played against.
type Transport interface {
	Dial() (Conn, error)
}

// Conn is a connection to a broker. Frames contain header and body, without the size before
// them. RoundTrip sends a frame and returns the next one received; closed is true if the broker
// closed the connection instead. If wantResponse is false, it returns after sending: either
// there is no response, or Receive returns it later.
type Conn interface {
	RoundTrip(frame []byte, wantResponse bool) (response []byte, closed bool, err error)
	Close()
}

// Receiver is a Conn that can read a response separately from sending its request. Receive
// returns the next response, or closed.
type Receiver interface {
	Receive() (response []byte, closed bool, err error)
}

// Pauser is implemented by a transport that needs a pause between repeated requests.
type Pauser interface {
	Pause()
}

// MetadataWaiter is implemented by a transport whose broker may, like Kafka, respond to a change
// of metadata before the next request sees that change. WaitForMetadata returns when all changes
// with a response are visible.
type MetadataWaiter interface {
	WaitForMetadata() error
}

// HostDialer is a transport that can connect from any loopback address, and to the controller's listener.
type HostDialer interface {
	DialFrom(host string, toController bool) (Conn, error)
}

// dialNamed opens the connection that a line with @conn names.
func dialNamed(t Transport, name string) (Conn, error) {
	_, host, ok := strings.Cut(name, " from ")
	if !ok {
		return t.Dial()
	}
	d, ok := t.(HostDialer)
	if !ok {
		return nil, fmt.Errorf("connection %s: the transport cannot choose its address", name)
	}
	return d.DialFrom(strings.CutSuffix(host, " to controller"))
}
