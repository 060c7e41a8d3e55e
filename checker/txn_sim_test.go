package checker

import (
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// txnSim simulates partitions with Kafka's transactions, and clients that send and poll in them:
//
//	offset   0   1   2   3   4        a1, b1 and C1 are records and the commit marker of
//	         a1  b1  a2  C1  b2       transaction 1. While transaction 2 is open, a reader
//	                 ^                of committed records gets only those before a2.
//
// The marker of each partition is written some time after the transaction has ended.
type txnSim struct {
	rng       *rand.Rand
	history   *History
	now       int64
	logs      [][]txnEntry
	state     map[int64]txnState
	markers   [][2]int64 // transaction and log of the markers that are still to be written
	clients   []*txnClient
	values    Value
	txns      int64
	fault     txnFault
	faultDone bool
}

type txnEntry struct {
	value Value // 0: a marker
	txn   int64 // of a marker: the negative number of its transaction
}

type txnState int

const (
	txnOpen txnState = iota
	txnCommitted
	txnAborted
)

// txnFault is a fault to inject once.
type txnFault int

const (
	noTxnFault txnFault = iota
	readAborted
	readOwn
	skipCommitted
	readTwice
	txnFaultCount
)

// txnClient is a process, which may be in a transaction.
type txnClient struct {
	process                       int32
	txn                           int64
	txnOp                         ID
	written                       map[int]bool
	positions, positionsBeforeTxn []int64 // by log: the next offset to read
	hasPosition                   []bool
	hadPosition                   []bool
}

func newTxnSim(rng *rand.Rand, fault txnFault) *txnSim {
	w := &txnSim{
		rng:     rng,
		history: NewHistory(),
		logs:    make([][]txnEntry, 1+rng.IntN(3)),
		state:   map[int64]txnState{0: txnCommitted},
		fault:   fault,
	}
	for i := range 2 + rng.IntN(3) {
		w.clients = append(w.clients, &txnClient{
			process: int32(i), positions: make([]int64, len(w.logs)), hasPosition: make([]bool, len(w.logs)),
		})
	}
	return w
}

func (w *txnSim) tick() int64 {
	w.now += w.rng.Int64N(3)
	return w.now
}

func (w *txnSim) run(steps int) *History {
	for range steps {
		w.writeMarkers(2)
		w.step(w.clients[w.rng.IntN(len(w.clients))])
	}
	for _, c := range w.clients {
		if c.txn != 0 {
			w.endTxn(c)
		}
	}
	w.writeMarkers(1)
	w.history.Annotate(w.tick()+1, FinalRead, "")
	w.now += 2
	last := &txnClient{process: 99, positions: make([]int64, len(w.logs)), hasPosition: make([]bool, len(w.logs))}
	for log := range w.logs {
		w.poll(last, log)
	}
	return w.history
}

// writeMarkers writes each pending marker with a probability of 1/chance.
func (w *txnSim) writeMarkers(chance int) {
	w.markers = slices.DeleteFunc(w.markers, func(m [2]int64) bool {
		if w.rng.IntN(chance) > 0 {
			return false
		}
		w.logs[m[1]] = append(w.logs[m[1]], txnEntry{0, -m[0]})
		return true
	})
}

func (w *txnSim) step(c *txnClient) {
	log := w.rng.IntN(len(w.logs))
	switch k := w.rng.IntN(10); {
	case k < 4:
		w.send(c, log)
	case k < 8:
		w.poll(c, log)
	case c.txn != 0:
		w.endTxn(c)
	case !slices.ContainsFunc(w.markers, func(m [2]int64) bool { return w.history.rows[c.txnOp].txn == m[0] }):
		w.txns++
		c.txn, c.txnOp, c.written = w.txns, w.history.InvokeTxn(c.process, w.tick(), w.txns), map[int]bool{}
		c.positionsBeforeTxn, c.hadPosition = slices.Clone(c.positions), slices.Clone(c.hasPosition)
	}
}

func (w *txnSim) send(c *txnClient, log int) {
	w.values++
	id := w.history.InvokeProduce(c.process, w.tick(), TP{"t", int32(log)}, plainProduce(w.values))
	w.history.SetTxn(id, c.txn)
	base := int64(len(w.logs[log]))
	w.logs[log] = append(w.logs[log], txnEntry{w.values, c.txn})
	if c.txn != 0 {
		c.written[log] = true
	}
	if w.rng.IntN(10) == 0 {
		w.history.Indeterminate(id, w.tick(), "timeout")
	} else {
		w.history.OKProduce(id, w.tick(), base)
	}
}

// lastStableOffset returns where the first open transaction of a log begins, or the end of the
// log.
func (w *txnSim) lastStableOffset(log int) int {
	for i, e := range w.logs[log] {
		if e.value != 0 && e.txn != 0 && !slices.Contains(w.logs[log], txnEntry{0, -e.txn}) {
			return i
		}
	}
	return len(w.logs[log])
}

func (w *txnSim) poll(c *txnClient, log int) {
	f := Fetch{From: c.positions[log], Seek: !c.hasPosition[log], ReadCommitted: true}
	id := w.history.InvokeFetch(c.process, w.tick(), TP{"t", int32(log)}, f)
	w.history.SetTxn(id, c.txn)
	to := w.lastStableOffset(log)
	if c.process != 99 && w.rng.IntN(3) == 0 {
		to = min(to, int(c.positions[log])+w.rng.IntN(3))
	}
	got := w.injectFault(c, log, to, w.committed(log, int(c.positions[log]), to))
	high := int64(len(w.logs[log]))
	if w.rng.IntN(3) == 0 {
		high = Unknown
	}
	w.history.OKFetch(id, w.tick(), FetchResult{Records: got, HighWatermark: high, LogStart: Unknown})
	if n := len(got); n > 0 {
		c.positions[log] = got[n-1].Offset + 1
	}
	c.hasPosition[log] = true
}

func (w *txnSim) committed(log, from, to int) (rs []Record) {
	for i := from; i < to; i++ {
		if e := w.logs[log][i]; e.value != 0 && w.state[e.txn] == txnCommitted {
			rs = append(rs, Record{int64(i), Unknown, e.value})
		}
	}
	return rs
}

// injectFault changes the records of a fetch, if the fault is possible there.
func (w *txnSim) injectFault(c *txnClient, log, to int, got []Record) []Record {
	if w.faultDone || w.fault == noTxnFault {
		return got
	}
	add := func(i int) []Record {
		w.faultDone = true
		got = append(got, Record{int64(i), Unknown, w.logs[log][i].value})
		slices.SortFunc(got, func(a, b Record) int { return compare(a.Offset, b.Offset) })
		return got
	}
	for i := int(c.positions[log]); i < len(w.logs[log]); i++ {
		switch e := w.logs[log][i]; {
		case w.fault == readAborted && i < to && e.value != 0 && w.isAborted(e.txn):
			return add(i)
		case w.fault == readOwn && e.value != 0 && e.txn != 0 && e.txn == c.txn:
			return add(i)
		}
	}
	switch n := len(got); {
	case w.fault == skipCommitted && n > 1 && slices.ContainsFunc(got[:n-1], w.isAcknowledged):
		w.faultDone = true
		return slices.Delete(got, 0, n-1)
	case w.fault == readTwice && n > 0 && int(got[n-1].Offset)+1 < len(w.logs[log]):
		w.faultDone = true
		return append(got, Record{got[n-1].Offset + 1, Unknown, got[n-1].Value})
	}
	return got
}

// isAborted reports whether the client of a transaction knows that it was aborted.
func (w *txnSim) isAborted(txn int64) bool {
	return w.outcomeOf(txn) == Fail
}

// isAcknowledged reports whether the sender of a record knows that it is in the log.
func (w *txnSim) isAcknowledged(rec Record) bool {
	return slices.ContainsFunc(w.history.rows, func(r row) bool {
		return r.kind == ProduceOp && w.history.recordsOf(&r)[0].Value == rec.Value && r.outcome == OK &&
			(r.txn == 0 || w.outcomeOf(r.txn) == OK)
	})
}

func (w *txnSim) outcomeOf(txn int64) Outcome {
	i := slices.IndexFunc(w.history.rows, func(r row) bool { return r.kind == TxnOp && r.txn == txn })
	if i < 0 {
		return Pending
	}
	return w.history.rows[i].outcome
}

func (w *txnSim) endTxn(c *txnClient) {
	decided := []txnState{txnCommitted, txnCommitted, txnAborted}[w.rng.IntN(3)]
	w.state[c.txn] = decided
	for log := range w.logs {
		if c.written[log] {
			w.markers = append(w.markers, [2]int64{c.txn, int64(log)})
		}
	}
	switch at := w.tick(); {
	case w.rng.IntN(8) == 0:
		w.history.Indeterminate(c.txnOp, at, "timeout")
		c.positions, c.hasPosition = c.positionsBeforeTxn, c.hadPosition
	case decided == txnAborted:
		w.history.Fail(c.txnOp, at, "aborted")
		c.positions, c.hasPosition = c.positionsBeforeTxn, c.hadPosition
	default:
		w.history.OK(c.txnOp, at)
	}
	c.txn = 0
}

func withMarkers(o Options) Options { o.HasTxnMarkers = withTxnMarkers.HasTxnMarkers; return o }

func TestCorrectTransactionsAreValid(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := newTxnSim(rngOf(t), noTxnFault).run(rapid.IntRange(1, 120).Draw(t, "steps"))
		if r := CheckWithPorcupine(h, withMarkers(Options{Allow: AllowedByKafka()})); !r.Valid() {
			t.Fatalf("%v\n%s", r, dump(h))
		}
	})
}

