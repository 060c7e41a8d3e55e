package env

import (
	"fmt"
	"time"
)

// Outbox collects the effects of a machine in order, and assigns the ids of its operations, files
// and dialed connections. The world creates one for each machine and empties it after each step.
//
// The upper 16 bits of each id are the index of the machine, so that all ids of a node are
// different.
type Outbox struct {
	Effects []Effect
	Cause   *Cause // of the current work; nil: no request, or not known
	ops     OpID
	files   FileID
	conns   ConnID

	Knobs Knobs // set by the world before the first step
}

// NewOutbox returns the outbox for a machine.
func NewOutbox(machine int) *Outbox {
	base := uint64(machine) << 48
	return &Outbox{ops: OpID(base), files: FileID(base), conns: ConnID(base) | dialed}
}

// Take returns the collected effects and empties the outbox. The slice is valid until the next
// step.
func (o *Outbox) Take() []Effect {
	e := o.Effects
	o.Effects = o.Effects[:0]
	return e
}

// NewFile returns the id for a file to open.
func (o *Outbox) NewFile() FileID {
	o.files++
	return o.files
}

// NewConn returns the id for a connection to dial.
func (o *Outbox) NewConn() ConnID {
	o.conns++
	return o.conns
}

// Dial connects to another node and returns the id of the connection.
func (o *Outbox) Dial(addr string) ConnID {
	id := o.NewConn()
	o.Emit(Dial{Conn: id, Addr: addr})
	return id
}

// Disk emits a disk operation and returns its id.
func (o *Outbox) Disk(d Disk) OpID { return o.DiskPtr(&d) }

// DiskPtr is Disk without a copy of the operation, to avoid an allocation. The operation must not
// be modified until it is complete.
func (o *Outbox) DiskPtr(d *Disk) OpID {
	o.ops++
	d.Op = o.ops
	o.Effects = append(o.Effects, d)
	return d.Op
}

// Emit appends an effect.
func (o *Outbox) Emit(e Effect) { o.Effects = append(o.Effects, e) }

// Send sends a value to another machine of the node.
func (o *Outbox) Send(to int, body any) { o.Emit(Send{To: to, Body: body}) }

// WakeAt requests the next Wake.
func (o *Outbox) WakeAt(at time.Duration) { o.Emit(WakeAt{At: at}) }

// Logf writes a log message. If the request of a client has caused it, the world drops it after too many with the
// same format.
func (o *Outbox) Logf(level Level, format string, args ...any) {
	m := Log{Level: level, Text: fmt.Sprintf(format, args...)}
	if o.Cause != nil {
		m.Kind = format
	}
	o.Emit(m)
}
