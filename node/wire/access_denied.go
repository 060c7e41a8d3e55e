package wire

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// DeniedResponse returns the response to a request that the client may not send. It is ErrorResponse
// with a message where Kafka has one.
func DeniedResponse(req kmsg.Request, reason *kerr.Error) kmsg.Response {
	return ErrorResponse(req, reason.Code)
}
