package wire

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// ForwardedRequest carries a client's request from a broker to the active controller, like Kafka's
// Envelope. It has no response of its own: the controller responds to the request in it.
//
//	principal bytes | host bytes | frame bytes
type ForwardedRequest struct {
	peerMessage
	Principal []byte // not a string of the protocol: the subject of a certificate may be too long for one
	Host      []byte
	Frame     []byte // header and body of the client's request
}

// forwardedSchema is the schema of a ForwardedRequest.
var forwardedSchema = newSchema(never, requiredBytes, requiredBytes, requiredBytes)

// Forward returns the request that carries the request of a client. The response will have the
// correlation id.
func Forward(from Sender, corrID int32, req kmsg.Request) *ForwardedRequest {
	frame := AppendRequest(nil, corrID, from.ClientID, req)[sizePrefixLen:]
	return &ForwardedRequest{Principal: []byte(from.Principal), Host: []byte(from.Host), Frame: frame}
}

// Unwrap returns the client's request and its sender. The errors are those of ParseRequest. Only limits.Max applies:
// the broker has applied the others to the request as the client sent it.
func (r *ForwardedRequest) Unwrap(limits Limits) (Request, Sender, error) {
	req, err := ParseRequest(r.Frame, Limits{Base: limits.Max, Max: limits.Max})
	if err == nil && APIForKey(req.Key).Destination != Controller {
		err = fmt.Errorf("%w: %s cannot be forwarded", ErrUnknownKey, KeyName(req.Key))
	}
	return req, Sender{Principal: string(r.Principal), Host: string(r.Host), ClientID: req.ClientID}, err
}

// RefusalOf returns a response with an error for a request for the controller whose body cannot be decoded. It
// lists no items. The result is nil if the header is not that of such a request.
func RefusalOf(h Header, code int16) kmsg.Response {
	api := APIForKey(h.Key)
	if !api.availableOn(OnBroker) || api.Destination != Controller || !api.servesVersion(h.Version) {
		return nil
	}
	req := NewRequest(h.Key)
	req.SetVersion(h.Version)
	return ErrorResponse(req, code)
}

// Key returns Forwarded.
func (*ForwardedRequest) Key() int16 { return Forwarded }

// ResponseKind returns nil.
func (*ForwardedRequest) ResponseKind() kmsg.Response { return nil }

// AppendTo appends the body.
func (r *ForwardedRequest) AppendTo(dst []byte) []byte {
	dst = kbin.AppendBytes(dst, r.Principal)
	dst = kbin.AppendBytes(dst, r.Host)
	return r.appendTags(kbin.AppendBytes(dst, r.Frame))
}

// ReadFrom decodes the body, to which the fields then refer. The error is ErrMalformed.
func (r *ForwardedRequest) ReadFrom(src []byte) error {
	b := kbin.Reader{Src: src}
	r.Principal, r.Host, r.Frame = b.Bytes(), b.Bytes(), b.Bytes()
	return r.readTags(&b)
}
