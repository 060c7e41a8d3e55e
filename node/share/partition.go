package share

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// Settings are the group configs that a Partition applies.
type Settings struct {
	LockDuration   time.Duration
	DeliveryLimit  int16
	MaxLocks       int
	MayRenew       bool
	HasDeadLetters bool

	IsOrdered  bool          // by key; it must not change
	Backoff    time.Duration // after the first delivery; 0: none
	MaxBackoff time.Duration
	MaxWaiting int // records that are neither locked nor finished

	MaxUnfinished int // records for which the broker has memory; 0: no limit
	MaxRanges     int // that the stored state may have; 0: no limit
}

// hasWindow reports whether MaxLocks limits the offsets after the start offset, as in Kafka, and not the locks.
func (s *Settings) hasWindow() bool { return !s.IsOrdered && s.Backoff == 0 }

// backoffAfter returns the time that a record waits after a number of deliveries.
func (s *Settings) backoffAfter(deliveries int16) time.Duration {
	wait, limit := s.Backoff, max(s.Backoff, s.MaxBackoff)
	for ; deliveries > 1 && wait > 0 && wait < limit; deliveries-- {
		wait *= 2
	}
	return min(wait, limit)
}

// Holder identifies a share session.
type Holder uint64

// phase is the state of a record in memory. doc.go has the transitions.
type phase uint8

const (
	blocked phase = iota
	ready
	delayed
	acquired
	releasing
	rejecting
	rejected
	finishing
	finished
	phaseCount
)

// entry is the state of one offset.
type entry struct {
	offset      int64
	key         Key
	successor   int64         // offset of the next entry with the same key; 0: none
	deadline    time.Duration // end of the lock, or of the backoff
	holder      Holder
	deliveries  int16
	rangeSize   uint16 // number of records that were first delivered together with it; see retryLimit
	phase       phase
	isExhausted bool // it has reached the delivery limit
}

// never is the deadline if there is none.
const never = time.Duration(math.MaxInt64)

// Partition is a share partition during one leader epoch.
//
// Invariants:
//   - entries ascend, are below next, and include each unfinished offset below next. The first one is not finished.
//   - counts has the number of entries in each phase, and blockedStored that of the blocked ones with deliveries.
//   - Of the unfinished entries of a key, all but the first are blocked. lastOfKey has the offset of the last.
//   - ahead ascends, and begins at or after next.
type Partition struct {
	Settings Settings

	entries   []entry
	counts    [phaseCount]int
	lastOfKey map[Key]int64
	next      int64         // first offset that was not taken from the log
	knownEnd  int64         // offset after the last batch that was used or stored
	ahead     []Range       // what earlier leaders have stored
	backoffs  Backoffs      // of these records
	deadline  time.Duration // no entry has an earlier one
	writes    writes

	blockedStored int
}

// NewPartition returns a partition with a stored state. The ranges must ascend and not overlap. It keeps the slice.
func NewPartition(now time.Duration, s Settings, start int64, stored []Range) *Partition {
	p := &Partition{
		Settings: s, lastOfKey: map[Key]int64{}, ahead: stored, backoffs: Backoffs{since: now}, deadline: never,
	}
	if len(stored) > 0 {
		p.knownEnd = stored[len(stored)-1].Last + 1
	}
	p.advance(start)
	return p
}

// Start returns the first offset that is not finished.
func (p *Partition) Start() int64 {
	if len(p.entries) > 0 {
		return p.entries[0].offset
	}
	return p.next
}

// Locked returns the number of records that are acquired, or whose acknowledgement is being written.
func (p *Partition) Locked() int {
	return p.counts[acquired] + p.counts[releasing] + p.counts[rejecting] + p.counts[finishing]
}

// Waiting returns the number of records that wait for their key, their backoff, a consumer, or their dead letter.
func (p *Partition) Waiting() int {
	return p.counts[blocked] + p.counts[ready] + p.counts[delayed] + p.counts[rejected]
}

// Unfinished returns the number of records that are locked or waiting.
func (p *Partition) Unfinished() int { return len(p.entries) - p.counts[finished] }

// IsOutOfMemory reports whether MaxUnfinished is reached.
func (p *Partition) IsOutOfMemory() bool {
	return p.Settings.MaxUnfinished > 0 && p.Unfinished() >= p.Settings.MaxUnfinished
}

// Shrink frees the memory that is left from a larger number of records.
func (p *Partition) Shrink() {
	p.entries, p.lastOfKey = slices.Clone(p.entries), map[Key]int64{}
	for _, e := range p.entries {
		if e.key != NoKey && e.phase != finished {
			p.lastOfKey[e.key] = e.offset
		}
	}
	p.writes.pending = slices.Clone(p.writes.pending)
	if p.IsDurable(p.writes.started) {
		p.writes.inFlight = nil
	}
}

// IsFull reports whether so many records wait that no further ones are taken from the log.
func (p *Partition) IsFull() bool {
	return p.IsOutOfMemory() || p.IsStateFull() || (!p.Settings.hasWindow() && p.Waiting() >= p.Settings.MaxWaiting)
}

