package replicas

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/partition"
	"odradek/node/probe"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/loss"
	"odradek/node/storage/segment"
	"odradek/node/wire"
)

// repairReplicaID is the replica id in a Fetch request for a repair. Any replica serves it, like that
// of a consumer, and also sends records that it does not know to be committed. The broker epoch identifies the sender.
const repairReplicaID = -4

const (
	repairPeriod      = time.Second
	repairTimeout     = 10 * time.Second // for a response
	repairFetchBytes  = 8 << 20          // maximum of one fetch
	maxRepairBytes    = 256 << 20        // a larger range is repaired in several parts
	maxStoreAttempts  = 100              // to write the records, while the log is busy
	repairLogInterval = 60               // one of so many failures is logged
	maxRepairRounds   = 3                // of all other replicas, until a leader that cannot lead gives up
)

// repairer fetches damaged ranges of records from other replicas, over connections of its own:
//
//	source: Fetch as a consumer, until the range is complete -> Repairer.Repair
//	next source <- an error, or records that do not fit <------'
//
// The first source is the leader, then come the other replicas in the ISR, and last the object store. If none has the
// records any more, the leader replaces them by empty batches.
type repairer struct {
	shard           *shard
	active          *activeReplicas
	links           map[int32]*machine.Link
	found, repaired int
}

// repairStatus is what the repairer knows about a replica since its last successful repair.
type repairStatus struct {
	failures    int
	unfit       int                    // those of the failures for which the source had no records that fit
	unfitSince  time.Duration          // time of the first of those
	isCompacted bool                   // a source has sent records that cannot be used, because they are compacted
	sourceGaps  map[int32]record.Range // what other replicas lack of the range under repair, by broker id
}

// repair starts the repair of one range for each replica that has damaged ones. It is called
// periodically.
func (x *repairer) repair() {
	for r := range x.active.openLogs() {
		if damaged := r.log.DamagedRanges(); len(damaged) > 0 && !r.jobs.has(jobRepair) && !x.shard.stopping {
			x.startRepair(r, damaged[0])
		}
	}
}

// rangeRepair is the repair of one damaged range.
type rangeRepair struct {
	repairer *repairer
	replica  *Replica
	damaged  record.Range
	from     int64 // first offset of the range that is not deleted
	source   int32
	records  []byte
	next     int64 // next offset to be fetched
	lostFrom int64 // no replica has records from this offset on; -1: not known
	lostTo   int64 // no replica has the records of the range before this offset; 0: not known
}

// startRepair starts the repair of a range from the replica whose turn it is.
func (x *repairer) startRepair(r *Replica, where record.Range) {
	sources, from := x.sources(r.partition.State()), max(where.From, r.log.Start())
	if r.isUploaded(from) {
		sources = append(sources, storeSource)
	}
	if len(sources) == 0 {
		return
	}
	m := &rangeRepair{
		repairer: x,
		replica:  r,
		damaged:  where,
		from:     from,
		next:     from,
		lostFrom: -1,
		source:   sources[r.repairing.failures%len(sources)],
	}
	probe.When(r.partition.State().Leader == x.shard.nodeID(), "replicas: a leader repairs its log")
	probe.When(m.source == storeSource, "replicas: a log is repaired from the object store")
	r.jobs.add(jobRepair)
	if m.source == storeSource {
		m.download()
	} else {
		m.fetch()
	}
}

// sources returns the other replicas of a partition, in the order in which they are tried.
func (x *repairer) sources(s partition.State) []int32 {
	rank := func(id int32) int {
		switch {
		case id == s.Leader:
			return 0
		case slices.Contains(s.ISR, id):
			return 1
		}
		return 2
	}
	others := slices.DeleteFunc(slices.Clone(s.Replicas), func(id int32) bool { return id == x.shard.nodeID() })
	slices.SortStableFunc(others, func(a, b int32) int { return rank(a) - rank(b) })
	return others
}

// link returns the connection to a node.
func (x *repairer) link(node int32) *machine.Link {
	l := x.links[node]
	if l == nil {
		l = x.shard.newBrokerLink(node)
		x.links[node] = l
	}
	return l
}

