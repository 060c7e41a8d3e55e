package share

import (
	"maps"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
	"odradek/node/record"
)

// modelRecord is what the log, the coordinator and the consumers know of an offset.
type modelRecord struct {
	key   Key
	batch record.Range

	stored     State
	count      int16
	holder     Holder // 0: none
	lockEnd    time.Duration
	deliveries int16
	notBefore  time.Duration

	isRemoved bool // on the current leader
	mayFinish bool // it was accepted, rejected, exhausted or removed
}

// queueModel drives a Partition as leaders, consumers and a coordinator would.
type queueModel struct {
	p        *Partition
	now      time.Duration
	records  []modelRecord
	logStart int64
	start    int64 // as stored
	inFlight *Write
	promised map[int64]uint64 // accepted offsets, and the writes after which clients hear of that
}

func (m *queueModel) isFinished(offset int64) bool {
	return offset < m.start || m.records[offset].stored.isFinal()
}

func (m *queueModel) batchAt(offset int64) *Batch {
	b := &Batch{Range: m.records[offset].batch}
	b.Data, _ = record.EmptyBatch(b.From, b.To-1, 0)
	for _, r := range m.records[b.From:b.To] {
		if r.isRemoved {
			r.key = NoRecord
		}
		if m.p.Settings.IsOrdered {
			b.Keys = append(b.Keys, r.key)
		}
	}
	return b
}

func (m *queueModel) Produce(t *rapid.T) {
	keys := rapid.SliceOfN(rapid.SampledFrom([]Key{NoKey, 2, 2, 3, 4}), 1, 5).Draw(t, "keys")
	batch := record.Range{From: int64(len(m.records)), To: int64(len(m.records) + len(keys))}
	for _, key := range keys {
		m.records = append(m.records, modelRecord{key: key, batch: batch})
	}
}

func (m *queueModel) Remove(t *rapid.T) {
	offset := rapid.Int64Range(m.logStart, int64(len(m.records))).Draw(t, "offset")
	if offset < int64(len(m.records)) {
		m.records[offset].isRemoved, m.records[offset].mayFinish = true, true
		if offset == m.logStart {
			m.logStart++
		}
	}
}

func (m *queueModel) Acquire(t *rapid.T) {
	m.acquire(t, Holder(rapid.IntRange(1, 2).Draw(t, "holder")), Budget{
		Records: rapid.IntRange(1, 8).Draw(t, "records"), Bytes: rapid.IntRange(0, 300).Draw(t, "bytes"),
		IsExact: rapid.Bool().Draw(t, "exact"), MaxExtra: rapid.IntRange(0, 2).Draw(t, "extra"),
	})
}

func (m *queueModel) acquire(t *rapid.T, h Holder, b Budget) {
	s, log := m.p.Settings, Log{record.Range{From: m.logStart, To: int64(len(m.records))}, m.batchAt}
	could, next, counts := m.p.CanAcquire(log.To), m.p.next, m.p.counts
	d, _ := m.p.Acquire(m.now, h, &b, log)
	if could != (next != m.p.next || counts != m.p.counts) {
		t.Fatalf("CanAcquire was %t", could)
	}
	if (b.IsExact && b.Records < 0) || (b.MaxExtra > 0 && b.Records < -b.MaxExtra) {
		t.Fatalf("%d records too many", -b.Records)
	}
	for _, x := range d.Ranges {
		for offset := x.First; offset <= x.Last; offset++ {
			r := &m.records[offset]
			r.deliveries++
			isSent := slices.ContainsFunc(
				d.Batches,
				func(b record.Batch) bool { return b.BaseOffset() == r.batch.From },
			)
			if !isSent || r.holder != 0 || m.isFinished(offset) || r.stored == Archiving || m.now < r.notBefore ||
				x.Deliveries != r.deliveries || x.Deliveries != r.count+1 || x.Deliveries > s.DeliveryLimit {
				t.Fatalf("at %v offset %d was delivered in %+v: %+v", m.now, offset, x, *r)
			}
			for earlier := range offset {
				e := &m.records[earlier]
				isPending := !m.isFinished(earlier) && !(e.isRemoved && e.stored == Archiving)
				if s.IsOrdered && r.key != NoKey && e.key == r.key && isPending {
					t.Fatalf("offset %d has passed %d", offset, earlier)
				}
			}
			r.holder, r.lockEnd = h, m.now+s.LockDuration
		}
	}
}

