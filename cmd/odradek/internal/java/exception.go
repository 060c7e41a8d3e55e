package java

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
)

// Exception is an error of Kafka's protocol as the Java client shows it. Scripts search for its class.
type Exception struct {
	Class   string // with the package
	Message string
	Code    *kerr.Error // nil if the protocol has no code for it
}

func (e *Exception) Error() string { return e.Class + ": " + e.Message }

// Is reports whether target is the exception's code.
func (e *Exception) Is(target error) bool { return target == e.Code }

// ErrorsPackage is the prefix of the classes of Kafka's exceptions.
const ErrorsPackage = "org.apache.kafka.common.errors."

// Error returns the *Exception for the error code and message of a response; nil for code 0.
func Error(code int16, message *string) error {
	if code == 0 {
		return nil
	}
	known := kerr.TypedErrorForCode(code)
	if message == nil || *message == "" {
		message = new(cmp.Or(defaultMessages[known], known.Description))
	}
	return Errorf(known, "%s", *message)
}

// Errorf returns an *Exception.
func Errorf(code *kerr.Error, format string, args ...any) error {
	return &Exception{className(code), fmt.Sprintf(format, args...), code}
}

// Reword replaces the message of an error that has this code, and returns other errors unchanged.
func Reword(err error, code *kerr.Error, format string, args ...any) error {
	if errors.Is(err, code) {
		return Errorf(code, format, args...)
	}
	return err
}

// Convert returns the *Exception for an error that wraps a code or a timeout, and other errors unchanged.
func Convert(err error) error {
	if e, ok := errors.AsType[*Exception](err); ok {
		return e
	}
	if code, ok := errors.AsType[*kerr.Error](err); ok {
		_, detail, _ := strings.Cut(err.Error(), code.Error()+": ")
		return Error(code.Code, &detail)
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return Errorf(kerr.RequestTimedOut, "Timed out waiting for a node assignment.")
	}
	return err
}

// Message returns the text of an error without its class.
func Message(err error) string {
	if e, ok := Convert(err).(*Exception); ok {
		return e.Message
	}
	return err.Error()
}

// Class returns the class of an error.
func Class(err error) string {
	if e, ok := Convert(err).(*Exception); ok {
		return e.Class
	}
	return "org.apache.kafka.common.KafkaException"
}

// className derives the class from the code's name: INVALID_REQUEST is InvalidRequestException.
func className(code *kerr.Error) string {
	if code == kerr.InvalidRecord {
		return "org.apache.kafka.common.InvalidRecordException"
	}
	name := ""
	for word := range strings.SplitSeq(code.Message, "_") {
		name += word[:1] + strings.ToLower(word[1:])
	}
	name = strings.NewReplacer("Exception", "", "Error", "", "ationFailed", "ation").Replace(name)
	return ErrorsPackage + cmp.Or(irregularClasses[code], name+"Exception")
}

var irregularClasses = map[*kerr.Error]string{
	kerr.CorruptMessage:            "CorruptRecordException",
	kerr.NotLeaderForPartition:     "NotLeaderOrFollowerException",
	kerr.RequestTimedOut:           "TimeoutException",
	kerr.MessageTooLarge:           "RecordTooLargeException",
	kerr.RecordListTooLarge:        "RecordBatchTooLargeException",
	kerr.TopicAlreadyExists:        "TopicExistsException",
	kerr.InvalidConfig:             "InvalidConfigurationException",
	kerr.OutOfOrderSequenceNumber:  "OutOfOrderSequenceException",
	kerr.InvalidProducerIDMapping:  "InvalidPidMappingException",
	kerr.InvalidTransactionTimeout: "InvalidTxnTimeoutException",
	kerr.NonEmptyGroup:             "GroupNotEmptyException",
	kerr.InvalidRegularExpression:  "InvalidRegularExpression",
}

// defaultMessages are those that differ from the descriptions in kerr.
var defaultMessages = map[*kerr.Error]string{
	kerr.MessageTooLarge:                    kerr.MessageTooLarge.Description + ".",
	kerr.InvalidGroupID:                     "The group id is invalid.",
	kerr.TopicAuthorizationFailed:           "Topic authorization failed.",
	kerr.GroupAuthorizationFailed:           "Group authorization failed.",
	kerr.TransactionalIDAuthorizationFailed: "Transactional Id authorization failed.",
	kerr.InvalidProducerEpoch:               "Producer attempted to produce with an old epoch.",
	kerr.PreferredLeaderNotAvailable:        "The preferred leader was not available.",
	kerr.EligibleLeadersNotAvailable:        "Eligible topic partition leaders are not available.",
}
