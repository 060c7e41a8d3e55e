package world

import (
	"time"

	"odradek/node/env"
	"odradek/node/wire"
)

// endpoint is a node's end of a connection. The node has accepted or dialed it.
type endpoint struct {
	process *process
	mailbox *mailbox // the machine that owns the connection
	id      env.ConnID
	out     *pipe // to the other side; nil: not connected yet
	in      *pipe // from the other side
	isPeer  bool  // the other side is a node, not a client
	dialing bool  // the machine has not got env.Dialed yet

	splitter   *wire.Splitter // cuts received bytes into frames
	heldPieces [][]byte       // received while the machine has paused the connection
	paused     bool

	readDelay time.Duration    // how slowly the other side reads
	replies   []*outgoingReply // queued; the first one is being sent
	sending   bool
	closing   bool
	closed    bool // the machine knows that the connection has ended

	unreadable env.FileID // see env.ConnClosed

	lastKey         int16            // API key of the last request
	watched         []watchedRequest // that have no response yet
	isAcknowledging bool             // a fault is being injected because of what was just sent
}

// isClosed reports whether no machine uses this end any more.
func (e *endpoint) isClosed() bool { return e.closed || e.process.dead }

// receive handles a piece from the other side; nil means that the other side has closed the
// connection. The close takes effect at once even if the machine has paused the connection; the
// held data is lost.
func (e *endpoint) receive(piece []byte) {
	switch {
	case e.isClosed():
		e.rejectPiece(piece)
	case piece == nil:
		e.close()
	case e.paused:
		e.heldPieces = append(e.heldPieces, piece)
	default:
		e.in.consumed(len(piece))
		err := e.splitter.Feed(piece, func(frame []byte) {
			e.in.recordArrival(frame, !e.id.Dialed(), e.out)
			e.mailbox.post(&env.Request{Conn: e.id, Frame: frame})
			if !e.id.Dialed() && !e.process.dead {
				e.noteRequest(frame)
			}
		})
		if err != nil {
			e.reset()
		}
	}
}

// rejectPiece answers data for a closed connection with a reset, as an operating system does.
// If the node has no power the sender repeats the data until the node is back. Clients need no
// reset: they already know that the connection has ended.
func (e *endpoint) rejectPiece(piece []byte) {
	if piece == nil || !e.isPeer || e.out.receiver.(*endpoint).isClosed() {
		return
	}
	w := e.process.node.w
	if e.process.node.withoutPower {
		w.After(w.RandomDuration(200*time.Millisecond, 2*time.Second), func() { e.rejectPiece(piece) })
		return
	}
	w.After(w.linkDelay(), e.out.receiver.disconnected)
}

// endpoint returns a connection of the machine; nil if it has ended. Using a connection of
// another machine is an error that ends the run.
func (b *mailbox) endpoint(id env.ConnID) *endpoint {
	e := b.process.conns[id]
	if e != nil && e.mailbox != b {
		b.process.node.w.fail("machine %d uses connection %d of machine %d", b.index, id, e.mailbox.index)
		return nil
	}
	return e
}

// pause carries out env.Pause and env.Resume.
func (b *mailbox) pause(id env.ConnID, pause bool) {
	e := b.endpoint(id)
	if e == nil {
		return
	}
	e.paused = pause
	if pause {
		return
	}
	held := e.heldPieces
	e.heldPieces = nil
	for _, piece := range held {
		e.receive(piece)
	}
}

// closeConn carries out env.CloseConn: it closes the connection after the queued replies.
func (b *mailbox) closeConn(id env.ConnID) {
	if e := b.endpoint(id); e != nil && !e.closing {
		e.closing = true
		e.sendNext()
	}
}

// close closes this end. The other side is notified after the data that is in flight.
func (e *endpoint) close() {
	if e.closed {
		return
	}
	e.disconnected()
	if e.out != nil {
		e.out.send(nil)
	}
}

// disconnected notifies the machine that the connection has ended.
func (e *endpoint) disconnected() {
	if e.isClosed() {
		return
	}
	e.closed = true
	delete(e.process.conns, e.id)
	e.mailbox.post(env.ConnClosed{Conn: e.id, Unreadable: e.unreadable})
}

// reset breaks the connection. Data in flight is lost, and both ends are notified.
func (e *endpoint) reset() {
	w := e.process.node.w
	w.After(w.RandomDuration(0, 300*time.Microsecond), e.out.receiver.disconnected)
	if !e.process.dead {
		e.close()
	}
}

// processEnded closes this end because the node's process has ended. After a crash the
// operating system notifies the other side. A node that lost power sends nothing: another node
// may find out only after up to 30 s.
func (e *endpoint) processEnded(withoutPower bool) {
	e.closed = true
	if e.out == nil {
		return
	}
	e.in.recordLost()
	w := e.process.node.w
	wait := w.RandomDuration(20*time.Microsecond, time.Millisecond)
	if withoutPower && e.isPeer && w.Rand.IntN(2) == 0 {
		wait = w.RandomDuration(100*time.Millisecond, 30*time.Second)
	}
	if e.isAcknowledging {
		wait += e.out.lastArrival - w.runningTime()
	} else {
		e.out.isCut = e.out.lagsUntil > w.runningTime()
	}
	w.After(wait, func() { e.out.arrive(nil) })
}
