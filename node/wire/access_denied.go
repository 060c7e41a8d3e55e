package wire

import (
	"reflect"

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
	setMessages(reflect.ValueOf(resp).Elem(), message)
	return resp
}

// setMessages sets the field ErrorMessage of a struct, and of all structs in its slices.
func setMessages(v reflect.Value, message *string) {
	for i := range v.NumField() {
		switch f := v.Field(i); {
		case f.Kind() == reflect.Pointer && v.Type().Field(i).Name == "ErrorMessage":
			f.Set(reflect.ValueOf(message))
		case f.Kind() == reflect.Slice && f.Type().Elem().Kind() == reflect.Struct:
			for j := range f.Len() {
				setMessages(f.Index(j), message)
			}
		}
	}
}
