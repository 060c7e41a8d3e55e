package core

import (
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
)

// RecordError is the failure of an operator on a record.
type RecordError struct {
	Topic     string
	Partition int32
	Offset    int64
	Operator  string // "MapRecord at main.go:31"
	Err       error
}

func (e *RecordError) Error() string {
	return fmt.Sprintf("topic %s, partition %d, offset %d: %s: %v", e.Topic, e.Partition, e.Offset, e.Operator, e.Err)
}

func (e *RecordError) Unwrap() error { return e.Err }

func (t *Task) recordError(err error) *RecordError {
	return &RecordError{t.Origin.Topic, t.spec.Partition, t.Origin.Record.Offset, t.Operator.String(), err}
}

// Reject reports that the running operator cannot process the record. The topology decides
// whether the application stops. A record is never skipped because of a shutdown.
func (t *Task) Reject(err error) {
	plan := t.worker.Plan
	if !plan.SkipsBadRecords || t.Context().Err() != nil {
		t.Fail(err)
		return
	}
	if t.Counts.Bad++; isLogged(t.Counts.Bad) {
		t.worker.Log.Warn("bad record skipped", "error", t.recordError(err), "count", t.Counts.Bad)
	}
	if plan.DeadLetters != nil {
		t.send(plan.DeadLetters, t.deadLetter(t.recordError(err)))
	}
}

var errLate = errors.New("its window has closed: raise the grace period, or avoid a repartitioning before the window")

// DropLate reports that the running operator has dropped the record from a closed window.
func (t *Task) DropLate() {
	if t.Counts.Late++; isLogged(t.Counts.Late) {
		t.worker.Log.Warn("late record dropped", "error", t.recordError(errLate), "count", t.Counts.Late)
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

// deadLetter returns the source record with the headers of KIP-1034. It has the present time,
// because its own may be the reason for the error.
func (t *Task) deadLetter(e *RecordError) Record {
	header := func(name string, value any) Header { return Header{"__streams.errors." + name, fmt.Append(nil, value)} }
	r := *t.Origin.Record
	r.Time = t.Host().Now().UnixMilli()
	r.Headers = append(slices.Clip(r.Headers),
		header("exception", fmt.Sprintf("%T", e.Err)), header("message", e.Err), header("stacktrace", e.Operator),
		header("topic", e.Topic), header("partition", e.Partition), header("offset", e.Offset))
	return r
}
