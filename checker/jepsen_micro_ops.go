package checker

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"odradek/checker/edn"
)

// jepsenMicroOps holds the sends and polls of one operation (micro-operations, or mops, in
// Jepsen).
//
//	[[:send 5 [0 9]] [:poll {11 [[537 641] [538 642]]}]]
type jepsenMicroOps struct {
	count      int
	sends      []jepsenSend
	polls      []jepsenPoll
	pollIndex  []int32        // by partition: its index in polls, if the poll there is of this partition
	rebalanced map[int32]bool // partitions for which a rebalance was logged
}

// jepsenSend is a record sent to a partition, which is an index of History.tps. The offset is
// Unknown if no response gave it.
type jepsenSend struct {
	tp     int32
	offset int64
	value  Value
}

// jepsenPoll holds all records that an operation polled from a partition.
type jepsenPoll struct {
	tp      int32
	records []Record
}

// addSendsAndPolls handles the invocation, or the completion, of an operation that sends or
// polls.
func (j *jepsenReader) addSendsAndPolls(p *jepsenProcess) error {
	if err := j.parseMicroOps(); err != nil {
		return err
	}
	if j.op.kind == "invoke" {
		if p.hasPending { // it never got a response
			j.recordUnanswered(p)
		}
		p.hasPending, p.invoked = true, j.op.time
		p.pendingSends = append(p.pendingSends[:0], j.microOps.sends...)
		return nil
	}
	if !p.hasPending {
		p.invoked = j.op.time
	}
	if !j.op.hasValue {
		j.microOps.sends = append(j.microOps.sends, p.pendingSends...)
	}
	p.hasPending = false
	j.record(p)
	return nil
}

// recordUnanswered records the sends of an operation that never got a response.
func (j *jepsenReader) recordUnanswered(p *jepsenProcess) {
	op, all := j.op, j.microOps
	j.op, j.microOps = jepsenOp{process: op.process, kind: "pending"}, jepsenMicroOps{sends: p.pendingSends}
	j.record(p)
	j.op, j.microOps = op, all
}

// parseMicroOps parses the sends, polls and the rebalance log of j.op into j.microOps.
func (j *jepsenReader) parseMicroOps() error {
	m := &j.microOps
	m.count, m.sends, m.polls, m.rebalanced = 0, m.sends[:0], m.polls[:0], nil
	if !j.op.hasValue {
		return nil
	}
	for mop := range j.op.value.Items() {
		m.count++
		if err := j.parseMicroOp(mop); err != nil {
			return err
		}
	}
	if !j.op.hasLog {
		return nil
	}
	return j.parseRebalanceLog()
}

var errMicroOp = errors.New("expected [:send key value] or [:poll {key [[offset value] ...]}]")

func (j *jepsenReader) parseMicroOp(mop edn.Value) error {
	var parts [3]edn.Value
	n := 0
	for part := range mop.Items() {
		if n < len(parts) {
			parts[n] = part
		}
		n++
	}
	switch {
	case n == 3 && parts[0].IsKeyword("send"):
		return j.parseSend(parts[1], parts[2])
	case n == 1 && parts[0].IsKeyword("poll"):
		return nil
	case n > 1 && parts[0].IsKeyword("poll") && (parts[1].Kind() == edn.Map || parts[1].Kind() == edn.Nil):
		for key, records := range parts[1].Pairs() {
			if err := j.parsePoll(key, records); err != nil {
				return err
			}
		}
		return nil
	}
	return errMicroOp
}

// parseSend parses [:send 11 641] or [:send 11 [537 641]].
func (j *jepsenReader) parseSend(key, record edn.Value) error {
	tp, err := j.partitionOf(key)
	if err != nil {
		return err
	}
	s := jepsenSend{tp: tp, offset: Unknown}
	if record.Kind() == edn.Vector {
		s.offset, s.value, err = j.parseRecord(key, record)
	} else {
		s.value, err = j.valueOf(key, record)
	}
	if err != nil {
		return err
	}
	j.microOps.sends = append(j.microOps.sends, s)
	return nil
}

// parsePoll parses the records {11 [[537 641] ...]} of one key.
func (j *jepsenReader) parsePoll(key, records edn.Value) error {
	tp, err := j.partitionOf(key)
	if err != nil {
		return err
	}
	to := j.microOps.pollOf(tp)
	for record := range records.Items() {
		offset, value, err := j.parseRecord(key, record)
		if err != nil {
			return err
		}
		if offset == Unknown {
			return fmt.Errorf("%s was polled without an offset", j.history.textOf(value))
		}
		to.records = append(to.records, Record{offset, Unknown, value})
	}
	return nil
}

// pollOf returns the poll that collects the records of a partition.
func (m *jepsenMicroOps) pollOf(tp int32) *jepsenPoll {
	for int(tp) >= len(m.pollIndex) {
		m.pollIndex = append(m.pollIndex, 0)
	}
	if i := int(m.pollIndex[tp]); i < len(m.polls) && m.polls[i].tp == tp {
		return &m.polls[i]
	}
	m.pollIndex[tp] = int32(len(m.polls))
	if len(m.polls) < cap(m.polls) { // reuse the memory of its records
		m.polls = m.polls[:len(m.polls)+1]
	} else {
		m.polls = append(m.polls, jepsenPoll{})
	}
	p := &m.polls[len(m.polls)-1]
	p.tp, p.records = tp, p.records[:0]
	return p
}

