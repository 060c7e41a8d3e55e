package checker

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"odradek/models"
)

// ShareGroup has the configuration of a share group. It must not change during a history.
type ShareGroup struct {
	Name                string
	Lock                time.Duration // at least, on the clock of the history
	DeliveryLimit       int16
	Backoff, MaxBackoff time.Duration `json:",omitzero"`
	KeyOrder            bool          `json:",omitzero"`
	ReadCommitted       bool          `json:",omitzero"`
	DeadLetters         bool          `json:",omitzero"`
}

// ShareRecord is a record in an operation of a share group. Offsets without a record are left out.
type ShareRecord struct {
	Offset int64
	Value  Value                  // a number, not a text
	Key    uint32                 // any number that identifies the key; 0: it has none
	Count  int16                  // of deliveries
	Type   models.AcknowledgeType // only in an AcknowledgeOp
}

// isShareOp reports whether an operation of this kind holds ShareRecords.
func (k Kind) isShareOp() bool { return AcquireOp <= k && k <= DrainedOp }

// shareNode returns the node that got an acquisition or acknowledgement.
func (r *row) shareNode() int64 { return r.offset }

// minEpoch returns the least leader epoch in which the node can have served the request, or Unknown.
func (r *row) minEpoch() int64 { return r.aux1 }

// maxEpoch returns the largest leader epoch in which the node can have served the request.
func (r *row) maxEpoch() int64 {
	if r.aux2 == Unknown {
		return math.MaxInt64
	}
	return r.aux2
}

// CompleteShare records the response to a pending acquisition or acknowledgement. It takes Return, Outcome, Reason,
// Aux2 and the acquired records from op.
func (h *History) CompleteShare(id ID, op Op) {
	r := h.complete(id, op.Return, op.Outcome)
	r.reason, r.aux2 = h.texts.intern(op.Reason), op.Aux2
	if r.kind == AcquireOp {
		h.setShared(r, op.Shared)
	}
}

func (h *History) setShared(r *row, all []ShareRecord) {
	r.first, r.count = len(h.shared), int32(len(all))
	h.shared = append(h.shared, all...)
}

func (h *History) sharedOf(r *row) []ShareRecord {
	if !r.kind.isShareOp() || r.count == 0 {
		return nil
	}
	end := r.first + int(r.count)
	return h.shared[r.first:end:end]
}

func appendShared(b []byte, all []ShareRecord) []byte {
	for i, r := range all {
		b = fmt.Appendf(b, "%s[%d,%d,%d,%d,%d]", textIf(i > 0, ","), r.Offset, r.Value, r.Key, r.Count, r.Type)
	}
	return append(b, ']')
}

func (l *lineParser) parseShared() {
	next := func(low, high int64) int64 {
		l.expect(',')
		return l.readInt(low, high)
	}
	l.expect('[')
	for first := true; l.nextElement(&first, ']'); {
		l.expect('[')
		r := ShareRecord{Offset: l.readNumber()}
		r.Value = Value(next(0, math.MaxInt64))
		r.Key = uint32(next(0, math.MaxUint32))
		r.Count = int16(next(math.MinInt16, math.MaxInt16))
		r.Type = models.AcknowledgeType(next(0, int64(models.Renew)))
		l.expect(']')
		l.op.Shared = append(l.op.Shared, r)
	}
}

// shareRequestText describes the request of an operation of a share group.
func shareRequestText(op *Op) string {
	text := op.Kind.String() + " " + op.TP.String() + textIf(op.Kind == AcknowledgeOp, " "+sharedText(op))
	text += ", group " + op.Membership.Group
	if op.Kind > AcknowledgeOp {
		return text
	}
	return fmt.Sprintf("%s member %s, node %d in leader epoch %s%s", text, op.Membership.MemberID, op.Offset,
		numberText(op.Aux1), textIf(op.Aux1 != op.Aux2, " to "+numberText(op.Aux2)))
}

// sharedText lists offsets, each with its delivery count after "#", or with the type of its acknowledgement.
func sharedText(op *Op) string {
	var words []string
	for i, r := range op.Shared {
		if i == 2*maxShownValues {
			words = append(words, fmt.Sprintf("and %d more", len(op.Shared)-i))
			break
		}
		detail := textIf(r.Count > 0, fmt.Sprint("#", r.Count))
		if op.Kind == AcknowledgeOp {
			detail = ":" + r.Type.String()
		}
		words = append(words, strconv.FormatInt(r.Offset, 10)+detail)
	}
	return "[" + strings.Join(words, " ") + "]"
}