// fetch fetches the next records of the range. The epoch of the record before them shows whether the
// logs agree up to there.
func (m *rangeRepair) fetch() {
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.ReplicaID = 17, repairReplicaID
	req.ReplicaState.ID = repairReplicaID
	req.ReplicaState.Epoch, _ = m.repairer.shard.brokerStatus(m.repairer.shard.nodeID())
	knobs := &m.repairer.shard.Out.Knobs
	req.MaxBytes, req.SessionEpoch = cmp.Or(knobs.RepairFetchBytes, repairFetchBytes), wire.FinalFetchEpoch
	p := kmsg.NewFetchRequestTopicPartition()
	p.Partition, p.FetchOffset, p.PartitionMaxBytes = m.replica.key.Index, m.next, req.MaxBytes
	if l := m.replica.log; m.next == m.damaged.From && m.next > l.Start() {
		p.LastFetchedEpoch = l.Epochs().EpochAt(m.next - 1)
	}
	req.Topics = []kmsg.FetchRequestTopic{
		{TopicID: m.replica.key.Topic, Partitions: []kmsg.FetchRequestTopicPartition{p}},
	}
	maxBytes, timeout := cmp.Or(knobs.RepairBytes, maxRepairBytes), cmp.Or(knobs.RepairTimeout, repairTimeout)
	m.repairer.link(m.source).Request(req, timeout, func(resp kmsg.Response, err error) {
		if err == nil {
			err = m.handle(resp.(*kmsg.FetchResponse))
		}
		switch {
		case err != nil && len(m.records) == 0:
			m.fail(err)
		case err != nil, m.next >= m.damaged.To, len(m.records) > maxBytes: // all of it, or the beginning
			m.store(maxStoreAttempts)
		default:
			m.fetch()
		}
	})
}

// Errors of a source.
var (
	errUnexpectedResponse = errors.New("the response does not match the request")
	errMissingRecords     = fmt.Errorf("%w: the replica does not have them", storage.ErrRepairMismatch)
)

// handle collects the batches of a response. If it has none, the source lacks them or does not know
// yet that they are committed.
func (m *rangeRepair) handle(resp *kmsg.FetchResponse) error {
	if resp.ErrorCode != 0 {
		return kerr.ErrorForCode(resp.ErrorCode)
	}
	if len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return errUnexpectedResponse
	}
	p := &resp.Topics[0].Partitions[0]
	switch {
	case p.ErrorCode == kerr.OffsetOutOfRange.Code:
		return errMissingRecords
	case p.ErrorCode == kerr.CorruptMessage.Code && p.DivergingEpoch.EndOffset > m.next:
		probe.Reach("replicas: the source of a repair has the same damage")
		return &segment.DamagedError{Range: record.Range{From: m.next, To: p.DivergingEpoch.EndOffset}}
	case p.ErrorCode != 0:
		return kerr.ErrorForCode(p.ErrorCode)
	case p.DivergingEpoch.EndOffset >= 0:
		return errMissingRecords
	}
	before := m.next
	for b, err := range record.Batches(p.RecordBatches) {
		if errors.Is(err, record.ErrTruncated) || m.next >= m.damaged.To {
			break
		}
		if err == nil {
			err = record.Check(b)
		}
		if err != nil {
			return err
		}
		m.records, m.next = append(m.records, b...), b.NextOffset()
	}
	if m.next <= before {
		return errMissingRecords
	}
	return nil
}

// write writes the records to the log, which verifies them.
func (m *rangeRepair) write(t *env.Task) error {
	if m.isPartlyLost() {
		return m.replica.log.Repairer().SplitDamage(t, m.damaged, m.lostFrom)
	}
	if m.lostTo > 0 {
		return m.replica.log.Repairer().ReplaceLost(t, m.damaged, m.lostTo)
	}
	return m.replica.log.Repairer().Repair(t, m.damaged, m.records)
}

// store calls write, until the log is not busy.
func (m *rangeRepair) store(attempts int) {
	r := m.replica
	if !r.state.isInService() {
		r.jobs.remove(jobRepair)
		return
	}
	m.repairer.shard.Start(m.write, func(err error) {
		busy := errors.Is(err, storage.ErrBusy) || errors.Is(err, env.ErrNoSpace)
		switch {
		case busy && attempts > 0:
			probe.Reach("replicas: a repair waits for a busy log or a full disk")
			m.repairer.shard.After(repairPeriod/10, func() { m.store(attempts - 1) })
		case err != nil:
			m.fail(err)
		default:
			m.finish()
		}
	})
}

