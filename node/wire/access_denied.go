package wire

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// DeniedResponse returns the response to a request that the client may not send, or nil if it has none.
// It is ErrorResponse with a message where Kafka has one.
func DeniedResponse(req kmsg.Request, reason *kerr.Error) kmsg.Response {
	resp, message := ErrorResponse(req, reason.Code), &reason.Description
	if resp == nil || APIForKey(req.Key()).deniesSilently {
		return resp
	}
	switch resp := resp.(type) {
	case *kmsg.AddPartitionsToTxnResponse:
		resp.ErrorCode, resp.Transactions = reason.Code, nil
	case *kmsg.FindCoordinatorResponse:
		if resp.Version >= findCoordinatorKeysVersion && reason != kerr.ClusterAuthorizationFailed {
			message = new(string)
		}
	}
	eachMessage(resp, func(field **string) { *field = message })
	return resp
}
