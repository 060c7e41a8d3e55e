package wire

import (
	"encoding/binary"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// AppendResponse appends a whole response, in the version that is set in it:
//
//	size int32 | correlation id int32 | [tags: 0] | body
//
// The tags exist in the flexible versions of all APIs except ApiVersions.
func AppendResponse(dst []byte, corrID int32, resp kmsg.Response) []byte {
	start := len(dst)
	dst = appendResponseHeader(dst, corrID, flexibleResponse(resp))
	dst = appendResponseBody(dst, resp)
	setSize(dst[start:], len(dst)-start)
	return dst
}

// appendResponseBody appends the body. It shortens the error messages in resp that are too long for the
// protocol.
func appendResponseBody(dst []byte, resp kmsg.Response) []byte {
	whole := resp.AppendTo(dst)
	if len(whole)-len(dst) > MaxStringBytes && shortenMessages(resp) {
		return resp.AppendTo(whole[:len(dst)])
	}
	return whole
}

// appendResponseHeader appends the header, after a size that setSize sets later.
func appendResponseHeader(dst []byte, corrID int32, flexible bool) []byte {
	dst = append(dst, 0, 0, 0, 0)
	dst = kbin.AppendInt32(dst, corrID)
	if flexible {
		dst = append(dst, 0)
	}
	return dst
}

// setSize sets the size prefix of a message of n bytes, prefix included.
func setSize(msg []byte, n int) {
	binary.BigEndian.PutUint32(msg, uint32(n-sizePrefixLen))
}