func TestCorrectTransactionsShowAllowedCycles(t *testing.T) {
	missing := AllowedByKafka()
	for seed := uint64(0); len(missing) > 0; seed++ {
		if seed == 5000 {
			t.Fatalf("never seen: %v", missing)
		}
		h := newTxnSim(rand.New(rand.NewPCG(seed, 0)), noTxnFault).run(120)
		for _, c := range CheckWithPorcupine(h, withMarkers(Options{Allow: AllowedByKafka()})).Allowed {
			missing = slices.DeleteFunc(missing, func(name string) bool { return name == c.Name })
		}
	}
}

func TestTransactionAnomaliesAreFound(t *testing.T) {
	names := map[txnFault][]string{
		readAborted:   {"failed-read"},
		readOwn:       {"precommitted-read"},
		skipCommitted: {"poll-skip", "int-poll-skip"},
		readTwice:     {"duplicate", "inconsistent-offsets", "nonmonotonic-append", "split-batch"},
	}
	for fault := noTxnFault + 1; fault < txnFaultCount; fault++ {
		injected := 0
		rapid.Check(t, func(t *rapid.T) {
			w := newTxnSim(rngOf(t), fault)
			h := w.run(rapid.IntRange(20, 120).Draw(t, "steps"))
			if !w.faultDone {
				return
			}
			injected++
			r := CheckWithPorcupine(h, withMarkers(Options{Allow: AllowedByKafka()}))
			if !slices.ContainsFunc(names[fault], func(name string) bool { return r.Count(name) > 0 }) {
				t.Fatalf("fault %d: %v\n%s", fault, r, dump(h))
			}
		})
		if injected < 10 {
			t.Errorf("fault %d happened only %d times", fault, injected)
		}
	}
}
