package coordinator

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/record"
)

// Log is the log of a partition that this node leads.
type Log interface {
	Start() int64
	End() int64
	// HighWatermark returns the offset before which this node knows the records to be committed.
	HighWatermark() int64
	// Read returns batches from an offset on, below end. The first batch is complete, whatever its
	// size; the last one may be incomplete.
	Read(t *env.Task, from, end int64, maxBytes int) ([]byte, error)
	// Rules returns the rules for batches, with a Compressor.
	Rules() record.Rules
	// CheckAppend returns why the log cannot be written now, or nil. That state ends by itself, or
	// the host ends the Runtime.
	CheckAppend() error
	// Append returns the last offset of the batch. An error ends the Runtime.
	Append(v *record.Validated) (last int64, err error)
	// AwaitDurable calls w, perhaps at once, when all records up to an offset are durable on this
	// node. AwaitCommitted does so when they are committed. err says why that will not happen.
	AwaitDurable(last int64, w Waiter)
	AwaitCommitted(last int64, w Waiter)
	// Prune begins to delete the records before an offset, which are committed. It may fail silently.
	Prune(before int64)
}

// Waiter is called once, when its wait ends. err is nil if what it waited for has happened.
type Waiter interface{ Done(err error) }

// Host is the owner of a Runtime. Its methods are called only in steps of the machine.
type Host interface {
	Settings() Settings
	// NewState returns another empty StateMachine. It gets only records to replay, and reads.
	NewState() StateMachine
	// Send sends a message to the leader of its partition, on this or another node. done is called
	// once, in a later step.
	Send(m Message, done func(kmsg.Response, error))
	// AppendRejected is called when a pause begins, because the log cannot be written.
	AppendRejected(reason error)
	// LoadFailed is called if the log could not be read or replayed. Failed follows, unless the Runtime is active.
	LoadFailed(offset int64, err error)
	// Failed is called when the Runtime has ended by itself, because its state differs from the
	// log. The host starts another one after a pause.
	Failed()
}

// Settings configure a Runtime. They may change between steps.
type Settings struct {
	Codec      record.Codec  // compression of the batches
	LoadBuffer int           // bytes read at a time while loading
	Timeout    time.Duration // how long a response may wait until its records are committed
}
