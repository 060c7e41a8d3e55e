package core

import (
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
)

// RecordError is the failure of an operator on a record. For a result of a window or a timer, Topic
// is the changelog of its store and Offset is -1.
type RecordError struct {
	Topic     string
	Partition int32
	Offset    int64
	Operator  string // "MapRecord at main.go:31"
	Err       error
}

func (e *RecordError) Error() string {
	if e.Offset < 0 {
		return fmt.Sprintf("a result of %s, partition %d: %s: %v", e.Topic, e.Partition, e.Operator, e.Err)
	}
	return fmt.Sprintf("topic %s, partition %d, offset %d: %s: %v", e.Topic, e.Partition, e.Offset, e.Operator, e.Err)
}

func (e *RecordError) Unwrap() error { return e.Err }

func (t *Task) recordError(err error) *RecordError {
	offset := int64(-1)
	if t.Origin.Record != nil {
		offset = t.Origin.Record.Offset
	}
	return &RecordError{t.Origin.Topic, t.spec.Partition, offset, t.Operator.String(), err}
}

// Reject reports that the running operator cannot process the record. The topology decides
// whether the application stops. A record is never skipped because of a shutdown.
func (t *Task) Reject(err error) {
	plan := t.worker.Plan
	if !plan.SkipsBadRecords || t.Context().Err() != nil {
		t.Fail(err)
		return
	}
	t.Counts.Bad++
	if isLogged(t.Counts.Bad) {
		t.worker.Log.Warn("bad record skipped", "error", t.recordError(err), "count", t.Counts.Bad)
	}
	if plan.DeadLetters != nil && t.filling == nil {
		t.send(plan.DeadLetters, t.deadLetter(t.recordError(err)))
	}
}

var errLate = errors.New("its window has closed: raise the grace period, or IdleTimeout if its input was quiet")

// DropLate reports that the running operator has dropped the record from a closed window.
func (t *Task) DropLate() {
	t.Counts.Late++
	if isLogged(t.Counts.Late) {
		t.worker.Log.Warn("late record dropped", "error", t.recordError(errLate), "count", t.Counts.Late)
	}
}

var errNewerRow = errors.New("the table no longer has the row of its time: give the join a grace period")

// WarnOfNewerRow reports that the running operator has joined the record with a row of a later time.
func (t *Task) WarnOfNewerRow() {
	t.Counts.NewerRows++
	if isLogged(t.Counts.NewerRows) {
		t.worker.Log.Warn("record joined with a newer row", "error", t.recordError(errNewerRow),
			"count", t.Counts.NewerRows)
	}
}

// isLogged reports whether the n-th dropped record of a task gets a log line: the first ten, then powers of two.
func isLogged(n int64) bool { return n <= 10 || n&(n-1) == 0 }

// Fail stops the application because of an error of the running operator.
func (t *Task) Fail(err error) { t.stop(t.recordError(err)) }

func (t *Task) stop(err error) {
	if t.err == nil {
		t.err = err
	}
}

func (t *Task) stopOnPanic() {
	if p := recover(); p != nil {
		t.Fail(PanicError(p))
	}
}

// PanicError returns an error with the stack of a panic that is being recovered.
func PanicError(p any) error { return fmt.Errorf("panic: %v\n%s", p, debug.Stack()) }

// maxMessageBytes limits the message in a dead letter, which may quote the record.
const maxMessageBytes = 1000

// deadLetter returns the source record, or the result of a timer, with the headers of KIP-1034. It has
// the present time, because its own may be the reason for the error.
func (t *Task) deadLetter(e *RecordError) (r Record) {
	if t.Origin.Result != nil {
		r = t.Origin.Result()
	} else if t.Origin.Record != nil {
		r = *t.Origin.Record
	}
	message, own := e.Err.Error(), len(r.Headers)
	r.Time = t.Host().Now().UnixMilli()
	r.Headers = append(slices.Clip(r.Headers),
		errorHeader("exception", fmt.Sprintf("%T", e.Err)),
		errorHeader("message", message[:min(len(message), maxMessageBytes)]),
		errorHeader("stacktrace", e.Operator),
		errorHeader("topic", e.Topic), errorHeader("partition", e.Partition), errorHeader("offset", e.Offset))
	return truncate(r, own, t.worker.sinkLimits[t.worker.Plan.DeadLetters.Index].BatchBytes)
}

func errorHeader(name string, value any) Header {
	return Header{"__streams.errors." + name, fmt.Append(nil, value)}
}

// truncate makes a dead letter fit a limit. It cuts the value, then removes the first own headers,
// which are those of the source record, then cuts the key.
func truncate(r Record, own, limit int) Record {
	if limit == 0 || r.size() <= limit {
		return r
	}
	r.Headers = append(r.Headers, errorHeader("truncated", len(r.Value)))
	r.Value = r.Value[:max(0, len(r.Value)-(r.size()-limit))]
	if r.size() > limit {
		r.Headers = r.Headers[own:]
	}
	r.Key = r.Key[:max(0, len(r.Key)-max(0, r.size()-limit))]
	return r
}