func (m *queueModel) Acknowledge(t *rapid.T) {
	first := m.p.Start() + rapid.Int64Range(0, 6).Draw(t, "first")
	types := rapid.SliceOfN(rapid.Int8Range(Gap, Renew), 1, 2).Draw(t, "types")
	m.acknowledge(t, Holder(rapid.IntRange(1, 2).Draw(t, "holder")), first, types...)
}

func (m *queueModel) acknowledge(t *rapid.T, h Holder, first int64, types ...int8) {
	end := first + int64(len(types))
	isOthers := func(r modelRecord) bool { return r.holder != h }
	isAllowed := end <= int64(len(m.records)) && !slices.ContainsFunc(m.records[first:end], isOthers)
	write, err := m.p.Acknowledge(m.now, h, []Acknowledgement{{first, end - 1, types}}, new(TypeCounts))
	if isAllowed != (err == nil) {
		t.Fatalf("offset %d, types %v: %v", first, types, err)
	}
	for offset := first; offset < end && isAllowed; offset++ {
		switch r := &m.records[offset]; types[offset-first] {
		case Renew:
			r.lockEnd = m.now + m.p.Settings.LockDuration
		case Release:
			m.release(r)
		case Reject:
			r.holder, r.mayFinish = 0, r.mayFinish || !m.p.Settings.HasDeadLetters
		default:
			r.holder, r.mayFinish, m.promised[offset] = 0, true, write
		}
	}
}

func (m *queueModel) release(r *modelRecord) {
	s := m.p.Settings
	r.holder, r.notBefore = 0, m.now+min(s.Backoff<<(r.deliveries-1), s.MaxBackoff)
	r.mayFinish = r.mayFinish || (r.deliveries == s.DeliveryLimit && !s.HasDeadLetters)
}

func (m *queueModel) releaseIf(condition func(*modelRecord) bool) {
	for i := range m.records {
		if r := &m.records[i]; r.holder != 0 && condition(r) {
			m.release(r)
		}
	}
}

func (m *queueModel) CloseSession(*rapid.T) {
	m.p.ReleaseAll(m.now, 1)
	m.releaseIf(func(r *modelRecord) bool { return r.holder == 1 })
}

func (m *queueModel) Tick(*rapid.T) {
	m.now += time.Second
	if at, any := m.p.NextTimer(); any && at <= m.now {
		m.p.HandleTimer(m.now)
	}
	m.releaseIf(func(r *modelRecord) bool { return r.lockEnd <= m.now })
}

func (m *queueModel) WriteDeadLetters(*rapid.T) {
	some := m.p.Rejected(2)
	for _, r := range some {
		m.records[r.Offset].mayFinish = true
	}
	m.p.Archive(some)
}

func (m *queueModel) LimitMemory(t *rapid.T) {
	m.p.Settings.MaxUnfinished = rapid.SampledFrom([]int{0, 0, 1, 5}).Draw(t, "unfinished")
	m.p.Shrink()
}

// Store completes the write in flight, and starts the next.
func (m *queueModel) Store(t *rapid.T) {
	if m.inFlight != nil {
		m.apply(t)
		m.p.Written()
	}
	if w, ok := m.p.StartWrite(); ok {
		m.inFlight = &w
	}
}

func (m *queueModel) apply(t *rapid.T) {
	w, finished := m.inFlight, int32(0)
	for _, x := range w.Ranges {
		for offset := x.First; offset <= x.Last; offset++ {
			m.records[offset].stored, m.records[offset].count = x.State, x.Deliveries
		}
	}
	for _, r := range m.records[w.Start:] {
		if r.stored.isFinal() {
			finished++
		}
	}
	if w.Start < m.start || w.Finished != finished {
		t.Fatalf("%+v after the start %d, with %d finished offsets", *w, m.start, finished)
	}
	m.start, m.inFlight = w.Start, nil
}

// ChangeLeader continues on a replica from which nothing was removed.
func (m *queueModel) ChangeLeader(t *rapid.T) {
	if m.inFlight != nil && rapid.Bool().Draw(t, "stored") {
		m.apply(t)
	}
	for i := range m.records {
		r := &m.records[i]
		if r.deliveries != r.count {
			r.notBefore = 0
		}
		r.holder, r.deliveries, r.isRemoved = 0, r.count, false
	}
	m.p, m.inFlight, m.logStart = NewPartition(m.now, m.p.Settings, m.start, m.storedRanges()), nil, 0
	clear(m.promised)
}

// LeaveAll continues with a new Partition on the same leader, as after the last consumer has left.
func (m *queueModel) LeaveAll(t *rapid.T) {
	if m.p.IsWriting() || m.p.Locked() > 0 {
		return
	}
	backoffs, _ := m.p.Backoffs(m.now)
	m.p = NewPartition(m.now, m.p.Settings, m.start, m.storedRanges())
	m.p.Resume(m.now, backoffs)
	clear(m.promised)
}

