package checker

import "slices"

// History is an append-only list of operations, in order of invocation. It is not safe for
// concurrent use: let each goroutine fill its own history, and join them with Merge. An
// operation takes about 100 bytes and a record 24; neither contains pointers.
type History struct {
	rows        []row
	records     []Record
	shared      []ShareRecord
	annotations []Annotation
	tps         interner[TP]
	texts       interner[string] // reasons, metadata, and values that are strings
	memberships interner[Membership]
	owned       []int32 // lists of partitions, as indexes of tps
}

// row is an Op without pointers, so that the garbage collector need not scan millions of them.
// Fields of type int32 that stand for strings or structs are indexes into the tables of History.
type row struct {
	invoke, ret          int64
	offset, aux1, aux2   int64
	producer             int64
	txn                  int64
	first                int // index of the first record, or of the first owned partition
	count                int32
	tp, reason, process  int32
	membership, metadata int32
	sequence             int32
	epoch                int16
	acks                 int8
	kind                 Kind
	outcome              Outcome
	flags                Flags
}

// batchBytes returns the size of the batch of a produce; 0: unknown.
func (r *row) batchBytes() int64 { return r.aux1 }

// attempts returns how often the batch of a produce was sent; 0: unknown.
func (r *row) attempts() int64 { return r.aux2 }

// highWatermark returns the high watermark in the response to a fetch, or Unknown.
func (r *row) highWatermark() int64 { return r.aux1 }

// requestedTimestamp returns what a ListOffsets asked for: a timestamp, Latest, Earliest or
// MaxTimestamp.
func (r *row) requestedTimestamp() int64 { return r.aux1 }

// returnedTimestamp returns the timestamp in the response to a ListOffsets, or Unknown.
func (r *row) returnedTimestamp() int64 { return r.aux2 }

// logStart returns the log start in the response to a fetch or a DeleteRecords, or Unknown.
func (r *row) logStart() int64 {
	if r.kind == DeleteRecordsOp {
		return r.aux1
	}
	return r.aux2
}

// node returns the node that answered an operation of a group, or Unknown.
func (r *row) node() int64 { return r.aux2 }

func (r *row) has(f Flags) bool { return r.flags&f != 0 }

// isAfter reports whether a response certainly does not describe a state before the time at: the
// request was sent later, or the response itself arrived at that time.
func (r *row) isAfter(at int64) bool { return r.invoke >= at || r.ret == at }

// interner assigns consecutive indexes to values, from 0.
type interner[T comparable] struct {
	values []T
	ids    map[T]int32
}

// intern returns the index of a value, which it adds if it is new.
func (t *interner[T]) intern(v T) int32 {
	if i, ok := t.ids[v]; ok {
		return i
	}
	if t.ids == nil {
		t.ids = map[T]int32{}
	}
	t.ids[v] = int32(len(t.values))
	t.values = append(t.values, v)
	return t.ids[v]
}

// NewHistory returns an empty history.
func NewHistory() *History {
	h := &History{}
	h.texts.intern("")
	h.memberships.intern(Membership{})
	return h
}

// Len returns the number of operations.
func (h *History) Len() int { return len(h.rows) }

// Annotations returns the events in the order in which they were added.
func (h *History) Annotations() []Annotation { return h.annotations }

// textBit is set in a Value that stands for a string.
const textBit = Value(1) << 63

// Text returns the Value that stands for a string. Values made otherwise must stay below 1<<63.
func (h *History) Text(s string) Value { return textBit | Value(h.texts.intern(s)) }

