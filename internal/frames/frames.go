package frames

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// ErrTooLarge means that the size before a frame exceeds the limit.
var ErrTooLarge = errors.New("the frame is too large")

// minGrowth is the number of bytes for which Read makes room before any of them has arrived.
const minGrowth = 512

// Read returns the next frame, without its size, and reads nothing after it. It uses the memory of buffer, which may
// be nil. Further memory grows with the bytes that arrive, so that a false size costs nothing.
func Read(r io.Reader, buffer []byte, limit int) ([]byte, error) {
	var prefix [4]byte
	if _, err := io.ReadFull(r, prefix[:]); err != nil {
		return nil, err
	}
	size := binary.BigEndian.Uint32(prefix[:])
	if int64(size) > int64(limit) {
		return nil, fmt.Errorf("%w: %d bytes, with a limit of %d", ErrTooLarge, size, limit)
	}
	frame := buffer[:0]
	for len(frame) < int(size) {
		arrived := len(frame)
		frame = slices.Grow(frame, min(int(size)-arrived, max(arrived, minGrowth)))
		frame = frame[:min(cap(frame), int(size))]
		_, err := io.ReadFull(r, frame[arrived:])
		if err == io.EOF {
			return nil, io.ErrUnexpectedEOF
		}
		if err != nil {
			return nil, err
		}
	}
	return frame, nil
}

// WithSize returns a copy of a frame, with its size before it.
func WithSize(frame []byte) []byte {
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(frame))), frame...)
}

// RoundTrip sends a request, in the version that is set in it, and returns its response.
func RoundTrip(conn io.ReadWriter, correlationID int32, clientID string, req kmsg.Request) (kmsg.Response, error) {
	if _, err := conn.Write(wire.AppendRequest(nil, correlationID, clientID, req)); err != nil {
		return nil, err
	}
	frame, err := Read(conn, nil, wire.MaxResponse)
	if err != nil {
		return nil, err
	}
	return ParseResponse(frame, correlationID, req)
}

// ParseResponse decodes the response to a request with this correlation id. Its bytes refer to the frame.
func ParseResponse(frame []byte, correlationID int32, req kmsg.Request) (kmsg.Response, error) {
	resp, got, err := wire.ParseResponse(frame, req)
	if err == nil && got != correlationID {
		return nil, fmt.Errorf("the response has the correlation id %d, want %d", got, correlationID)
	}
	return resp, err
}
