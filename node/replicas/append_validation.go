package replicas

import (
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/decompress"
)

// Most produced batches are validated at once. If that would make the step long (see decompress.Pacer), a task
// validates the batch. Later batches of the partition wait behind it, so that their order stays the same.
// Batches also wait there while the checkpoints of their log are behind.

// maxValidationExcess is the excess (see machine.Quotas) above which a task validates no batch of a client. The
// batch does not wait for the quota, because those of other clients would wait behind it.
const maxValidationExcess = 30 * time.Second

// validationQueue holds the parts for one replica that wait for their validation, in their order.
//
// Invariant: a task runs validateAll while the queue is not empty.
type validationQueue struct{ waiting []validation }

// validation is a part of a request that a task has to validate.
type validation struct {
	w      *appendWait
	isLong bool // an attempt has ended with decompress.ErrLongWork
}

// validatePart validates one part and then appends it, now or later. err is why there is no replica.
func (j *AppendJob) validatePart(i int, r *Replica, err error) {
	w := &j.waits[i]
	if err != nil {
		j.appendPart(i, r, err)
		return
	}
	w.invalid = decompress.ErrPostponed
	if len(r.validations.waiting) == 0 && !j.s.checkpointer.isBehind(r) {
		c := j.s.pacer.Quick(len(w.records()), &j.s.Out.Knobs)
		j.s.Out.For(j.cause, func() { w.invalid = w.validate(r, c) })
	}
	isLong := errors.Is(w.invalid, decompress.ErrLongWork)
	if !isLong && !errors.Is(w.invalid, decompress.ErrPostponed) {
		j.appendPart(i, r, nil)
		return
	}
	w.r = r
	r.validations.waiting = append(r.validations.waiting, validation{w, isLong})
	if len(r.validations.waiting) == 1 {
		r.readLog(func(t *env.Task) error { return r.validations.validateAll(t, j.s.pacer) }, func(error) {})
	}
}

// records returns the produced bytes of the part.
func (w *appendWait) records() []byte { return w.j.request.Parts[w.i].Records }

var errValidationPanic = errors.New("panic while validating records")

// validate sets the batch of the part, or returns why it is invalid. It changes nothing of the node but quotas, so a
// panic in it is only an error of this request.
func (w *appendWait) validate(r *Replica, c *record.Compressor) (err error) {
	defer func() {
		if reason := recover(); reason != nil {
			err = fmt.Errorf("%w: %v", errValidationPanic, reason)
		}
	}()
	if w.finished {
		return kerr.RequestTimedOut
	}
	rules := r.Rules(w.j.request.NoZstd)
	rules.Compressor = c
	w.batch, err = record.Validate(w.records(), rules)
	if growth := len(w.batch.Batch) - len(w.records()); err == nil && growth > 0 {
		w.j.s.ChargeProduced(growth) // the codec of the topic can turn kilobytes into megabytes
	}
	return err
}

// isAborted reports whether the part cannot be appended any more.
func (w *appendWait) isAborted() bool {
	return w.finished || w.r.state != stateOpen || w.j.s.shard.stopping
}

// validateAll validates and appends the parts that wait, until there are none.
func (q *validationQueue) validateAll(t *env.Task, pacer *decompress.Pacer) error {
	for len(q.waiting) > 0 {
		w := q.waiting[0].w
		t.SetCause(w.j.cause)
		if err := w.j.s.checkpointer.catchUp(t, w.r); err != nil {
			return err
		}
		work := func(c *record.Compressor) error {
			if excess, _ := w.j.s.Excess(); excess > maxValidationExcess {
				return kerr.RequestTimedOut
			}
			return w.validate(w.r, c)
		}
		if q.waiting[0].isLong {
			w.invalid = pacer.RunLong(t, w.isAborted, work)
		} else {
			w.invalid = pacer.Run(t, len(w.records()), w.isAborted, work)
		}
		switch {
		case errors.Is(w.invalid, env.ErrCancelled):
			return w.invalid
		case w.isAborted() || errors.Is(w.invalid, storage.ErrBusy):
			w.j.finishPart(w.i, kerr.NotLeaderForPartition) // unless it has timed out
		default:
			w.j.appendPart(w.i, w.r, nil)
		}
		q.waiting[0] = validation{}
		q.waiting = q.waiting[1:]
	}
	q.waiting = nil
	return nil
}
