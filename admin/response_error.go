package admin

import (
	"context"
	"errors"
	"reflect"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Error is an error code of a response, with the message that came with it.
type Error struct {
	Code    *kerr.Error
	Message string // "": none
}

func (e *Error) Error() string {
	if e.Message == "" {
		return e.Code.Error()
	}
	return e.Code.Error() + ": " + e.Message
}

func (e *Error) Unwrap() error { return e.Code }

// errorOf returns the *Error for the code and the message of a response; nil for code 0.
func errorOf(code int16, message *string) error {
	if code == 0 {
		return nil
	}
	return &Error{kerr.TypedErrorForCode(code), stringOrEmpty(message)}
}

// Message returns the message that a node has sent with an error, or else the text of the error.
func Message(err error) string {
	if e, ok := errors.AsType[*Error](err); ok && e.Message != "" {
		return e.Message
	}
	return err.Error()
}

// IsUnsupported reports whether a request has failed because the node does not have its API.
func IsUnsupported(err error) bool {
	return err != nil && strings.Contains(err.Error(), "broker is too old") // franz-go does not export this error
}

// Do sends a request, and returns the first error at any level of the response.
func Do(ctx context.Context, to kmsg.Requestor, req kmsg.Request) error {
	resp, err := to.Request(ctx, req)
	if err != nil {
		return err
	}
	return FirstError(resp)
}

// TopLevelError returns the error of a response as a whole, or nil.
func TopLevelError(resp kmsg.Response) error { return ownError(reflect.ValueOf(resp).Elem()) }

// send sends a request. An error at the top level of the response is an error.
func send[Response kmsg.Response](ctx context.Context, to kmsg.Requestor, req kmsg.Request) (none Response, _ error) {
	resp, err := to.Request(ctx, req)
	if err != nil {
		return none, err
	}
	return resp.(Response), TopLevelError(resp)
}

// FirstError returns the first error at any level of a response, or nil.
func FirstError(resp kmsg.Response) error { return firstError(reflect.ValueOf(resp).Elem()) }

func firstError(v reflect.Value) (err error) {
	switch v.Kind() {
	case reflect.Struct:
		err = ownError(v)
		for i := 0; err == nil && i < v.NumField(); i++ {
			err = firstError(v.Field(i))
		}
	case reflect.Slice:
		for i := 0; err == nil && i < v.Len(); i++ {
			err = firstError(v.Index(i))
		}
	}
	return err
}

// ownError returns the error in the fields ErrorCode and ErrorMessage of a struct, if it has them.
func ownError(v reflect.Value) error {
	code := v.FieldByName("ErrorCode")
	if !code.IsValid() {
		return nil
	}
	var message *string
	if field := v.FieldByName("ErrorMessage"); field.IsValid() {
		message, _ = field.Interface().(*string)
	}
	return errorOf(int16(code.Int()), message)
}

// partitionErrors returns the error of each partition, or nil for it. The response must have Topics with Partitions.
func partitionErrors(resp kmsg.Response) map[Partition]error {
	all := map[Partition]error{}
	for _, t := range reflect.ValueOf(resp).Elem().FieldByName("Topics").Seq2() {
		for _, p := range t.FieldByName("Partitions").Seq2() {
			all[Partition{t.FieldByName("Topic").String(), int32(p.FieldByName("Partition").Int())}] = ownError(p)
		}
	}
	return all
}
