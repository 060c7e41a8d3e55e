package world

import (
	"time"

	"odradek/node/env"
)

// outgoingReply is a reply that is being sent. Parts that refer to a file are read only when
// they are sent.
type outgoingReply struct {
	parts     []env.Part
	checksums []uint32  // of the parts in memory, to detect changes
	files     []*handle // of the parts that refer to files
	part      int
	offset    int // in the current part
	size      int
	memory    int // size of the parts in memory

	request watchedRequest // this one, or that to which it responds; without a name if no fault waits
	sent    []byte         // of a response to a watched request
}

// reply queues a reply. It holds on to the files to which the reply refers, so that they can be
// deleted meanwhile.
func (b *mailbox) reply(r *env.Reply) {
	if !b.process.diskQueue.hasLateOps() { // as node/host, which reuses no frame then
		overwrite(r.Frame)
	}
	e := b.endpoint(r.Conn)
	if e == nil || e.closing {
		return
	}
	if e.dialing {
		b.process.node.w.fail("machine %d sends on connection %d before it is established", e.mailbox.index, e.id)
		return
	}
	o := &outgoingReply{parts: r.Parts, checksums: make([]uint32, len(r.Parts)), files: make([]*handle, len(r.Parts))}
	o.size, o.memory = r.Size()
	for i, part := range r.Parts {
		if part.Len == 0 {
			o.checksums[i] = checksum(part.Bytes)
			continue
		}
		h := b.process.node.disk.files[part.File]
		if h == nil {
			e.reset()
			return
		}
		o.files[i] = h
	}
	e.noteReply(o)
	e.replies = append(e.replies, o)
	e.out.recordSend()
	e.sendNext()
}

// overwrite fills a request buffer that a machine has returned. A machine that still reads it
// gets nonsense.
func overwrite(frame []byte) {
	for i := range frame {
		frame[i] = 0xdb
	}
}

// sendNext schedules the next piece of the first queued reply, if it can be sent now.
func (e *endpoint) sendNext() {
	if e.sending || e.closed {
		return
	}
	if len(e.replies) == 0 {
		if e.closing {
			e.close()
		}
		return
	}
	if e.process.pauses > 0 || e.out.isFull() {
		return
	}
	e.sending = true
	e.process.node.w.After(e.pieceDelay(), e.sendPiece)
}

// spaceFreed continues to send after the pipe was full.
func (e *endpoint) spaceFreed() { e.sendNext() }

// pieceDelay returns a random delay until the other side takes the next piece.
func (e *endpoint) pieceDelay() time.Duration {
	w := e.process.node.w
	wait := w.RandomDuration(2*time.Microsecond, 60*time.Microsecond)
	if e.readDelay == 0 {
		return wait
	}
	if w.Rand.IntN(50) == 0 {
		wait += w.RandomDuration(0, 200*time.Millisecond)
	}
	return wait + w.RandomDuration(0, e.readDelay)
}

// sendPiece sends the next piece of the first queued reply.
func (e *endpoint) sendPiece() {
	e.sending = false
	if e.isClosed() || e.process.pauses > 0 {
		return
	}
	o := e.replies[0]
	piece, whole := o.next(e.process.node.w)
	if piece == nil {
		e.unreadable = o.parts[o.part].File // it is shorter than the reply says
		e.reset()
		return
	}
	e.out.sendLate(piece, e.lag())
	isWatched := o.request.name != ""
	if isWatched && !e.id.Dialed() {
		o.sent = append(o.sent, piece...)
	}
	if whole {
		e.replies = e.replies[1:]
		e.mailbox.post(env.Sent{Conn: e.id, Size: o.size, Memory: o.memory})
	}
	if whole && isWatched {
		e.triggerAtSent(o)
	}
	e.sendNext()
}

// next takes the next piece, of random size, from the reply. whole means that it was the last
// one. A nil piece means that a file is too short.
func (o *outgoingReply) next(w *World) (piece []byte, whole bool) {
	most := 1 << 16
	if w.Rand.IntN(4) == 0 {
		most = 1 + w.Rand.IntN(2000)
	}
	for o.part < len(o.parts) && len(piece) < most {
		p := o.parts[o.part]
		n := min(p.Size()-o.offset, most-len(piece))
		if p.Len > 0 {
			data := o.files[o.part].view(p.Off+int64(o.offset), n)
			if len(data) < n {
				return nil, false
			}
			piece = append(piece, data...)
		} else {
			piece = append(piece, p.Bytes[o.offset:o.offset+n]...)
		}
		o.offset += n
		if o.offset == p.Size() {
			if p.Len == 0 && checksum(p.Bytes) != o.checksums[o.part] {
				w.fail("a machine changed the bytes of a reply before they were sent")
			}
			o.part, o.offset = o.part+1, 0
		}
	}
	return piece, o.part == len(o.parts)
}
