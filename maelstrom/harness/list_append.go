package harness

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"odradek/checker"
	"odradek/maelstrom"
)

// listCount is the number of keys in the workload txn-list-append.
const listCount = 4

// RunListAppend is like Run with the workload txn-list-append. For the checker a list is a partition, and the
// index of an element is its offset. The anomalies of checker.AllowedByKafka are only counted.
func RunListAppend(o Options) (*Outcome, error) {
	r, err := startRun(o)
	if err != nil {
		return nil, err
	}
	err = r.awaitNodes()
	r.workers = nil // their records are in no list
	if err == nil {
		err = r.readListsToEnd() // creates them
	}
	if err == nil {
		err = r.runWorkers(func(node string) func() error { return r.newListWorker(node).step })
	}
	if err == nil {
		r.annotations = append(r.annotations, checker.Annotation{At: r.now(), Kind: checker.FinalRead})
		err = r.readListsToEnd()
	}
	return r.checkHistory(errors.Join(err, r.cluster.stopAll()), checker.AllowedByKafka()), nil
}

// listOp is a part of a transaction.
type listOp struct {
	key     int
	element uint64   // to append; 0: the list is read
	list    []uint64 // that was read
}

// MarshalJSON returns the operation as it is in a request.
func (op listOp) MarshalJSON() ([]byte, error) {
	if op.element == 0 {
		return json.Marshal([]any{"r", op.key, nil})
	}
	return json.Marshal([]any{"append", op.key, op.element})
}

// UnmarshalJSON takes the result of a read from a reply.
func (op *listOp) UnmarshalJSON(text []byte) error {
	if op.element != 0 {
		return nil
	}
	return json.Unmarshal(text, &[]any{nil, nil, &op.list})
}

// listWorker sends random transactions to one node.
type listWorker struct{ *worker }

func (r *testRun) newListWorker(node string) listWorker { return listWorker{r.newWorker(node)} }

func (w listWorker) step() error {
	ops := make([]listOp, 1+w.rng.IntN(4))
	for i := range ops {
		ops[i].key = w.rng.IntN(listCount)
		if w.rng.IntN(2) == 0 {
			ops[i].element = w.lastValue.Add(1)
		}
	}
	_, err := w.transact(ops)
	return err
}

// transact runs a transaction as a process of its own, and records it. It reports whether it was committed.
func (w listWorker) transact(ops []listOp) (committed bool, err error) {
	process, start := w.lastProcess.Add(1), w.now()
	var failure *maelstrom.Error
	reply := struct{ Txn []listOp }{ops}
	if err := w.call("txn", map[string]any{"txn": ops}, &reply); err != nil && !errors.As(err, &failure) {
		return false, err
	}
	end := w.now()
	ids := []checker.ID{w.history.InvokeTxn(process, start, int64(process))}
	for _, op := range ops {
		ids = append(ids, op.invoke(w.history, process, start))
	}
	for i, id := range ids {
		w.history.SetTxn(id, int64(process))
		switch {
		case failure != nil && failure.Code.Definite():
			w.history.Fail(id, end, failure.Text)
		case failure != nil && (i == 0 || ops[i-1].element == 0): // appends count if their transaction does
			w.history.Indeterminate(id, end, failure.Text)
		case i == 0:
			w.history.OK(id, end)
		default:
			ops[i-1].complete(w.history, id, end)
		}
	}
	return failure == nil, nil
}

// invoke records the start of the operation.
func (op listOp) invoke(h *checker.History, process int32, at int64) checker.ID {
	tp := checker.TP{Topic: fmt.Sprint("list-", op.key)}
	if op.element == 0 {
		return h.InvokeFetch(process, at, tp, checker.Fetch{Seek: true, ReadCommitted: true})
	}
	return h.InvokeProduce(process, at, tp, checker.Produce{
		Producer: checker.Unknown, Acks: -1, Records: []checker.Record{listRecord(checker.Unknown, op.element)},
	})
}

// complete records the success of the operation.
func (op listOp) complete(h *checker.History, id checker.ID, at int64) {
	if op.element != 0 {
		h.OKProduce(id, at, checker.Unknown)
		return
	}
	result := checker.FetchResult{HighWatermark: checker.Unknown, LogStart: checker.Unknown}
	for i, element := range op.list {
		result.Records = append(result.Records, listRecord(int64(i), element))
	}
	h.OKFetch(id, at, result)
}

func listRecord(index int64, element uint64) checker.Record {
	return checker.Record{Offset: index, Value: checker.Value(element), Timestamp: checker.Unknown}
}

// readListsToEnd appends an element to each list, and reads until it is there. All earlier transactions have
// ended then.
func (r *testRun) readListsToEnd() error {
	w := r.newListWorker(r.cluster.nodeNames[0])
	for key := range listCount {
		err := w.readListToEnd(key, time.Now().Add(cmp.Or(r.FinalReadTimeout, 2*defaultFinalReadTimeout)))
		if err != nil {
			return err
		}
	}
	return nil
}

func (w listWorker) readListToEnd(key int, until time.Time) error {
	for last := uint64(0); time.Now().Before(until); time.Sleep(20 * time.Millisecond) {
		ops := []listOp{{key: key}}
		if last == 0 {
			ops[0].element = w.lastValue.Add(1)
		}
		committed, err := w.transact(ops)
		if err != nil || slices.Contains(ops[0].list, last) {
			return err
		}
		if committed && last == 0 {
			last = ops[0].element
		}
	}
	return fmt.Errorf("list %d could not be read to its end", key)
}
