package meta

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// If the same accident hits all replicas of a partition, all of them leave ISR and ELR, although some
// may have every record. So brokers report where their logs of partitions without a leader end, and an
// unclean election chooses by last epoch and then by end, as the unclean recovery of KIP-966 does.

// logEndsTag is a tagged field that Odradek adds to BrokerHeartbeat. For each LogEnd it has:
//
//	uuid topic | int32 partition | int32 leader epoch | int32 last epoch | int64 end offset
const logEndsTag = 20030

// LogEnd is the end of a replica's log while its partition has no leader.
type LogEnd struct {
	Key         PartitionKey
	LeaderEpoch int32 // of the partition; the report is void in any other
	LastEpoch   int32 // of the last record; -1: there is none
	Offset      int64 // after the last record; -1: the log cannot be used
}

// compare orders two logs of a partition. The greater one has all committed records of the other.
func (e LogEnd) compare(o LogEnd) int {
	return cmp.Or(cmp.Compare(e.LastEpoch, o.LastEpoch), cmp.Compare(e.Offset, o.Offset))
}

// AddLogEnds adds reports to a heartbeat. The field is added even without any: it distinguishes this
// broker from one that cannot report.
func AddLogEnds(req *kmsg.BrokerHeartbeatRequest, all []LogEnd) {
	var b []byte
	for _, e := range all {
		b = kbin.AppendInt32(kbin.AppendUuid(b, e.Key.Topic), e.Key.Index)
		b = kbin.AppendInt64(kbin.AppendInt32(kbin.AppendInt32(b, e.LeaderEpoch), e.LastEpoch), e.Offset)
	}
	req.UnknownTags.Set(logEndsTag, b)
}

// noteLogEnds keeps the reports of a heartbeat, in place of those of the previous one.
func (s *brokerSession) noteLogEnds(req *kmsg.BrokerHeartbeatRequest) {
	s.logEnds, s.cannotReport = nil, true
	req.UnknownTags.Each(func(key uint32, value []byte) {
		if key != logEndsTag {
			return
		}
		s.logEnds, s.cannotReport = map[PartitionKey]LogEnd{}, false
		for r := (kbin.Reader{Src: value}); len(r.Src) > 0; {
			e := LogEnd{PartitionKey{r.Uuid(), r.Int32()}, r.Int32(), r.Int32(), r.Int64()}
			if r.Ok() {
				s.logEnds[e.Key] = e
			}
		}
	})
}

// HasNoEligibleReplica reports whether no replica is known to have all committed records, so that only
// an unclean election gives the partition a leader.
func (p *Partition) HasNoEligibleReplica() bool {
	return p.Leader == NoLeader && len(p.ISR)+len(p.ELR) == 0
}

// reportedEnd returns the current report of a broker. Without one it returns the least of all ends.
func (all *brokerSessions) reportedEnd(broker int32, t *Topic, p *Partition) (end LogEnd, ok bool) {
	if s := all.byID[broker]; s != nil {
		end, ok = s.logEnds[PartitionKey{t.ID, p.Index}]
	}
	if !ok || end.LeaderEpoch != p.LeaderEpoch {
		return LogEnd{LastEpoch: -1, Offset: -1}, false
	}
	return end, true
}

// awaitsReport reports whether a broker has a session, and is still to report the end of its log.
func (all *brokerSessions) awaitsReport(broker int32, t *Topic, p *Partition) bool {
	s := all.byID[broker]
	_, hasReported := all.reportedEnd(broker, t, p)
	return !hasReported && s != nil && !s.cannotReport
}

// awaitedReplica returns an available replica of a partition whose report an unclean election should
// wait for, or NoLeader.
func (d *draft) awaitedReplica(t *Topic, p *Partition) int32 {
	if p.Leader != NoLeader || len(p.Replicas) == 1 {
		return NoLeader
	}
	for _, id := range p.Replicas {
		if d.sessions.awaitsReport(id, t, p) && d.isAvailable(stateOf(p), id) {
			return id
		}
	}
	return NoLeader
}

// AwaitsLogEnds reports whether an election that is requested now would be refused for a partition,
// because a replica has not reported the end of its log.
func (c *Controller) AwaitsLogEnds(req *kmsg.ElectLeadersRequest) bool {
	if req.ElectionType != uncleanElection {
		return false
	}
	d := c.draft()
	for t := range c.image.Topics() {
		if slices.ContainsFunc(t.Partitions, func(p Partition) bool { return d.awaitedReplica(t, &p) != NoLeader }) {
			return true
		}
	}
	return false
}

// PartitionsWithoutEligibleReplica returns how many partitions need an unclean election, and the name
// of the first one.
func (im *Image) PartitionsWithoutEligibleReplica() (count int, first string) {
	for t, p := range im.LeaderlessPartitions() {
		if !p.HasNoEligibleReplica() {
			continue
		}
		count++
		if count == 1 {
			first = fmt.Sprintf("%s-%d", t.Name, p.Index)
		}
	}
	return count, first
}
