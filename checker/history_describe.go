package checker

import (
	"fmt"
	"strings"
	"time"
)

// Describe returns a description of an operation on one line, with the times of its request and its response.
func (h *History) Describe(id ID) string {
	op := h.Op(id)
	from, to := time.Duration(op.Invoke), time.Duration(op.Return)
	return fmt.Sprintf("[%d] process %d, %v to %v: %s", id, op.Process, from, to, h.Exchange(id))
}

// Exchange returns the request and the response of an operation on one line, with " -> " between them.
func (h *History) Exchange(id ID) string {
	op := h.Op(id)
	text := h.requestText(&op) + " -> " + h.responseText(&op)
	if op.Txn != 0 && op.Kind != TxnOp {
		text += fmt.Sprintf(", in transaction %d", op.Txn)
	}
	if op.Reason != "" {
		text += " (" + op.Reason + ")"
	}
	return text
}

// requestNames are the kinds of operations in descriptions, mostly the names of Kafka's requests.
var requestNames = map[Kind]string{
	CreateTopicOp: "CreateTopics", DeleteTopicOp: "DeleteTopics", MetadataOp: "Metadata",
	OffsetCommitOp: "OffsetCommit", OffsetFetchOp: "OffsetFetch", OffsetDeleteOp: "OffsetDelete",
	AssignOp: "join", HeartbeatOp: "heartbeat", LeaveOp: "leave", RevokeOp: "revoke",
}

func (h *History) requestText(op *Op) string {
	switch op.Kind {
	case ProduceOp:
		return h.produceText(op)
	case FetchOp:
		return "fetch from " + numberText(op.Offset) + textIf(op.Flags&Seek != 0, ", position set") + membershipText(op)
	case ListOffsetsOp:
		return "ListOffsets " + timestampSpecText(op.Aux1)
	case DeleteRecordsOp:
		return "DeleteRecords below " + numberText(op.Offset)
	}
	switch {
	case op.Kind == TxnOp:
		return fmt.Sprintf("transaction %d", op.Txn)
	case op.Kind.isShareOp():
		return shareRequestText(op)
	case op.Kind >= OffsetCommitOp:
		return memberRequestText(op)
	}
	return requestNames[op.Kind] + " " + op.TP.Topic
}

func (h *History) produceText(op *Op) string {
	by := fmt.Sprintf(", acks %d", op.Acks)
	if op.Producer != Unknown {
		by += fmt.Sprintf(", producer %d/%d", op.Producer, op.Epoch)
		by += textIf(op.Sequence >= 0, fmt.Sprint(" sequence ", op.Sequence))
	}
	return "produce" + h.valuesText(op.Records) + by + textIf(op.Flags&Resends != 0, ", may be resent")
}

func (h *History) responseText(op *Op) string {
	switch {
	case op.Outcome != OK:
		return op.Outcome.String()
	case op.Kind == ProduceOp:
		return "at " + numberText(op.Offset)
	case op.Kind == FetchOp && op.Flags&OutOfRange != 0:
		return "out of range"
	case op.Kind == FetchOp:
		return fmt.Sprintf("%s, high watermark %s, start %s",
			h.recordsText(op.Records), numberText(op.Aux1), numberText(op.Aux2))
	case op.Kind == ListOffsetsOp:
		return fmt.Sprintf("offset %s, timestamp %s", numberText(op.Offset), numberText(op.Aux2))
	case op.Kind == DeleteRecordsOp:
		return "start " + numberText(op.Aux1)
	case op.Kind == OffsetFetchOp:
		return "at " + numberText(op.Offset) + textIf(op.Metadata != "", " "+op.Metadata)
	case op.Kind == AssignOp:
		return fmt.Sprintf("generation %d owns%s", op.Membership.Generation, ownedText(op.Owned))
	case op.Kind == TxnOp:
		return "committed"
	case op.Kind.isShareOp() && op.Kind != AcknowledgeOp:
		return sharedText(op)
	case op.Kind == MetadataOp:
		return map[bool]string{true: "exists", false: "does not exist"}[op.Flags&Exists != 0]
	}
	return "ok"
}

// recordsText returns the range of offsets and the values of some records.
func (h *History) recordsText(rs []Record) string {
	if len(rs) == 0 {
		return "nothing"
	}
	return fmt.Sprintf("[%d..%d]%s", rs[0].Offset, rs[len(rs)-1].Offset, h.valuesText(rs))
}

// maxShownValues limits how many values a text lists.
const maxShownValues = 8

func (h *History) valuesText(rs []Record) string {
	var b strings.Builder
	for i, r := range rs {
		if i == maxShownValues {
			fmt.Fprintf(&b, " and %d more", len(rs)-i)
			break
		}
		b.WriteString(" " + h.valueText(r.Value))
	}
	return b.String()
}

// ValueTexts returns the values of some records as the clients know them: numbers, or strings in quotes.
func (h *History) ValueTexts(rs []Record) []string {
	texts := make([]string, len(rs))
	for i, r := range rs {
		texts[i] = h.valueText(r.Value)
	}
	return texts
}

// valueText returns a value as the client knows it.
func (h *History) valueText(v Value) string {
	if v&textBit != 0 {
		return fmt.Sprintf("%q", h.textOf(v))
	}
	return fmt.Sprint(uint64(v))
}

// numberText returns a number, or "?" for Unknown.
func numberText(n int64) string {
	if n == Unknown {
		return "?"
	}
	return fmt.Sprint(n)
}

// timestampSpecText describes what a ListOffsets asked for.
func timestampSpecText(spec int64) string {
	switch spec {
	case Latest:
		return "latest"
	case Earliest:
		return "earliest"
	case MaxTimestamp:
		return "the largest timestamp"
	}
	return fmt.Sprintf("timestamp %d", spec)
}

// textIf returns text if ok is true, and "" otherwise.
func textIf(ok bool, text string) string {
	if ok {
		return text
	}
	return ""
}