// finish ends the repair of a range and starts the next one.
func (m *rangeRepair) finish() {
	r, s := m.replica, m.repairer.shard
	r.jobs.remove(jobRepair)
	r.repairing = repairStatus{}
	if m.lostTo > 0 {
		r.partition.FailWaiters(kerr.KafkaStorageError) // the lost records may be theirs
		if m.lostFrom >= 0 && m.replaceLastLost() {
			return
		}
	} else {
		m.repairer.repaired++
		s.Out.Logf(env.Info, "%s: records %d to %d were repaired from %s (%d ranges found, %d repaired)",
			r.Path(), m.from, m.next-1, m.sourceName(), m.repairer.found, m.repairer.repaired)
	}
	r.partition.LogRepaired(s.Now)
	r.notifyOwner()
	if more := r.log.DamagedRanges(); len(more) > 0 && !r.state.isRemoved() && !m.repairer.shard.stopping {
		m.repairer.startRepair(r, more[0]) // without waiting for the next period: there may be thousands
	}
}

// fail ends the attempt. The next round tries the next source.
func (m *rangeRepair) fail(err error) {
	r, status := m.replica, &m.replica.repairing
	r.jobs.remove(jobRepair)
	if !r.state.isInService() {
		return
	}
	status.failures++
	if status.failures%repairLogInterval == 1 {
		m.repairer.shard.Out.Logf(env.Warn,
			"%s: records %d to %d could not be repaired from %s: %v. The next replica is tried",
			r.Path(), m.damaged.From, m.damaged.To-1, m.sourceName(), err)
	}
	if m.source == storeSource {
		return
	}
	if errors.Is(err, storage.ErrRepairMismatch) {
		status.unfit++
		status.isCompacted = status.isCompacted || errors.Is(err, storage.ErrCompacted)
		if status.unfit == 1 {
			status.unfitSince = m.repairer.shard.Now.Mono
		}
	}
	m.escalate(err)
}

// escalate decides whether to do more after a failure than to wait for the next round. If no source has records
// that fit, a follower copies the whole log of its leader, and a leader leaves the ISR and then does the same.
func (m *rangeRepair) escalate(err error) {
	r, p, status := m.replica, m.replica.partition, &m.replica.repairing
	state := p.State()
	leads := state.Leader == m.repairer.shard.nodeID()
	attempts := maxRepairRounds * len(m.repairer.sources(state))
	noSourceFits := status.unfit >= attempts
	isNewGap := m.noteGap(err)
	commonEnd, isDamagedEverywhere := m.commonGap()
	lostFrom, blocksFollowers := m.firstLost()
	isLost := ((leads && isDamagedEverywhere) || (noSourceFits && blocksFollowers)) && !r.isUploaded(m.from)
	// What a member of the ELR lacks was never committed. The records after it must not be committed either,
	// and a producer's retry must not be taken for a duplicate.
	isUncommitted := isLost && len(state.ELR) > 0 && lostFrom >= p.HighWatermark()
	cannotLead := r.log.StateIncomplete() && status.failures >= attempts && state.NumElectable() > 1
	switch {
	case p.Loss().IsPending():
	case noSourceFits && m.source == state.Leader && errors.Is(err, storage.ErrRepairMismatch):
		// The leader has all committed records.
		r.handleLogFailure(fmt.Errorf("records %d to %d cannot be repaired: %w", m.damaged.From, m.damaged.To-1, err))
	case isLost && isDamagedEverywhere && !isUncommitted:
		m.replaceLost(commonEnd)
	case leads && (cannotLead || (noSourceFits && len(state.ISR) > 1) || isUncommitted):
		m.repairer.shard.Out.Logf(env.Error, "%s: no other replica has the damaged records. "+
			"This replica leaves the ISR and copies the log of the next leader", r.Path())
		p.Loss().Declare(loss.CannotRepair)
		r.notifyOwner()
		r.reportLoss()
	case isLost:
		m.lostFrom = lostFrom
		m.replaceLastLost()
	case leads && isNewGap:
		m.repairer.startRepair(r, m.damaged) // from the next source, without waiting for the next period
	}
}
