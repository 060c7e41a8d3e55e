package checker

import (
	"cmp"
	"math/rand/v2"
	"slices"
)

// logSim simulates a log, correct or with one injected fault, and clients that use it, each at
// its own pace. Each operation takes effect at one moment between its request and its response.
type logSim struct {
	rng            *rand.Rand
	steps          []*simStep
	log            []simRecord
	staleEnds      bool    // fetches may return an old high watermark
	pastEnds       []int64 // all ends that the log has had
	start          int64
	nextValue      Value
	fault          logFault
	faultCountdown int // how many suitable operations come before the one with the fault
	faultDone      bool
}

type simRecord struct {
	value Value
	time  int64
}

// logFault is a fault to inject once.
type logFault int

const (
	noFault logFault = iota
	dropAcknowledged
	appendTwice
	swapFetchedRecords
	shiftOffset
	appendFailed
	readPastHighWatermark
	returnOldEnd
	truncateTail
	skipRecord
	returnPhantom
	returnTornEnd
	faultCount
)

var faultNames = [...]string{
	"nothing", "drop an acknowledged batch", "append twice", "swap two records read", "shift an offset",
	"resurrect a failed batch", "read past the high watermark", "return an old end", "cut the tail", "skip a record",
	"a record without a producer", "an end inside a batch",
}

type simStep struct {
	Op
	effectTime  int64
	takesEffect bool // of a produce with unknown outcome: the broker appends it
	isResend    bool // the client resends a batch by itself, which is not an operation of the history
	client      *simClient
	limit       int
}

// simClient is a producer, or a consumer with a position.
type simClient struct {
	process        int32
	position       int64
	seek           bool
	producer       int64    // Unknown without idempotence
	pipelined      bool     // it sends without waiting for responses, and does nothing else
	lastEffectTime int64    // when its last batch took effect
	retry          []Record // records of unknown outcome that it sends again
}

type simOptions struct {
	clients, ops, batch  int
	indeterminate, trims bool
	pipelines, resends   bool
	staleEnds            bool
}

var simTP = TP{"t", 0}

func newLogSim(rng *rand.Rand, size simOptions, wrong logFault) *logSim {
	w := &logSim{rng: rng, fault: wrong, staleEnds: size.staleEnds, faultCountdown: rng.IntN(max(1, size.ops/3))}
	for i := range size.clients {
		c := &simClient{process: int32(i), seek: true, producer: Unknown}
		c.pipelined = size.pipelines && i%2 == 0
		if c.pipelined && i%4 == 0 {
			c.producer = int64(i)
		}
		w.addSteps(c, size)
	}
	slices.SortStableFunc(w.steps, func(a, b *simStep) int { return cmp.Compare(a.effectTime, b.effectTime) })
	return w
}

// addSteps draws all operations of a client.
func (w *logSim) addSteps(c *simClient, size simOptions) {
	at := w.rng.Int64N(20)
	for range size.ops / size.clients {
		s := w.newStep(c, size, at)
		w.steps = append(w.steps, s)
		if s.Flags&Resends != 0 && s.Outcome != Fail && w.rng.IntN(3) == 0 {
			again := *s
			again.effectTime, again.isResend = s.effectTime+w.rng.Int64N(200), true
			w.steps = append(w.steps, &again)
		}
		at = s.Return + w.rng.Int64N(20)
		if c.pipelined {
			at = s.Invoke + w.rng.Int64N(10)
		}
	}
}

func (w *logSim) newStep(c *simClient, size simOptions, at int64) *simStep {
	s := &simStep{client: c}
	s.Process, s.TP, s.Invoke, s.Outcome, s.Producer = c.process, simTP, at, OK, Unknown
	s.effectTime = at + w.rng.Int64N(30)
	switch k := w.rng.IntN(20); {
	case k < 9 || c.pipelined:
		w.produce(s, size)
	case k < 17:
		s.Kind, s.limit = FetchOp, 1+w.rng.IntN(8)
	case k < 19 || !size.trims:
		s.Kind, s.Aux1 = ListOffsetsOp, []int64{Latest, Earliest, MaxTimestamp, w.rng.Int64N(100)}[w.rng.IntN(4)]
	default:
		s.Kind = DeleteRecordsOp
	}
	if c.pipelined {
		s.effectTime = max(s.effectTime, c.lastEffectTime+1)
		c.lastEffectTime = s.effectTime
	}
	s.Return = s.effectTime + w.rng.Int64N(30)
	if s.Outcome == Indeterminate && c.producer == Unknown {
		s.effectTime += w.rng.Int64N(200) // it may arrive late, on an old connection
	}
	return s
}