// parseRecord parses [offset value]. The offset may be nil.
func (j *jepsenReader) parseRecord(key, v edn.Value) (offset int64, value Value, err error) {
	n := 0
	offset = Unknown
	for part := range v.Items() {
		switch {
		case n == 0 && part.Kind() == edn.Int && part.Int() >= 0:
			offset = part.Int()
		case n == 0 && part.Kind() != edn.Nil:
			return 0, 0, fmt.Errorf("%q is not an offset", part.Text())
		case n == 1:
			value, err = j.valueOf(key, part)
			if err != nil {
				return 0, 0, err
			}
		}
		n++
	}
	if n != 2 {
		return 0, 0, errors.New("a record must be [offset value]")
	}
	return offset, value, nil
}

// partitionOf returns the partition of a key, as an index of History.tps.
func (j *jepsenReader) partitionOf(key edn.Value) (int32, error) {
	switch n := key.Int(); {
	case key.Kind() == edn.Int && 0 <= n && n <= math.MaxInt32:
		return j.history.tps.intern(TP{"key", int32(n)}), nil
	case key.Kind() == edn.Keyword || key.Kind() == edn.String || key.Kind() == edn.Symbol:
		return j.history.tps.intern(TP{string(key.Text()), 0}), nil
	}
	return 0, fmt.Errorf("%v cannot be a key", key.Kind())
}

// valueOf returns the Value of a value and its key.
func (j *jepsenReader) valueOf(key, v edn.Value) (Value, error) {
	if v.Kind() >= edn.List {
		return 0, fmt.Errorf("%v cannot be a value", v.Kind())
	}
	j.valueName = append(j.valueName[:0], v.Text()...)
	j.valueName = append(append(j.valueName, '@'), key.Text()...)
	return j.history.textOfBytes(j.valueName), nil
}

// parseRebalanceLog notes the keys of [{:keys [11 12]} ...].
func (j *jepsenReader) parseRebalanceLog() error {
	j.microOps.rebalanced = map[int32]bool{}
	for event := range j.op.rebalances.Items() {
		for name, keys := range event.Pairs() {
			if !name.IsKeyword("keys") {
				continue
			}
			for key := range keys.Items() {
				tp, err := j.partitionOf(key)
				if err != nil {
					return err
				}
				j.microOps.rebalanced[tp] = true
			}
		}
	}
	return nil
}

var jepsenOutcomes = map[string]Outcome{"ok": OK, "fail": Fail, "info": Indeterminate, "pending": Pending}

// record adds the parsed sends and polls to the history.
func (j *jepsenReader) record(p *jepsenProcess) {
	m, outcome := &j.microOps, jepsenOutcomes[j.op.kind]
	op := Op{
		Process:  j.op.process,
		Invoke:   p.invoked,
		Return:   max(j.op.time, p.invoked),
		Outcome:  outcome,
		Reason:   j.op.reason,
		Producer: Unknown,
	}
	if m.count > 1 || (outcome != OK && m.hasOffsets()) {
		j.txnCount++
		op.Txn = j.txnCount
		j.history.Add(Op{
			Kind:     TxnOp,
			TP:       TP{"", -1},
			Process:  op.Process,
			Invoke:   op.Invoke,
			Return:   op.Return,
			Outcome:  outcome,
			Reason:   op.Reason,
			Producer: Unknown,
			Txn:      op.Txn,
		})
	}
	j.recordSends(op)
	j.recordPolls(op, p)
}

// hasOffsets reports whether the response contains any offset. If the operation then failed or
// has an unknown outcome, it must be recorded as a transaction.
func (m *jepsenMicroOps) hasOffsets() bool {
	return len(m.polls) > 0 || slices.ContainsFunc(m.sends, func(s jepsenSend) bool { return s.offset != Unknown })
}

// recordSends adds a produce for each record. An offset counts as an acknowledgement, even if
// the operation failed later.
func (j *jepsenReader) recordSends(op Op) {
	op.Kind, op.Acks = ProduceOp, -1
	outcome := op.Outcome
	var one [1]Record
	for _, s := range j.microOps.sends {
		op.Outcome = outcome
		if s.offset != Unknown && outcome == Indeterminate {
			op.Outcome = OK
		}
		one[0] = Record{Unknown, Unknown, s.value}
		op.TP, op.Offset, op.Records = j.history.tps.values[s.tp], s.offset, one[:]
		j.history.Add(op)
	}
}

// recordPolls adds a fetch for each partition or, if it was rebalanced meanwhile, for each
// record. Polled records count whatever the outcome of the operation was.
func (j *jepsenReader) recordPolls(op Op, p *jepsenProcess) {
	committed := op.Outcome == OK
	op.Kind, op.Acks, op.Outcome, op.Reason = FetchOp, 0, OK, ""
	op.Offset, op.Aux1, op.Aux2 = Unknown, Unknown, Unknown
	for _, poll := range j.microOps.polls {
		isRebalanced := j.microOps.rebalanced[poll.tp]
		op.TP = j.history.tps.values[poll.tp]
		op.Flags = ReadCommitted | flagIf(isRebalanced || p.subscribed || !p.hasPosition[poll.tp], Seek)
		step := len(poll.records)
		if isRebalanced {
			step = 1
		}
		for records := range slices.Chunk(poll.records, max(step, 1)) {
			op.Records = records
			j.history.Add(op)
		}
		if committed {
			p.hasPosition[poll.tp] = true
		}
	}
}

func sortedProcesses(procs map[int32]*jepsenProcess) []int32 { return slices.Sorted(maps.Keys(procs)) }

// textOfBytes is Text without an allocation for known strings.
func (h *History) textOfBytes(b []byte) Value {
	if i, ok := h.texts.ids[string(b)]; ok {
		return textBit | Value(i)
	}
	return h.Text(string(b))
}
