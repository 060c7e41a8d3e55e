package conformance

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const apiVersionsKey = 18

// responseBody checks the header of a response and returns the body:
//
//	int32 correlation id | in flexible versions: tag section (always empty here)
//
// Responses to ApiVersions never have the tag section, because the client may not know yet which
// versions the broker supports.
func responseBody(response []byte, resp kmsg.Response) ([]byte, error) {
	if len(response) < 4 {
		return nil, fmt.Errorf("response of %d bytes has no correlation id", len(response))
	}
	if id := int32(binary.BigEndian.Uint32(response)); id != correlationID {
		return nil, fmt.Errorf("correlation id is %d, want %d", id, correlationID)
	}
	response = response[4:]
	if !resp.IsFlexible() || resp.Key() == apiVersionsKey {
		return response, nil
	}
	if len(response) == 0 || response[0] != 0 {
		return nil, errors.New("header of a flexible response lacks its empty tag section")
	}
	return response[1:], nil
}
