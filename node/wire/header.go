package wire

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Header is the header of a request:
//
//	v1: key int16 | version int16 | correlation int32 | client id nullable string
//	v2: the same, then tagged fields; the client id keeps the old encoding
//
// v2 belongs to the flexible versions of each API (KIP-482). v0 was used only by ControlledShutdown
// v0, which Kafka 4 has removed.
type Header struct {
	Key           int16
	Version       int16
	CorrelationID int32
	ClientID      string // "" also if the client sent null, as in Kafka
}

// NodeClientID is the client id of the requests that nodes send to one another.
const NodeClientID = "odradek"

// parseHeader reads the header of a frame and returns the bytes of the body. seen has client ids
// that need no new memory. Errors are ErrMalformed, ErrUnknownKey and ErrUnsupportedVersion; the
// fields that could be read are set in each case.
func (l Listener) parseHeader(frame []byte, seen internedStrings) (Header, []byte, error) {
	r := kbin.Reader{Src: frame}
	h := Header{Key: r.Int16(), Version: r.Int16(), CorrelationID: r.Int32()}
	if !r.Ok() {
		return h, nil, fmt.Errorf("%w: header of %d bytes", ErrMalformed, len(frame))
	}
	api := APIForKey(h.Key)
	if !api.availableOn(l) {
		return h, nil, fmt.Errorf("%w: %d", ErrUnknownKey, h.Key)
	}
	err := readClientID(&r, &h, h.Version >= api.request.flexible, seen)
	if !api.servesVersion(h.Version) {
		return h, nil, fmt.Errorf("%w: %d of %s", ErrUnsupportedVersion, h.Version, KeyName(h.Key))
	}
	return h, r.Src, err
}

// readClientID reads the client id and the tagged fields after it.
func readClientID(r *kbin.Reader, h *Header, flexible bool, seen internedStrings) error {
	if n := r.Int16(); n >= 0 {
		h.ClientID = seen.intern(kbin.UnsafeString(r.Span(int(n))))
	} else if n < -1 {
		return fmt.Errorf("%w: client id of %d bytes", ErrMalformed, n)
	}
	if flexible {
		skipTags(r)
	}
	if !r.Ok() {
		return fmt.Errorf("%w: header ends too early", ErrMalformed)
	}
	return nil
}

// skipTags skips tagged fields. Usually there are none, and then r does not escape to the heap.
func skipTags(r *kbin.Reader) {
	if r.Ok() && len(r.Src) > 0 && r.Src[0] == 0 {
		r.Src = r.Src[1:]
		return
	}
	rest := *r
	kmsg.SkipTags(&rest)
	*r = rest
}

// flexibleResponse reports whether a response has header v1 (correlation id and tagged fields) and
// not v0. ApiVersions keeps v0, because the client may not know yet which versions the broker
// supports (KIP-511).
func flexibleResponse(resp kmsg.Response) bool {
	return resp.IsFlexible() && resp.Key() != APIVersions
}
