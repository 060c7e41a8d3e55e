package wire

import "github.com/twmb/franz-go/pkg/kmsg"

// ErrorResponse returns a response with one error for everything that a request contains, as
// Kafka's getErrorResponse. It returns nil if the request has no response.
func ErrorResponse(req kmsg.Request, code int16) kmsg.Response {
	resp, api := req.ResponseKind(), APIForKey(req.Key())
	if resp == nil || api == nil {
		return nil
	}
	resp.SetVersion(req.GetVersion())
	api.errorFormat.fill(req, resp, code)
	return resp
}

// ErrorResponseWithMessage is ErrorResponse, with a message wherever the response has a field for one.
func ErrorResponseWithMessage(req kmsg.Request, code int16, message string) kmsg.Response {
	resp := ErrorResponse(req, code)
	eachMessage(resp, func(field **string) { *field = &message })
	return resp
}

// ErrorCode returns the error code of a response: its own, or that of its first item if only items
// have codes.
func ErrorCode(resp kmsg.Response) int16 {
	if api := APIForKey(resp.Key()); api != nil {
		return api.errorFormat.code(resp)
	}
	return 0
}

// errorFormat says how the response of an API carries an error for the whole request.
type errorFormat struct {
	fill func(req kmsg.Request, resp kmsg.Response, code int16) // sets the error in an empty response
	code func(resp kmsg.Response) int16                         // returns the error
}

// topLevelError is the format of responses that have an error code of their own.
func topLevelError[R kmsg.Response](at func(R) *int16) errorFormat {
	return errorFormat{
		fill: func(_ kmsg.Request, resp kmsg.Response, code int16) { *at(resp.(R)) = code },
		code: func(resp kmsg.Response) int16 { return *at(resp.(R)) },
	}
}

// customError is the format of other responses.
func customError[Q kmsg.Request, R kmsg.Response](fill func(Q, R, int16), code func(R) int16) errorFormat {
	return errorFormat{
		fill: func(req kmsg.Request, resp kmsg.Response, code int16) { fill(req.(Q), resp.(R), code) },
		code: func(resp kmsg.Response) int16 { return code(resp.(R)) },
	}
}

// mapItems returns one item of a response for each item of a request.
func mapItems[Q, R any, P interface {
	*R
	Default()
}](items []Q, fill func(Q, P)) []R {
	if len(items) == 0 {
		return nil
	}
	rows := make([]R, len(items))
	for i := range items {
		row := P(&rows[i])
		row.Default()
		fill(items[i], row)
	}
	return rows
}

// firstOrZero returns the first item, or the zero value.
func firstOrZero[R any](items []R) (item R) {
	if len(items) > 0 {
		item = items[0]
	}
	return item
}
