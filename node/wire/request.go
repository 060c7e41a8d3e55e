package wire

import (
	"encoding/binary"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Request is one parsed frame.
type Request struct {
	Header
	// Body is nil if ParseRequest failed. Bytes in it, such as the records of a Produce request,
	// refer to the frame; strings are copies.
	Body kmsg.Request
	// DecodedBytes is an upper bound for the memory of Body, without the frame.
	DecodedBytes int
}

// Limits bound the memory that one request may decode to: min(Max, Base + PerByte*len(frame))
// bytes, beside the frame itself. They also bound the time that it takes, because all other clients
// of a shard wait.
type Limits struct {
	PerByte int64
	Base    int64
	Max     int64
}

// DefaultLimits are enough for every sensible request: the entry of a topic or partition decodes to
// three to seven times its size on the wire.
var DefaultLimits = Limits{PerByte: 8, Base: 1 << 20, Max: 16 << 20}

// maxProduceMemory is the limit for Produce requests, whose records do not count: about 20,000
// partitions.
const maxProduceMemory = 2 << 20

// budgetFor returns the limit for a frame.
func (l Limits) budgetFor(frame []byte) int64 {
	limit := min(l.Max, l.Base+l.PerByte*int64(len(frame)))
	if FrameKey(frame) == Produce {
		return min(limit, maxProduceMemory)
	}
	return limit
}

// FrameKey returns the API key of a request, or -1 if the frame is too short to have one.
func FrameKey(frame []byte) int16 {
	if len(frame) < 2 {
		return -1
	}
	return int16(binary.BigEndian.Uint16(frame))
}

// ParseRequest parses a frame from a broker's listener. The errors wrap ErrUnknownKey,
// ErrUnsupportedVersion, ErrMalformed or ErrBudget; the header is returned as far as it could be
// read.
//
// Kafka responds to an unsupported version of ApiVersions with UNSUPPORTED_VERSION in version 0,
// and closes the connection after all other errors. Bytes after the body are ignored, as in Kafka.
func ParseRequest(frame []byte, limits Limits) (Request, error) {
	return (&Parser{listener: OnBroker, limits: limits}).Parse(frame)
}

// ParseControllerRequest is ParseRequest for a controller's listener. It also accepts our own
// requests: Raft, MetadataPull, ReplicaLost and Forwarded.
func ParseControllerRequest(frame []byte, limits Limits) (Request, error) {
	return (&Parser{listener: OnController, limits: limits}).Parse(frame)
}

// Response returns an empty response to this request with its version set, or nil for a
// RaftRequest, which has none.
func (r *Request) Response() kmsg.Response {
	resp := r.Body.ResponseKind()
	if resp != nil {
		resp.SetVersion(r.Version)
	}
	return resp
}