// IsStateFull reports whether the stored state can reach MaxRanges, whatever the consumers do with the unfinished
// records. Each of them can be followed by a finished range. It can have a range of its own unless it is blocked, and
// a blocked record is unblocked only when another one is finished. So the sum grows only with records from the log.
func (p *Partition) IsStateFull() bool {
	ranges := 2*p.Unfinished() - p.counts[blocked] + p.blockedStored + len(p.ahead)
	return p.Settings.MaxRanges > 0 && ranges >= p.Settings.MaxRanges && p.Unfinished() > 0
}

// search returns the index of the first entry at or after an offset.
func (p *Partition) search(offset int64) int {
	if i := offset - p.Start(); i >= 0 && i < int64(len(p.entries)) && p.entries[i].offset == offset {
		return int(i)
	}
	i, _ := slices.BinarySearchFunc(p.entries, offset, func(e entry, x int64) int { return cmp.Compare(e.offset, x) })
	return i
}

// between returns the entries from one offset to another, both included.
func (p *Partition) between(first, last int64) []entry {
	return p.entries[p.search(first):p.search(last+1)]
}

func (p *Partition) setPhase(e *entry, to phase) {
	p.counts[e.phase]--
	p.counts[to]++
	e.phase = to
}

func (p *Partition) setDeadline(e *entry, at time.Duration) {
	e.deadline, p.deadline = at, min(p.deadline, at)
}

// advance moves next to an offset, and past the finished ranges that follow it.
func (p *Partition) advance(to int64) {
	p.next = to
	for ; len(p.ahead) > 0 && p.ahead[0].First <= p.next; p.ahead = p.ahead[1:] {
		r := &p.ahead[0]
		if r.Last >= p.next && !r.State.isFinal() {
			r.First = p.next
			return
		}
		p.next = max(p.next, r.Last+1)
	}
}

// add appends the entry for the next offset, with the state that an earlier leader has stored for it.
func (p *Partition) add(now time.Duration, key Key) *entry {
	p.entries = append(p.entries, entry{offset: p.next, key: key, phase: blocked})
	p.counts[blocked]++
	e := &p.entries[len(p.entries)-1]
	if len(p.ahead) > 0 && p.ahead[0].First == e.offset {
		p.restore(now, e, p.ahead[0])
	}
	if e.deliveries > 0 {
		p.blockedStored++
	}
	p.advance(e.offset + 1)
	if key != NoKey {
		previous, isBusy := p.lastOfKey[key]
		p.lastOfKey[key] = e.offset
		if isBusy {
			p.entries[p.search(previous)].successor = e.offset
			return e
		}
	}
	p.unblock(e)
	return e
}

// restore sets the stored state of a new entry.
func (p *Partition) restore(now time.Duration, e *entry, stored Range) {
	e.deliveries = stored.Deliveries
	e.rangeSize = uint16(min(stored.Last-stored.First, maxLocks) + 1)
	switch {
	case stored.State == Archiving:
		e.deadline, e.isExhausted = never, e.deliveries >= p.Settings.DeliveryLimit
	case e.deliveries > 0 && p.Settings.Backoff > 0:
		if end := p.backoffs.endOf(e.offset, p.Settings.backoffAfter(e.deliveries)); end > now {
			e.deadline = end
		}
	}
}

// unblock is called for an entry that is the first of its key and not locked. Its deadline says when it may be
// delivered: 0 for at once.
func (p *Partition) unblock(e *entry) {
	if e.phase == blocked && e.deliveries > 0 {
		p.blockedStored--
	}
	switch e.deadline {
	case 0:
		p.setPhase(e, ready)
	case never:
		p.setPhase(e, rejected)
	default:
		p.setPhase(e, delayed)
		p.setDeadline(e, e.deadline)
	}
}

// finish ends an entry that is not blocked, and unblocks the next one of its key.
func (p *Partition) finish(e *entry) {
	p.setPhase(e, finished)
	switch {
	case e.successor != 0:
		p.unblock(&p.entries[p.search(e.successor)])
	case e.key != NoKey:
		delete(p.lastOfKey, e.key)
	}
}

// removeFinished removes the finished entries at the beginning, and the others once they are the majority.
func (p *Partition) removeFinished() {
	if 2*p.counts[finished] > len(p.entries) {
		p.entries = slices.DeleteFunc(p.entries, func(e entry) bool { return e.phase == finished })
		p.counts[finished] = 0
	}
	for len(p.entries) > 0 && p.entries[0].phase == finished {
		p.entries = p.entries[1:]
		p.counts[finished]--
	}
}

// timerSlack is the least time between two passes of HandleTimer over all entries.
const timerSlack = 5 * time.Millisecond

// NextTimer returns the time for the next call of HandleTimer; false: none.
func (p *Partition) NextTimer() (at time.Duration, any bool) {
	return p.deadline, p.counts[acquired]+p.counts[delayed] > 0
}

// HandleTimer ends the locks and backoffs that are due, and returns the number of these locks.
func (p *Partition) HandleTimer(now time.Duration) (expired int) {
	if now < p.deadline {
		return 0
	}
	p.deadline = never
	for i := range p.entries {
		switch e := &p.entries[i]; {
		case e.phase != acquired && e.phase != delayed:
		case e.deadline > now:
			p.deadline = min(p.deadline, max(e.deadline, now+timerSlack))
		case e.phase == delayed:
			p.setPhase(e, ready)
		default:
			p.release(now, e)
			expired++
		}
	}
	return expired
}
