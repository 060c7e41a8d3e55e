package main

import (
	"bytes"
	"io"
	"net"
	"strings"
	"testing"

	"odradek/internal/frames"
	"odradek/node/wire"
)

// A proxy between node and client corrupts a value.
func TestADamagedRecordIsReportedWithItsOffsetAndNothingBeyondIsRead(t *testing.T) {
	addr := startCorruptingProxy(t, "precious", "precioux")
	at := odradekCLI(addr)
	at.mustRun(t, "", "topic", "create", "-t", "crc")
	for _, value := range []string{"first\n", "second\n", "precious\n", "last\n"} {
		at.mustRun(t, value, "produce", "-t", "crc")
	}
	out, errs := at.mustFail(t, exitCorrupt, "", "consume", "-t", "crc", "--from-beginning", "-e")
	if out != "first\nsecond\n" || !strings.Contains(errs, "crc-0: corrupt record at offset 2") {
		t.Errorf("printed %q, said %q", out, errs)
	}
	out, errs = at.mustFail(t, 1, "", "bench", "fetch", "-t", "crc")
	if !strings.Contains(errs, "partition 0 at offset 2") {
		t.Errorf("bench printed %q, said %q", out, errs)
	}
	if out := at.mustRun(t, "", "consume", "-t", "crc", "-o", "3", "-e"); out != "last\n" {
		t.Errorf("beyond it there is %q", out)
	}
}

// startCorruptingProxy starts a node behind a proxy that replaces good by bad in its responses.
// It returns the address of the proxy.
func startCorruptingProxy(t *testing.T, good, bad string) (addr string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	node := startNode(t, "advertised.listeners=PLAINTEXT://"+l.Addr().String())
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return // closed at the end of the test
			}
			go proxyConn(c, node, []byte(good), []byte(bad))
		}
	}()
	return l.Addr().String()
}

// proxyConn forwards one connection until either side closes it.
func proxyConn(c net.Conn, to string, good, bad []byte) error {
	defer c.Close()
	s, err := net.Dial("tcp", to)
	if err != nil {
		return err
	}
	defer s.Close()
	go func() {
		io.Copy(s, c)
		s.Close()
	}()
	for {
		frame, err := frames.Read(s, nil, wire.MaxResponse)
		if err != nil {
			return err
		}
		if _, err := c.Write(frames.WithSize(bytes.ReplaceAll(frame, good, bad))); err != nil {
			return err
		}
	}
}