func (w *logSim) produce(s *simStep, size simOptions) {
	s.Kind, s.Producer, s.Acks, s.takesEffect = ProduceOp, s.client.producer, -1, true
	s.Records, s.client.retry = s.client.retry, nil
	for n := 1 + w.rng.IntN(size.batch); len(s.Records) < n; {
		w.nextValue++
		s.Records = append(s.Records, Record{Unknown, w.rng.Int64N(100), w.nextValue})
	}
	if size.resends && s.Producer == Unknown {
		s.Flags = flagIf(w.rng.IntN(2) == 0, Resends)
	}
	switch k := w.rng.IntN(10); {
	case k == 0:
		s.Outcome, s.takesEffect = Fail, false
	case k == 1 && size.indeterminate:
		s.Outcome, s.takesEffect = Indeterminate, w.rng.IntN(2) == 0
		if w.rng.IntN(3) == 0 && s.Producer == Unknown {
			s.client.retry = slices.Clone(s.Records)
		}
	case k == 2 && size.indeterminate && s.Producer == Unknown:
		s.Acks = 0
		s.takesEffect = w.rng.IntN(3) > 0
	}
}

func (w *logSim) end() int64 { return w.start + int64(len(w.log)) }

// run performs all steps in the order in which they take effect, and adds a final read.
func (w *logSim) run() *History {
	for _, s := range w.steps {
		w.pastEnds = append(w.pastEnds, w.end())
		w.perform(s)
	}
	last := int64(0)
	for _, s := range w.steps {
		last = max(last, s.Return, s.effectTime)
	}
	slices.SortStableFunc(w.steps, func(a, b *simStep) int { return cmp.Compare(a.Invoke, b.Invoke) })
	h := NewHistory()
	for _, s := range w.steps {
		if !s.isResend {
			h.Add(s.Op)
		}
	}
	h.Annotate(last+1, FinalRead, "")
	for at, done := w.start, false; !done; done = at >= w.end() {
		op := Op{
			Kind:     FetchOp,
			Outcome:  OK,
			Process:  99,
			TP:       simTP,
			Invoke:   last + 2,
			Return:   last + 3,
			Offset:   at,
			Aux1:     w.end(),
			Aux2:     w.start,
			Producer: Unknown,
			Flags:    flagIf(at == w.start, Seek),
		}
		for ; at < w.end() && len(op.Records) < 7; at++ {
			op.Records = append(op.Records, w.record(at))
		}
		h.Add(op)
		last += 3
	}
	return h
}

func (w *logSim) record(at int64) Record {
	r := w.log[at-w.start]
	return Record{at, r.time, r.value}
}

// injectFault reports whether to inject a fault now. It returns true once in a run, at the
// randomly chosen one of the places where the fault is possible.
func (w *logSim) injectFault(f logFault, possible bool) bool {
	if w.fault != f || w.faultDone || !possible {
		return false
	}
	w.faultCountdown--
	if w.faultCountdown > 0 {
		return false
	}
	w.faultDone = true
	return true
}

func (w *logSim) perform(s *simStep) {
	if w.injectFault(truncateTail, len(w.log) > 0) {
		w.log = w.log[:len(w.log)-1]
	}
	switch s.Kind {
	case ProduceOp:
		w.appendBatch(s)
	case FetchOp:
		w.read(s)
	case ListOffsetsOp:
		w.list(s)
	case DeleteRecordsOp:
		w.trim(s)
	}
}

