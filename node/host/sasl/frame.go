package sasl

import (
	"errors"
	"io"

	"odradek/internal/frames"
)

// ErrFrameSize usually means that the two sides do not use the same security protocol.
var ErrFrameSize = errors.New(
	"a message is larger than sasl.server.max.receive.size: check that both sides use the same security protocol")

// ReadFrame reads one frame of at most limit bytes during a login, and nothing after it. Its memory grows
// with the bytes that arrive.
func ReadFrame(r io.Reader, limit int) ([]byte, error) {
	frame, err := frames.Read(r, nil, limit)
	if errors.Is(err, frames.ErrTooLarge) {
		return nil, ErrFrameSize
	}
	return frame, err
}

// maxLoginResponse is the size in bytes up to which a client reads a response during its login.
const maxLoginResponse = 512 << 10

// Over returns a RoundTrip for a connection that is not used otherwise.
func Over(conn io.ReadWriter) RoundTrip {
	return func(request []byte) ([]byte, error) {
		if _, err := conn.Write(request); err != nil {
			return nil, err
		}
		return ReadFrame(conn, maxLoginResponse)
	}
}
