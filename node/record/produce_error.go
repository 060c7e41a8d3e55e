package record

import (
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
)

// ProduceError says why produced records are refused, as the Produce response contains it: an
// error code of the protocol, a message and (since version 8) the invalid records.
type ProduceError struct {
	Code        int16
	Message     string
	Records     []RecordError
	Cause       error // a FormatError, or nil
	NotOneBatch bool  // the bytes are not exactly one batch
}

// RecordError is one invalid record: its index in the batch, from 0, and a message.
type RecordError struct {
	Index   int32
	Message string
}

// MaxRecordErrors limits how many invalid records of a batch a response lists.
const MaxRecordErrors = 1000

func (r *ProduceError) Error() string { return r.Message }

// Unwrap returns the FormatError, or nil.
func (r *ProduceError) Unwrap() error { return r.Cause }

func newProduceError(code *kerr.Error, format string, args ...any) *ProduceError {
	return &ProduceError{Code: code.Code, Message: fmt.Sprintf(format, args...)}
}

// formatProduceError turns a format error into a ProduceError. Clients send a batch again after
// CORRUPT_MESSAGE, so that code is only for damage in transit (a wrong CRC or size). With a
// correct CRC the same error would come again.
func formatProduceError(err error) *ProduceError {
	code := kerr.InvalidRecord
	switch {
	case errors.Is(err, ErrCRC), errors.Is(err, ErrSize), errors.Is(err, ErrTruncated):
		code = kerr.CorruptMessage
	case errors.Is(err, ErrCodec):
		code = kerr.UnsupportedCompressionType
	case errors.Is(err, ErrTooLarge):
		code = kerr.MessageTooLarge
	}
	return &ProduceError{Code: code.Code, Message: err.Error(), Cause: err}
}

// recordErrors collects the invalid records of a batch.
type recordErrors struct {
	list      []RecordError
	total     int
	timestamp bool // at least one has an invalid timestamp
}

func (c *recordErrors) add(index int32, message string) {
	c.total++
	if len(c.list) < MaxRecordErrors {
		c.list = append(c.list, RecordError{Index: index, Message: message})
	}
}

// err returns nil if all records are valid. As in Kafka, a single invalid timestamp decides the
// error code for the batch.
func (c *recordErrors) err() error {
	if c.total == 0 {
		return nil
	}
	code := kerr.InvalidRecord
	if c.timestamp {
		code = kerr.InvalidTimestamp
	}
	first := c.list[0]
	return &ProduceError{
		Code:    code.Code,
		Message: fmt.Sprintf("%d invalid records, the first at index %d: %s", c.total, first.Index, first.Message),
		Records: c.list,
	}
}