func (w *logSim) appendBatch(s *simStep) {
	s.Offset = Unknown
	acknowledged := s.Outcome == OK && s.Acks != 0 && !s.isResend
	if acknowledged {
		s.Offset = w.end()
	}
	if w.injectFault(dropAcknowledged, acknowledged) {
		return
	}
	if w.injectFault(shiftOffset, acknowledged) {
		s.Offset += int64(1 + w.rng.IntN(2))
	}
	times := boolToInt(s.takesEffect) + boolToInt(w.injectFault(appendTwice, s.takesEffect)) +
		boolToInt(w.injectFault(appendFailed, s.Outcome == Fail))
	for range times {
		for _, r := range s.Records {
			w.log = append(w.log, simRecord{r.Value, r.Timestamp})
		}
	}
}

func (w *logSim) read(s *simStep) {
	c := s.client
	if c.position < w.start || w.rng.IntN(10) == 0 {
		c.position, c.seek = w.start+w.rng.Int64N(int64(len(w.log))+1), true
	}
	s.Offset, s.Aux1, s.Aux2 = c.position, w.end(), w.start
	s.Flags = flagIf(c.seek, Seek)
	c.seek = false
	end := w.end()
	if early := w.outdatedEnd(s); w.injectFault(returnOldEnd, early < end && early >= c.position) {
		end, s.Aux1 = early, early
	}
	if old := w.pastEnds[w.rng.IntN(len(w.pastEnds))]; w.staleEnds && old >= c.position {
		end, s.Aux1 = old, old
	}
	for ; c.position < end && len(s.Records) < s.limit; c.position++ {
		s.Records = append(s.Records, w.record(c.position))
	}
	w.corruptFetch(s)
}

// outdatedEnd returns an end of the log that was already out of date when the fetch s began.
func (w *logSim) outdatedEnd(s *simStep) int64 {
	known := int64(0)
	for _, other := range w.steps {
		if other.Kind == ProduceOp && other.Outcome == OK && other.Acks != 0 && other.effectTime <= s.effectTime &&
			other.Return < s.Invoke {
			known = max(known, other.Offset)
		}
	}
	return known
}

func (w *logSim) corruptFetch(s *simStep) {
	n := len(s.Records)
	switch {
	case w.injectFault(swapFetchedRecords, n > 1):
		s.Records[0].Value, s.Records[1].Value = s.Records[1].Value, s.Records[0].Value
	case w.injectFault(readPastHighWatermark, n > 0):
		s.Aux1 = s.Records[n-1].Offset
	case w.injectFault(skipRecord, n > 2):
		s.Records = slices.Delete(s.Records, 1, 2)
	case w.injectFault(returnPhantom, n > 0):
		s.Records[n-1].Value = 1 << 40
	case w.injectFault(returnTornEnd, n > 0 && w.isInsideBatch(s.Records[n-1].Offset+1)):
		s.Aux1 = s.Records[n-1].Offset + 1
	}
}

// isInsideBatch reports whether an offset is inside a batch, not at its beginning.
func (w *logSim) isInsideBatch(at int64) bool {
	for _, s := range w.steps {
		for i, r := range s.Records {
			if s.Kind == ProduceOp && i > 0 && at < w.end() && w.record(at).Value == r.Value {
				return true
			}
		}
	}
	return false
}

func (w *logSim) list(s *simStep) {
	spec := s.Aux1
	s.Offset, s.Aux2 = Unknown, Unknown
	switch spec {
	case Latest:
		s.Offset = w.end()
	case Earliest:
		s.Offset = w.start
	case MaxTimestamp:
		for i, r := range w.log {
			if r.time > s.Aux2 {
				s.Offset, s.Aux2 = w.start+int64(i), r.time
			}
		}
	default:
		if i := slices.IndexFunc(w.log, func(r simRecord) bool { return r.time >= spec }); i >= 0 {
			s.Offset, s.Aux2 = w.start+int64(i), w.log[i].time
		}
	}
}

func (w *logSim) trim(s *simStep) {
	to := w.start + w.rng.Int64N(int64(len(w.log))+1)
	w.log = w.log[to-w.start:]
	w.start = to
	s.Offset, s.Aux1 = to, to
}
