package host

import (
	"crypto/tls"
	"testing"

	"golang.org/x/sys/unix"
)

func TestCorkedRangesAreSentWithTheirHeaders(t *testing.T) {
	l, layer := newFileServer(t, 40<<10)
	c := startNode(t, Config{FileSystem: layer}, lifecycle(l.step)).dial(t)
	for range 3 {
		c.send("range")
		l.expectRange(t, c)
	}
	// Without TCP_CORK each reply would need three segments.
	if n := c.segments(); n > 5 {
		t.Fatalf("3 replies came in %d segments", n)
	}
}

func TestEncryptedRangesAreSentWithTheirHeaders(t *testing.T) {
	l, layer := newFileServer(t, 40<<10)
	cfg := Config{
		FileSystem: layer, Security: newSecurity(t, "SSL"), Listeners: []Listener{{Name: "A", Addr: "127.0.0.1:0"}},
	}
	c := startNode(t, cfg, lifecycle(l.step)).dial(t)
	encrypted := tls.Client(c, &tls.Config{InsecureSkipVerify: true})
	if err := encrypted.Handshake(); err != nil {
		t.Fatal(err)
	}
	before := c.segments()
	for range 3 {
		if _, err := encrypted.Write(framed("range")); err != nil {
			t.Fatal(err)
		}
		l.expectRange(t, encrypted)
	}
	if n := c.segments() - before; n > 6 { // one may have a session ticket
		t.Fatalf("3 replies came in %d segments", n)
	}
}

// segments returns the number of received TCP segments with data.
func (c *client) segments() (n uint32) {
	raw, err := c.SyscallConn()
	if err != nil {
		c.t.Fatal(err)
	}
	var info *unix.TCPInfo
	if e := raw.Control(func(fd uintptr) {
		info, err = unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
	}); e != nil || err != nil {
		c.t.Fatal(e, err)
	}
	return info.Data_segs_in
}
