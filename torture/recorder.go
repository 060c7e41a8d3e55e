package torture

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"odradek/checker"
)

// Recorder collects the history of a run. It is safe for concurrent use.
type Recorder struct {
	Started time.Time // time 0 of the history

	numbers atomic.Int64

	mu        sync.Mutex
	history   *checker.History
	ends      map[checker.TP]int64 // above all offsets that a response has shown
	anomalies []checker.Anomaly    // that clients have found, and the history does not show
}

func newRecorder() *Recorder {
	return &Recorder{Started: time.Now(), history: checker.NewHistory(), ends: map[checker.TP]int64{}}
}

func (r *Recorder) now() int64 { return int64(time.Since(r.Started)) }

// next returns a new positive number, for a value, a transaction or a commit.
func (r *Recorder) next() int64 { return r.numbers.Add(1) }

// Add adds a complete operation. Callers outside this package must use processes from 1<<20 and values from 1<<40.
func (r *Recorder) Add(op checker.Op) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.history.Add(op)
	switch n := len(op.Records); {
	case op.Outcome != checker.OK || n == 0:
	case op.Kind == checker.ProduceOp:
		r.ends[op.TP] = max(r.ends[op.TP], op.Offset+int64(n))
	case op.Kind == checker.FetchOp:
		r.ends[op.TP] = max(r.ends[op.TP], op.Records[n-1].Offset+1)
	}
}

// complete adds an operation that returns now. With an error its outcome is failure, and otherwise OK.
func (r *Recorder) complete(op checker.Op, err error, failure checker.Outcome) {
	op.Return, op.Outcome = r.now(), checker.OK
	if err != nil {
		op.Outcome, op.Reason = failure, err.Error()
	}
	r.Add(op)
}

func (r *Recorder) annotate(at int64, kind checker.AnnotationKind, text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.history.Annotate(at, kind, text)
}

// report adds an anomaly that the history does not show.
func (r *Recorder) report(name string, tp checker.TP, format string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.anomalies = append(r.anomalies, checker.Anomaly{Name: name, TP: tp, Detail: fmt.Sprintf(format, args...)})
}

func (r *Recorder) reported() []checker.Anomaly {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.anomalies)
}

func (r *Recorder) knownEnd(tp checker.TP) int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.ends[tp]
}

// sorted returns a copy of the history, in order of invocation.
func (r *Recorder) sorted() *checker.History {
	r.mu.Lock()
	defer r.mu.Unlock()
	return checker.Merge(r.history)
}

// sleep waits for a time, and reports whether ctx has not ended.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
