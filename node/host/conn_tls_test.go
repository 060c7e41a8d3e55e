package host

import (
	"bytes"
	"crypto/tls"
	"io"
	"net"
	"testing"
	"testing/iotest"

	"odradek/node/config"
)

// scriptedSocket has a fixed input, and discards its output.
type scriptedSocket struct {
	halfCloser
	input io.Reader
}

func (s *scriptedSocket) Read(p []byte) (int, error)  { return s.input.Read(p) }
func (s *scriptedSocket) Write(p []byte) (int, error) { return len(p), nil }

// No fixed input completes a handshake, or keeps the slot that other handshakes need.
func FuzzTLSHandshake(f *testing.F) {
	clientAuth := config.Setting{Key: "ssl.client.auth", Value: "required"}
	server := newSecurity(f, "SSL", clientAuth).Listeners["A"].TLS.Server()
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		sent := clientHandshake(f, server, version)
		f.Add(sent, false)
		f.Add(sent[:len(sent)/2], true)
	}
	f.Add(framed("plain text"), false)
	f.Fuzz(func(t *testing.T, input []byte, byteByByte bool) {
		socket, slots := &scriptedSocket{input: bytes.NewReader(input)}, make(chan struct{}, 1)
		if byteByByte {
			socket.input = iotest.OneByteReader(socket.input)
		}
		c := &conn{socket: socket, host: &host{handshakeSlots: map[string]chan struct{}{"": slots}}}
		if _, err := c.acceptTLS(server); err == nil || c.stream != nil || len(slots) > 0 {
			t.Fatalf("error %v, stream %v, %d slots in use", err, c.stream, len(slots))
		}
	})
}

// recordingSocket keeps a copy of its input.
type recordingSocket struct {
	net.Conn
	input bytes.Buffer
}

func (s *recordingSocket) Read(p []byte) (int, error) { return io.TeeReader(s.Conn, &s.input).Read(p) }

// clientHandshake returns all that a client with a certificate sends in a handshake.
func clientHandshake(t testing.TB, server *tls.Config, version uint16) []byte {
	id := testCA.Issue("alice")
	near, far := net.Pipe()
	client := tls.Client(far, &tls.Config{InsecureSkipVerify: true, MaxVersion: version,
		Certificates: []tls.Certificate{{Certificate: [][]byte{id.Certificate.Raw}, PrivateKey: id.Key}}})
	go func() { _, _ = io.Copy(io.Discard, client) }()
	defer near.Close()
	socket := &recordingSocket{Conn: near}
	if err := tls.Server(socket, server).Handshake(); err != nil {
		t.Fatal(err)
	}
	return socket.input.Bytes()
}
