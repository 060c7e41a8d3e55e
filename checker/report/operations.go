package report

import (
	"math"

	"odradek/checker"
)

// operations holds one column for each field of the operations; the index is their checker.ID. Columns compress
// better than rows.
type operations struct {
	Kind, Outcome, Group, Text []string
	Process                    []int32
	Partition                  []int // index of data.Names; -1: the operation is not on one partition
	Invoke, Duration           []int64
	HighWatermark              []int64 // in the response; checker.Unknown: it has none
	Count                      []int   // of the records

	// The first records of each operation, as many as the page has room for.
	Offsets [][]int64
	Values  [][]string
}

// maxRecords limits the records in a page. The operations of anomalies have all of theirs in addition.
const maxRecords = 1_000_000

// addOperations fills d.Ops.
func (d *data) addOperations(r *checker.Result) {
	h := r.History()
	isInAnomaly := map[checker.ID]bool{}
	for _, a := range r.Anomalies {
		for _, id := range a.Ops {
			isInAnomaly[id] = true
		}
	}
	limit := recordsPerOperation(h)
	if limit < maxRecords {
		d.omitted = append(d.omitted, "all but the first "+count(limit, "record")+" of most operations")
	}
	for id := range checker.ID(h.Len()) {
		op := withPlainRecords(h.Op(id))
		d.Ops.add(&op, h.Exchange(id), d.nameIndex(op.TP), d.Origin)
		if !isInAnomaly[id] {
			op.Records = op.Records[:min(limit, len(op.Records))]
		}
		d.Ops.addRecords(h, &op)
	}
}

// withPlainRecords gives an operation of a share group the Records by which the page finds it.
func withPlainRecords(op checker.Op) checker.Op {
	for _, r := range op.Shared {
		op.Records = append(op.Records, checker.Record{Offset: r.Offset, Value: r.Value})
	}
	return op
}

// recordsPerOperation returns how many records each operation can have, if all have at most maxRecords together.
func recordsPerOperation(h *checker.History) int {
	sizes := make([]int, h.Len())
	for id := range sizes {
		sizes[id] = len(withPlainRecords(h.Op(checker.ID(id))).Records)
	}
	for limit := maxRecords; ; limit /= 2 {
		total := 0
		for _, n := range sizes {
			total += min(n, limit)
		}
		if total <= maxRecords {
			return limit
		}
	}
}

func (o *operations) add(op *checker.Op, text string, partition int, origin int64) {
	highWatermark := checker.Unknown
	if op.Kind == checker.FetchOp && op.Outcome == checker.OK {
		highWatermark = op.Aux1
	}
	o.Kind = append(o.Kind, op.Kind.String())
	o.Outcome = append(o.Outcome, op.Outcome.String())
	o.Group = append(o.Group, op.Membership.Group)
	o.Text = append(o.Text, text)
	o.Process = append(o.Process, op.Process)
	o.Partition = append(o.Partition, partition)
	o.Invoke = append(o.Invoke, op.Invoke-origin)
	o.Duration = append(o.Duration, returnTime(op)-op.Invoke)
	o.HighWatermark = append(o.HighWatermark, highWatermark)
	o.Count = append(o.Count, len(op.Records))
}

// addRecords adds the records of an operation. Those of a produce get the offsets that its response gave them.
func (o *operations) addRecords(h *checker.History, op *checker.Op) {
	offsets := make([]int64, len(op.Records))
	for i, r := range op.Records {
		offsets[i] = r.Offset
		if op.Kind == checker.ProduceOp && op.Outcome == checker.OK && op.Offset != checker.Unknown {
			offsets[i] = op.Offset + int64(i)
		}
	}
	o.Offsets, o.Values = append(o.Offsets, offsets), append(o.Values, h.ValueTexts(op.Records))
}

// returnTime returns when an operation returned, or its invocation if it never did.
func returnTime(op *checker.Op) int64 {
	if op.Return == math.MaxInt64 {
		return op.Invoke
	}
	return op.Return
}
