package replicas

import (
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/decompress"
)

// Most produced batches are validated at once. If that would make the step long (see decompress.Pacer), a task
// validates the batch. Later batches of the partition wait behind it, so that their order stays the same.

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
	if len(r.validations) == 0 {
		w.invalid = w.validate(r, j.s.pacer.Quick(len(w.records()), &j.s.Out.Knobs))
	}
	isLong := errors.Is(w.invalid, decompress.ErrLongWork)
	if !isLong && !errors.Is(w.invalid, decompress.ErrPostponed) {
		j.appendPart(i, r, nil)
		return
	}
	r.validations = append(r.validations, validation{w, isLong})
	if len(r.validations) == 1 {
		r.readLog(r.validateAll, func(error) {})
	}
}

// records returns the produced bytes of the part.
func (w *appendWait) records() []byte { return w.j.request.Parts[w.i].Records }

var errValidationPanic = errors.New("panic while validating records")

// validate sets the batch of the part, or returns why it is invalid. It changes no state of the node, so a panic in it
// is only an error of this request.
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
	return err
}

// validateAll validates and appends the parts that wait, until there are none.
func (r *Replica) validateAll(t *env.Task) error {
	for len(r.validations) > 0 {
		w := r.validations[0].w
		isAborted := func() bool {
			return w.finished || r.log == nil || r.Failed() || r.IsRemoved() || r.s.stopping
		}
		work := func(c *record.Compressor) error { return w.validate(r, c) }
		if r.validations[0].isLong {
			w.invalid = r.s.pacer.RunLong(t, isAborted, work)
		} else {
			w.invalid = r.s.pacer.Run(t, len(w.records()), isAborted, work)
		}
		switch {
		case errors.Is(w.invalid, env.ErrCancelled):
			return w.invalid
		case isAborted() || errors.Is(w.invalid, storage.ErrBusy):
			w.j.finishPart(w.i, kerr.NotLeaderForPartition) // unless it has timed out
		default:
			w.j.appendPart(w.i, r, nil)
		}
		r.validations[0] = validation{}
		r.validations = r.validations[1:]
	}
	r.validations = nil
	return nil
}
