package wire

import (
	"encoding/binary"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// clockTag is a tagged field of ApiVersions with which nodes read each other's system clocks. It is empty in the
// request, and an int64 in the response: ms since the Unix epoch. Brokers and controllers serve this API.
const clockTag = 20040

// NewClockRequest returns a request for the system clock of another node.
func NewClockRequest() *kmsg.ApiVersionsRequest {
	req := kmsg.NewPtrApiVersionsRequest()
	req.Version, req.ClientSoftwareName, req.ClientSoftwareVersion = 3, "odradek", "1"
	req.UnknownTags.Set(clockTag, nil)
	return req
}

// IsClockRequest reports whether a request asks for the system clock.
func IsClockRequest(req kmsg.Request) bool {
	versions, ok := req.(*kmsg.ApiVersionsRequest)
	if !ok {
		return false
	}
	_, found := TaggedField(&versions.UnknownTags, clockTag)
	return found
}

// NewClockResponse returns the response with a time, in ms since the Unix epoch.
func NewClockResponse(ms int64) *kmsg.ApiVersionsResponse {
	resp := kmsg.NewPtrApiVersionsResponse()
	resp.UnknownTags.Set(clockTag, binary.BigEndian.AppendUint64(nil, uint64(ms)))
	return resp
}

// maxClock bounds the time in a response, so that no sum overflows. It is in the year 37648.
const maxClock = 1 << 50

// ClockOf returns the time in the response to NewClockRequest, or false if it has none.
func ClockOf(resp kmsg.Response) (ms int64, ok bool) {
	field, _ := TaggedField(&resp.(*kmsg.ApiVersionsResponse).UnknownTags, clockTag)
	if len(field) != 8 {
		return 0, false
	}
	return min(max(int64(binary.BigEndian.Uint64(field)), 0), maxClock), true
}