// Op returns an operation. Its Records share memory with the history.
func (h *History) Op(id ID) Op {
	r := &h.rows[id]
	return Op{
		Kind:       r.kind,
		Outcome:    r.outcome,
		Process:    r.process,
		TP:         h.tps.values[r.tp],
		Invoke:     r.invoke,
		Return:     r.ret,
		Offset:     r.offset,
		Aux1:       r.aux1,
		Aux2:       r.aux2,
		Producer:   r.producer,
		Sequence:   r.sequence,
		Epoch:      r.epoch,
		Acks:       r.acks,
		Flags:      r.flags,
		Records:    h.recordsOf(r),
		Reason:     h.texts.values[r.reason],
		Membership: h.memberships.values[r.membership],
		Metadata:   h.texts.values[r.metadata],
		Owned:      h.ownedOf(r),
		Txn:        r.txn,
		Shared:     h.sharedOf(r),
	}
}

func (h *History) recordsOf(r *row) []Record {
	if r.kind.hasPartitions() || r.kind.isShareOp() {
		return nil
	}
	return h.records[r.first : r.first+int(r.count) : r.first+int(r.count)]
}

// Add appends a complete operation, for example from a file.
func (h *History) Add(op Op) ID {
	r := row{
		invoke:     op.Invoke,
		ret:        op.Return,
		offset:     op.Offset,
		aux1:       op.Aux1,
		aux2:       op.Aux2,
		producer:   op.Producer,
		sequence:   op.Sequence,
		epoch:      op.Epoch,
		acks:       op.Acks,
		kind:       op.Kind,
		outcome:    op.Outcome,
		flags:      op.Flags,
		process:    op.Process,
		tp:         h.tps.intern(op.TP),
		reason:     h.texts.intern(op.Reason),
		membership: h.memberships.intern(op.Membership),
		metadata:   h.texts.intern(op.Metadata),
		txn:        op.Txn,
	}
	r.ret = max(r.ret, r.invoke)
	switch {
	case r.kind.hasPartitions():
		h.setOwned(&r, op.Owned)
	case r.kind.isShareOp():
		h.setShared(&r, op.Shared)
	default:
		h.setRecords(&r, op.Records)
	}
	h.rows = append(h.rows, r)
	return ID(len(h.rows) - 1)
}

// hasPartitions reports whether an operation of this kind holds a list of partitions instead of
// records.
func (k Kind) hasPartitions() bool { return k == AssignOp || k == RevokeOp }

func (h *History) ownedOf(r *row) []TP {
	if !r.kind.hasPartitions() || r.count == 0 {
		return nil
	}
	owned := make([]TP, r.count)
	for i := range owned {
		owned[i] = h.tps.values[h.owned[r.first+i]]
	}
	return owned
}

func (h *History) setRecords(r *row, rs []Record) {
	r.first, r.count = len(h.records), int32(len(rs))
	h.records = append(h.records, rs...)
}

// Merge joins histories of several threads with one clock into one. It is sorted by invocation;
// operations with the same invocation time stay in the order of the arguments.
func Merge(parts ...*History) *History {
	type source struct {
		part *History
		id   ID
	}
	var all []source
	out := NewHistory()
	for _, p := range parts {
		for id := range p.rows {
			all = append(all, source{p, ID(id)})
		}
		out.annotations = append(out.annotations, p.annotations...)
	}
	slices.SortStableFunc(all, func(a, b source) int {
		return compare(a.part.rows[a.id].invoke, b.part.rows[b.id].invoke)
	})
	slices.SortStableFunc(out.annotations, func(a, b Annotation) int { return compare(a.At, b.At) })
	for _, s := range all {
		out.addFrom(s.part, s.id)
	}
	return out
}

// addFrom copies an operation of another history, whose strings have other indexes.
func (h *History) addFrom(from *History, id ID) {
	op := from.Op(id)
	op.Records = slices.Clone(op.Records)
	for i, r := range op.Records {
		if r.Value&textBit != 0 {
			op.Records[i].Value = h.Text(from.textOf(r.Value))
		}
	}
	h.Add(op)
}

func (h *History) textOf(v Value) string {
	if i := v &^ textBit; i < Value(len(h.texts.values)) {
		return h.texts.values[i]
	}
	return ""
}

func compare(a, b int64) int {
	switch {
	case a < b:
		return -1
	case a > b:
		return 1
	}
	return 0
}
