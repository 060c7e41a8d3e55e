package replicas

import (
	"errors"
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/segment"
)

// The same records may be damaged on all replicas. Each source of a repair then says where its own
// damage ends, and the leader gives up only the records that all of them lack:
//
//	leader      |######################|
//	source 1 |##############|
//	source 2    |##################|
//	            | empty batch | repaired
//
// A compacted range cannot be repaired in place. If no follower gets past it, the leader gives up the records from
// the highest offset on that one of them waits for. That follower can then join the ISR, and the leader copies its log:
//
//	leader      |######################|
//	follower    ----------| empty batch

// describeDamage sets the result of a repair's fetch if the records are damaged here too: the error
// CORRUPT_MESSAGE, and the end of the damage as that of the diverging epoch. Damage that is not known
// yet is found for the next attempt.
func (res *ReadResult) describeDamage(r *Replica, reader *Reader, offset int64) (isDamaged bool) {
	if r.log == nil {
		return false
	}
	for _, d := range r.log.DamagedRanges() {
		if d.From <= offset && offset < d.To {
			res.Code, res.Diverged, res.Epoch, res.End = kerr.CorruptMessage.Code, true, -1, d.To
			r.partition.Leader().NoteCommonDamage(r.s.Now, reader.BrokerEpoch, offset)
			return true
		}
	}
	r.Verify(offset)
	return false
}

// endless is the end of the gap of a source whose log does not have the records at all.
const endless = math.MaxInt64

// noteGap notes which records the source lacks, if its error says so. It reports whether the source
// was not known to lack them.
func (m *rangeRepair) noteGap(err error) (isNew bool) {
	r, gap := m.replica, record.Range{From: m.from, To: endless}
	var damaged *segment.DamagedError
	switch {
	case errors.As(err, &damaged):
		gap = damaged.Range
	case err != errMissingRecords:
		return false
	}
	if r.repairing.sourceGaps == nil {
		r.repairing.sourceGaps = map[int32]record.Range{}
	}
	isNew = r.repairing.sourceGaps[m.source] != gap
	r.repairing.sourceGaps[m.source] = gap
	return isNew
}

// commonGap returns the offset up to which no replica has the records of the range. ok is false
// unless all other replicas have said that they lack the first one. If none of them has it damaged,
// their fetches decide (see HasOnlyCopy), unless they cannot fetch from this incomplete log and no other
// replica can take over.
func (m *rangeRepair) commonGap() (end int64, ok bool) {
	end = endless
	state := m.replica.partition.State()
	for _, source := range m.repairer.sources(state) {
		gap, isKnown := m.replica.repairing.sourceGaps[source]
		if !isKnown || gap.From != m.from {
			return 0, false
		}
		end = min(end, gap.To)
	}
	isStuck := m.replica.log.StateIncomplete() && state.NumElectable() == 1
	return min(end, m.damaged.To), end != endless || isStuck
}

// firstLost returns the offset from which on no follower can contribute damaged records. blocksFollowers is false
// unless all of them wait for such records.
func (m *rangeRepair) firstLost() (offset int64, blocksFollowers bool) {
	r, status := m.replica, &m.replica.repairing
	offset, isKnown := r.partition.Leader().HighestRequested(status.unfitSince)
	contains := func(d record.Range) bool { return d.From <= offset && offset < d.To }
	if status.isCompacted && isKnown && offset > m.from && slices.ContainsFunc(r.log.DamagedRanges(), contains) {
		return offset, true
	}
	return m.from, r.partition.Leader().HasOnlyCopy(m.from, status.unfitSince)
}

// isPartlyLost reports whether the range has to be split, because only its end is lost.
func (m *rangeRepair) isPartlyLost() bool { return m.lostFrom > max(m.damaged.From, m.from) }

// replaceLastLost replaces the last damaged range from lostFrom on. It returns false if there is none.
func (m *rangeRepair) replaceLastLost() bool {
	all := m.replica.log.DamagedRanges()
	if len(all) == 0 || all[len(all)-1].To <= m.lostFrom {
		return false
	}
	m.damaged = all[len(all)-1]
	m.replaceLost(m.damaged.To)
	return true
}

// replaceLost replaces the records of the range before an offset by empty batches.
func (m *rangeRepair) replaceLost(end int64) {
	r := m.replica
	m.lostTo = end
	r.jobs.add(jobRepair)
	if !m.isPartlyLost() {
		m.repairer.shard.Out.Logf(env.Error, "%s: records %d to %d are lost: they are damaged, and no other replica "+
			"has them. Consumers skip these offsets", r.Path(), max(m.damaged.From, m.from), end-1)
	}
	m.store(maxStoreAttempts)
}