func (m *queueModel) storedRanges() (stored []Range) {
	for i, r := range m.records {
		if r.count > 0 || r.stored != Available {
			stored = appendRange(stored, Range{int64(i), int64(i), r.stored, r.count})
		}
	}
	return stored
}

// checkStoredSize counts the ranges as the share coordinator has them at most: adjacent finished ones are joined.
func (m *queueModel) checkStoredSize(t *rapid.T) {
	ranges := 0
	for i := m.start; i < int64(len(m.records)); i++ {
		isJoined := i > m.start && m.isFinished(i) && m.isFinished(i-1)
		if r := m.records[i]; (r.count > 0 || r.stored != Available) && !isJoined {
			ranges++
		}
	}
	const lastRecord = 2 // it is taken just below the limit
	if limit := m.p.Settings.MaxRanges; limit > 0 && ranges > limit+lastRecord {
		t.Fatalf("%d ranges are stored", ranges)
	}
}

func (m *queueModel) Check(t *rapid.T) {
	m.checkStoredSize(t)
	for i, r := range m.records {
		if m.isFinished(int64(i)) && !r.mayFinish {
			t.Fatalf("offset %d is lost: %+v", i, r)
		}
	}
	for _, offset := range slices.Sorted(maps.Keys(m.promised)) {
		if m.p.IsDurable(m.promised[offset]) && !m.isFinished(offset) {
			t.Fatalf("the acknowledgement of offset %d is not stored", offset)
		}
	}
	const roundedUp = 4
	if s := m.p.Settings; m.p.Locked()+m.p.Waiting() > s.MaxLocks+roundedUp+s.MaxWaiting {
		t.Fatalf("%d records are locked, and %d wait", m.p.Locked(), m.p.Waiting())
	}
}

// drain accepts all records.
func (m *queueModel) drain(t *rapid.T) {
	for round := 0; m.start < int64(len(m.records)); round++ {
		if round > 10*len(m.records) {
			t.Fatalf("no progress at offset %d", m.start)
		}
		m.acquire(t, 1, Budget{Records: 10, Bytes: 1000})
		for i, r := range m.records {
			if r.holder != 0 {
				m.acknowledge(t, r.holder, int64(i), Accept)
			}
		}
		m.WriteDeadLetters(t)
		m.Store(t)
		m.Tick(t)
	}
	m.Check(t)
	if len(m.p.entries)+len(m.p.lastOfKey) > 0 || m.p.blockedStored != 0 {
		t.Fatalf("state is left: %+v", m.p)
	}
}

func TestAPartitionKeepsItsGuaranteesAndFinishesEveryRecord(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := Settings{
			LockDuration: 3 * time.Second, MaxBackoff: 3 * time.Second, MayRenew: true,
			DeliveryLimit:  rapid.Int16Range(2, 5).Draw(t, "limit"),
			MaxLocks:       rapid.IntRange(1, 10).Draw(t, "locks"),
			MaxWaiting:     rapid.IntRange(1, 10).Draw(t, "waiting"),
			MaxRanges:      rapid.IntRange(0, 8).Draw(t, "ranges"),
			Backoff:        time.Duration(rapid.IntRange(0, 1).Draw(t, "backoff")) * time.Second,
			IsOrdered:      rapid.Bool().Draw(t, "ordered"),
			HasDeadLetters: rapid.Bool().Draw(t, "letters"),
		}
		m := &queueModel{p: NewPartition(0, s, 0, nil), promised: map[int64]uint64{}}
		actions := rapid.StateMachineActions(m)
		actions["Acquire2"], actions["Store2"], actions["Store3"] = m.Acquire, m.Store, m.Store
		for range 8 {
			t.Repeat(actions)
		}
		m.drain(t)
	})
}

func TestMergedDeliveriesAscendAndNeverOverlap(t *testing.T) {
	batch, _ := record.EmptyBatch(0, 9, 0)
	of := func(first, last int64) Delivery {
		return Delivery{[]Range{{First: first, Last: last}}, []record.Batch{batch}}
	}
	if d := of(4, 5).Merge(of(0, 1)); len(d.Batches) != 1 || len(d.Ranges) != 2 || d.Ranges[0].First != 0 {
		t.Errorf("two parts of a batch: %+v", d)
	}
	if d := of(4, 5).Merge(of(5, 6)); !slices.Equal(d.Ranges, of(5, 6).Ranges) {
		t.Errorf("a record that was acquired again: %+v", d)
	}
}
