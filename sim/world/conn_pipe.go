package world

import (
	"slices"
	"time"
)

// maxInFlight is how many bytes can be in flight in one direction. It stands for the buffers of
// both operating systems: if a machine stops reading, the other side has to stop sending there.
const maxInFlight = 1 << 20

// link is one direction between two sides, which are nodes by index, or faults.Clients.
type link struct{ from, to int }

// pipe carries one direction of a connection. Data arrives in order. While the link is
// blocked, arriving data stalls, and so does all data behind it. After the block ends the
// sender's operating system tries again, or one side gives the connection up:
//
//	send --delay--> arrive ------------------------------> receiver.receive
//	                  `--blocked--> stalled --block ends---^
//	                                   `--> both sides disconnected
type pipe struct {
	w *World
	link
	sender, receiver connSide
	lastArrival      time.Duration // when the last piece in flight arrives, in running time
	inFlight         int           // bytes sent and not yet consumed by the receiver
	senderWaits      bool          // the sender waits for spaceFreed
	stalled          [][]byte
	stallCount       int // so far
	sentFrames       sentFrames
	holds            int           // number of faults of kind Stall
	held             [][]byte      // what has arrived meanwhile
	lagsUntil        time.Duration // when the last piece arrives that a lag has delayed
	isCut            bool          // the data in flight is lost
}

// connSide is one of the two sides of a connection.
type connSide interface {
	receive(piece []byte) // data from the other side; nil: it has closed the connection
	spaceFreed()          // the other side has consumed data, and there is space for more
	disconnected()        // the connection is broken
}

// connect returns the two pipes of a new connection: from near to far, and back.
func (w *World) connect(near connSide, nearAt int, far connSide, farAt int) (there, back *pipe) {
	there = &pipe{w: w, link: link{nearAt, farAt}, sender: near, receiver: far}
	back = &pipe{w: w, link: link{farAt, nearAt}, sender: far, receiver: near}
	return there, back
}

// linkDelay returns a random delay for one piece between two nodes.
func (w *World) linkDelay() time.Duration {
	return w.RandomDuration(20*time.Microsecond, 300*time.Microsecond)
}

// send sends a piece; nil closes the connection.
func (l *pipe) send(piece []byte) { l.sendLate(piece, 0) }

// sendLate is send with an additional delay.
func (l *pipe) sendLate(piece []byte, lag time.Duration) {
	w := l.w
	l.inFlight += len(piece)
	at := w.runningTime() + w.linkDelay() + w.net.delays[l.link] + lag
	if each := w.net.pieceIntervals[l.link]; each > 0 {
		at = max(at, l.lastArrival+each)
	}
	l.lastArrival = max(l.lastArrival, at)
	if lag > 0 {
		l.lagsUntil = l.lastArrival
	}
	w.After(l.lastArrival-w.runningTime(), func() { l.arrive(piece) })
}

// arrive delivers a piece, or stalls it while the link is blocked.
func (l *pipe) arrive(piece []byte) {
	if l.isCut && piece != nil {
		return
	}
	if l.holds > 0 {
		l.held = append(l.held, piece)
		return
	}
	if len(l.stalled) == 0 && !l.w.net.blocked(l.link) {
		l.receiver.receive(piece)
		return
	}
	if len(l.stalled) == 0 {
		l.stall()
	}
	l.stalled = append(l.stalled, piece)
}

// stall begins to hold arriving data. The connection breaks if the block lasts longer than 10
// to 100 s.
func (l *pipe) stall() {
	l.w.net.stalled = append(l.w.net.stalled, l)
	l.stallCount++
	mine := l.stallCount
	l.w.After(l.w.RandomDuration(10*time.Second, 100*time.Second), func() {
		if l.stallCount == mine && len(l.stalled) > 0 {
			l.breakConnection(30 * time.Second)
		}
	})
}

// retry is called when the block has ended. The stalled data is delivered when the sender tries
// again within a second, or the connection is broken, as if a firewall had forgotten it.
func (l *pipe) retry() {
	if l.w.Rand.IntN(4) == 0 {
		l.w.After(l.w.RandomDuration(0, 300*time.Millisecond), func() { l.breakConnection(300 * time.Millisecond) })
		return
	}
	l.w.After(l.w.RandomDuration(0, time.Second), l.deliverStalled)
}

// deliverStalled delivers the stalled data unless the link is blocked again.
func (l *pipe) deliverStalled() {
	if l.w.net.blocked(l.link) {
		return
	}
	for _, piece := range l.takeStalled() {
		l.receiver.receive(piece)
	}
}

// takeStalled returns the stalled data and removes the pipe from the stalled ones.
func (l *pipe) takeStalled() [][]byte {
	pieces := l.stalled
	l.stalled = nil
	l.w.net.stalled = slices.DeleteFunc(l.w.net.stalled, func(other *pipe) bool { return other == l })
	return pieces
}

// breakConnection breaks the connection. The sender is notified at once, the receiver within
// the given time.
func (l *pipe) breakConnection(receiverDelay time.Duration) {
	l.takeStalled()
	l.recordLost()
	l.sender.disconnected()
	l.w.After(l.w.RandomDuration(0, receiverDelay), l.receiver.disconnected)
}

// isFull reports whether the sender has to wait. If so, its spaceFreed is called later.
func (l *pipe) isFull() bool {
	l.senderWaits = l.inFlight >= maxInFlight
	return l.senderWaits
}

// consumed notes that the receiver has consumed n bytes, and wakes the sender if it waits.
func (l *pipe) consumed(n int) {
	l.inFlight -= n
	if l.senderWaits && l.inFlight <= maxInFlight/2 {
		l.senderWaits = false
		l.sender.spaceFreed()
	}
}
