package meta

import (
	"errors"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/config"
)

// responseError is an error in a response: a code and mostly a message. nil means no error.
type responseError struct {
	code    *kerr.Error
	message *string
}

// maxMessageBytes bounds the message of an error. A quoted name can be four times as long as in the request.
const maxMessageBytes = 2000

// errorf returns an error with a formatted message. The middle of a very long one is left out.
func errorf(code *kerr.Error, format string, args ...any) *responseError {
	text := fmt.Sprintf(format, args...)
	if len(text) > maxMessageBytes {
		text = strings.ToValidUTF8(text[:maxMessageBytes/2]+"..."+text[len(text)-maxMessageBytes/2:], "")
	}
	return &responseError{code, &text}
}

// errUnknownPartition names no partition. A request can list one in four bytes, and its row of the response names it.
var errUnknownPartition = errorf(kerr.UnknownTopicOrPartition, "the partition does not exist")

// configError converts an error of package config; nil stays nil.
func configError(err error) *responseError {
	var invalid *config.ValidationError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &invalid):
		return errorf(invalid.Code, "%s", invalid.Message)
	}
	return errorf(kerr.InvalidConfig, "%v", err)
}

// fill sets the code and message of a response; for nil, those of success.
func (r *responseError) fill(code *int16, message **string) {
	if r == nil {
		*code, *message = 0, nil
		return
	}
	*code, *message = r.code.Code, r.message
}
