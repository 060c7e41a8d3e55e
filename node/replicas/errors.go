package replicas

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/record"
	"odradek/node/storage"
)

// ErrorCode returns Kafka's error code for an error, 0 for nil.
func ErrorCode(err error) int16 {
	if err == nil {
		return 0 // the usual case, without an allocation
	}
	var code *kerr.Error
	var refusal *record.ProduceError
	var offset *storage.OffsetError
	switch {
	case errors.As(err, &code):
		return code.Code
	case errors.As(err, &refusal):
		return refusal.Code
	case errors.As(err, &offset):
		return kerr.OffsetOutOfRange.Code
	}
	return kerr.KafkaStorageError.Code
}

// TransactionError is an error of a transactional append whose message is sent to the client.
type TransactionError struct {
	Code    *kerr.Error
	Message string
}

func (e *TransactionError) Error() string { return e.Message }
func (e *TransactionError) Unwrap() error { return e.Code }
