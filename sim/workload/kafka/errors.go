package kafka

import (
	"errors"
	"reflect"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// ErrorText returns the text of an error or, if it is nil, of a Kafka error code.
func ErrorText(code int16, err error) string {
	if err != nil {
		return err.Error()
	}
	return kerr.ErrorForCode(code).Error()
}

// UndecidedCodes are the errors of a request that the active controller may not have decided.
var UndecidedCodes = []int16{kerr.RequestTimedOut.Code, kerr.NotController.Code, kerr.KafkaStorageError.Code}

// IsUndecided reports whether a response is to a request for the active controller, and leaves its outcome open.
func IsUndecided(resp kmsg.Response) bool {
	if r, ok := resp.(*kmsg.IncrementalAlterConfigsResponse); ok && len(r.Resources) > 0 { // loggers come first
		return slices.Contains(UndecidedCodes, r.Resources[len(r.Resources)-1].ErrorCode)
	}
	isForwarded := wire.APIForKey(resp.Key()).Destination == wire.Controller
	return isForwarded && slices.Contains(UndecidedCodes, wire.ErrorCode(resp))
}

// CodeName returns the name of an error code.
func CodeName(code int16) string {
	if code == 0 {
		return "no error"
	}
	return kerr.TypedErrorForCode(code).Message
}

// IsSuccess reports whether there is a response, and it has no error.
func IsSuccess(resp kmsg.Response) bool { return resp != nil && wire.ErrorCode(resp) == 0 }

// ErrorCodes returns the error codes in all parts of a response, without those that are 0.
func ErrorCodes(resp kmsg.Response) []int16 {
	return appendErrorCodes(nil, reflect.ValueOf(resp).Elem())
}

func appendErrorCodes(codes []int16, row reflect.Value) []int16 {
	if code := row.FieldByName("ErrorCode"); code.IsValid() && code.Int() != 0 {
		codes = append(codes, int16(code.Int()))
	}
	for i := range row.NumField() {
		rows := row.Field(i)
		if rows.Kind() != reflect.Slice || rows.Type().Elem().Kind() != reflect.Struct {
			continue
		}
		for j := range rows.Len() {
			codes = appendErrorCodes(codes, rows.Index(j))
		}
	}
	return codes
}

// FirstErrorCode returns the first error code of a response, or 0.
func FirstErrorCode(resp kmsg.Response) int16 { return append(ErrorCodes(resp), 0)[0] }

// IsFenced reports whether an error says that the producer has been replaced by a newer one.
func IsFenced(code int16) bool {
	err := kerr.ErrorForCode(code)
	return errors.Is(err, kerr.ProducerFenced) || errors.Is(err, kerr.InvalidProducerEpoch) ||
		errors.Is(err, kerr.InvalidProducerIDMapping)
}

// IsCoordinatorMoved reports whether the client has to look for the coordinator again.
func IsCoordinatorMoved(code int16, err error) bool {
	kafkaErr := kerr.ErrorForCode(code)
	return err != nil || errors.Is(kafkaErr, kerr.NotCoordinator) || errors.Is(kafkaErr, kerr.CoordinatorNotAvailable)
}

// IsBusy reports whether the coordinator cannot handle a request now.
func IsBusy(code int16) bool {
	err := kerr.ErrorForCode(code)
	return errors.Is(err, kerr.ConcurrentTransactions) || errors.Is(err, kerr.CoordinatorLoadInProgress)
}

// ClassifyError classifies the error code of a Produce response. failed means that the batch
// was certainly not appended, again that a retry can help.
func ClassifyError(code int16) (failed, again bool) {
	err := kerr.ErrorForCode(code)
	switch {
	case errors.Is(err, kerr.RequestTimedOut), errors.Is(err, kerr.KafkaStorageError),
		errors.Is(err, kerr.NotEnoughReplicasAfterAppend),
		errors.Is(err, kerr.NotLeaderForPartition):
		return false, true // the batch may have been appended all the same
	case errors.Is(err, kerr.UnknownServerError):
		return false, false
	case errors.Is(err, kerr.UnknownTopicOrPartition), errors.Is(err, kerr.UnknownTopicID),
		errors.Is(err, kerr.NotEnoughReplicas),
		errors.Is(err, kerr.LeaderNotAvailable):
		return true, true
	}
	return true, false
}
