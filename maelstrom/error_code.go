package maelstrom

import (
	"fmt"

	jepsen "github.com/jepsen-io/maelstrom/demo/go"
)

// Code is an error code of Maelstrom (resources/errors.edn). A definite code means that the
// operation did not happen and never will.
type Code int

// Codes that this node returns. Timeout and Crash are indefinite.
const (
	Timeout                Code = jepsen.Timeout
	NotSupported           Code = jepsen.NotSupported
	TemporarilyUnavailable Code = jepsen.TemporarilyUnavailable
	MalformedRequest       Code = jepsen.MalformedRequest
	Crash                  Code = jepsen.Crash
	Abort                  Code = jepsen.Abort
	KeyDoesNotExist        Code = jepsen.KeyDoesNotExist
	PreconditionFailed     Code = jepsen.PreconditionFailed
)

// nodeNotFound is returned by Maelstrom itself if a destination does not exist.
const nodeNotFound = 1

// Definite reports whether the operation certainly did not and will not take effect. Unknown
// codes are not definite.
func (c Code) Definite() bool {
	switch c {
	case nodeNotFound, NotSupported, TemporarilyUnavailable, MalformedRequest, Abort, KeyDoesNotExist,
		jepsen.KeyAlreadyExists, PreconditionFailed, jepsen.TxnConflict:
		return true
	}
	return false
}

// Error is the body of an error reply.
type Error struct {
	Code Code   `json:"code"`
	Text string `json:"text"`
}

func (e *Error) Error() string { return fmt.Sprintf("%s (error %d)", e.Text, e.Code) }

func newError(code Code, format string, args ...any) *Error {
	return &Error{code, fmt.Sprintf(format, args...)}
}
