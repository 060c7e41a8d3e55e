package checker

// sendSession identifies a sequence of batches that must be in the log in the order sent: those
// of one epoch of an idempotent producer or, without idempotence, those of one process, which
// uses one connection and does not retry.
type sendSession struct {
	process  int32
	producer int64
	epoch    int16
}

// sessionOf returns the session in which a batch was produced.
func sessionOf(r *row) sendSession {
	if r.producer == Unknown {
		return sendSession{r.process, Unknown, 0}
	}
	return sendSession{0, r.producer, r.epoch}
}

// checkSendOrder checks that the batches of a session are in the order sent. Without idempotence
// only acknowledged batches count as earlier ones: a batch without a response may arrive later,
// from an old connection.
func (p *partitionLog) checkSendOrder() {
	type last struct {
		base int64
		id   ID
	}
	furthest := map[sendSession]last{}
	for _, id := range p.produces {
		r, base := p.row(id), p.baseOffset[id]
		if base == unknownBase || r.outcome == Fail || mayDuplicate(r) {
			continue
		}
		session := sessionOf(r)
		before, ok := furthest[session]
		switch {
		case ok && base < before.base && r.txn != 0 && r.txn == p.row(before.id).txn:
			p.report("int-nonmonotonic-send", []ID{before.id, id}, "sent after the batch at %d, but is at %d",
				before.base, base)
		case ok && base < before.base:
			p.report("nonmonotonic-send", []ID{before.id, id}, "sent after the batch at %d, but is at %d",
				before.base, base)
		}
		ordersLater := r.producer != Unknown || (r.outcome == OK && r.acks != 0)
		if ordersLater && (!ok || base > before.base) {
			furthest[session] = last{base, id}
		}
	}
}
