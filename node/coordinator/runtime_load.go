package coordinator

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/probe"
	"odradek/node/record"
)

// A load replays the log from its start to its end, including records above the high watermark: they
// will be committed in this epoch, or the epoch ends. Only the Runtime appends to the log, and it does
// not do so before it is active.
//
//	|- start ----------- high watermark ---- end -|
//	|  replayed in chunks                         |
//	                    responses wait for this --+

// maxLoadChunk bounds how many bytes are replayed in one step.
const maxLoadChunk = 256 << 10

// Load starts to load the log, as soon as it is durable up to its end.
func (r *Runtime) Load() {
	r.loadedEnd, r.lastOffset = r.log.End(), r.log.End()-1
	r.log.AwaitDurable(r.lastOffset, loadWaiter{r})
}

// loadWaiter waits until the log is durable, and starts the load.
type loadWaiter struct{ r *Runtime }

// Done is called by the log.
func (d loadWaiter) Done(err error) {
	switch r := d.r; {
	case r.scope.HasEnded():
	case err != nil:
		r.fail(err)
	default:
		p := r.newReplayer(r.state)
		p.owners = r.Owners
		replayAll := func(t *env.Task) error { return p.replayTo(t, r.loadedEnd) }
		r.scope.Start(replayAll, func(err error) { r.loaded(p.next, err) })
	}
}

// loaded is called when the log is replayed, or could not be from an offset on.
func (r *Runtime) loaded(offset int64, err error) {
	if err != nil {
		probe.Reach("coordinator: a coordinator cannot read its log")
		r.host.LoadFailed(offset, err)
		r.fail(err)
		return
	}
	r.active = true
	r.Step(func(now env.Time, out *Outcome) {
		if r.Owners != nil {
			r.Owners.removeUnused(out)
		}
		r.state.Loaded(now, out)
	})
	if !r.scope.HasEnded() {
		r.log.AwaitCommitted(r.lastOffset, &step{r: r}) // the Runtime has to end if the end of the log is lost
		r.LogChanged()
	}
}

// replayer applies the records of the log to a StateMachine.
type replayer struct {
	log    Log
	host   Host
	state  StateMachine
	next   int64   // offset
	owners *Owners // nil: the state is not charged
}

func (r *Runtime) newReplayer(state StateMachine) replayer {
	return replayer{log: r.log, host: r.host, state: state, next: r.log.Start()}
}

// replayTo replays the records before an offset.
func (r *replayer) replayTo(t *env.Task, end int64) error {
	for r.next < end {
		chunk, err := r.log.Read(t, r.next, end, min(r.host.Settings().LoadBuffer, maxLoadChunk))
		if err != nil {
			return err
		}
		next, err := r.replayChunk(chunk)
		if err != nil {
			return err
		}
		if next <= r.next {
			return fmt.Errorf("no batch at offset %d, the log ends at %d", r.next, end)
		}
		r.next = next
		r.countReplayed()
	}
	return nil
}

// countReplayed charges what was replayed.
func (r *replayer) countReplayed() {
	if r.owners != nil {
		r.owners.countReplayed()
	} else if state, isLimited := r.state.(Limited); isLimited {
		state.TakeResized(func(string, int64) {})
	}
}

// replayOwner replays an owner record.
func (r *replayer) replayOwner(x Record) error {
	if r.owners == nil {
		return nil
	}
	return r.owners.replay(x)
}

// replayChunk replays the complete batches of a chunk, and returns the offset after them.
func (r *replayer) replayChunk(chunk []byte) (next int64, err error) {
	for b, err := range record.Batches(chunk) {
		if errors.Is(err, record.ErrTruncated) {
			break // the next chunk begins with this batch
		}
		if err == nil {
			err = record.Check(b)
		}
		if err == nil {
			err = r.replayBatch(b)
		}
		if err != nil {
			return 0, fmt.Errorf("batch after offset %d: %w", next, err)
		}
		next = b.NextOffset()
	}
	return next, nil
}

// replayBatch replays the records of one batch.
func (r *replayer) replayBatch(b record.Batch) error {
	var producer *Producer
	if b.IsTransactional() {
		producer = &Producer{b.ProducerID(), b.ProducerEpoch()}
	}
	for x, err := range record.ReadOwn(b, r.log.Rules().Compressor) {
		switch {
		case err != nil:
		case b.IsControl():
			err = r.replayControl(x, producer)
		case isOwnerRecord(x.Key):
			err = r.replayOwner(Record{Key: x.Key, Value: x.Value})
		default:
			err = r.state.Replay(Record{Key: x.Key, Value: x.Value}, Origin{x.Timestamp, producer, b.BaseOffset()})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// replayControl replays a transaction marker. Other control records are ignored.
func (r *replayer) replayControl(x record.Record, producer *Producer) error {
	kind, err := record.ParseControl(x.Key)
	if err != nil || producer == nil || (kind != record.Commit && kind != record.Abort) {
		return err
	}
	epoch, err := record.ParseMarker(x.Value)
	if err != nil {
		return err
	}
	return r.state.ReplayMarker(Marker{Producer: *producer, Type: kind, CoordinatorEpoch: epoch})
}
