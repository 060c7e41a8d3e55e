package lookups

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/node/record"
	"odradek/sim/exemption"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// replicaFetcher has one fetch session at a time, with any node, whether that leads or follows. It adds and removes
// partitions, seeks, and changes the limits. It checks each response against the state that the session must have.
type replicaFetcher struct {
	*lookups
	client     *client.Client
	node       int
	request    kmsg.FetchRequest // without partitions
	parts      []*sessionPartition
	compressor *record.Compressor
}

// sessionPartition is a partition of a fetch session.
type sessionPartition struct {
	kafka.Partition
	sent        kmsg.FetchRequestTopicPartition  // the last request
	got         kmsg.FetchResponseTopicPartition // the last response
	next        int64                            // offset to fetch next
	knownEnd    int64                            // of the log, when the last request was sent
	hasResponse bool
	diverges    bool // the request names an epoch that the record before its offset lacks
}

// run sends one request after the other.
func (f *replicaFetcher) run(s *client.Script) {
	f.restart(f.RandomNode())
	for {
		f.pause(s)
		f.fetch(s)
	}
}

// restart begins a new session.
func (f *replicaFetcher) restart(node int) {
	rng, req := f.World.Rand, kmsg.NewFetchRequest()
	req.Version, req.IsolationLevel, req.SessionEpoch = f.RandomVersion(&req, 11), int8(rng.IntN(2)), 0
	if rng.IntN(2) == 0 {
		req.Rack = f.Params.Lookups.RackOf(f.RandomNode())
	}
	if node == f.node {
		req.SessionID = f.request.SessionID // ends it
	}
	f.node, f.request, f.parts = node, req, nil
}

// fetch sends the next request of the session.
func (f *replicaFetcher) fetch(s *client.Script) {
	rng, req := f.World.Rand, f.request
	req.MaxBytes = world.OneOf[int32](rng, 0, 300, 3000, 1<<20)
	req.MinBytes, req.MaxWaitMillis = world.OneOf[int32](rng, 0, 1, 1, 2000), rng.Int32N(50)
	for _, t := range f.partitions {
		f.changePartition(&req, t)
	}
	for _, p := range f.parts {
		p.knownEnd = f.KnownEnds[p.Partition]
	}
	isWrong := req.SessionEpoch > 1 && rng.IntN(20) == 0
	if isWrong {
		req.SessionEpoch += world.OneOf[int32](rng, -1, 1)
	}
	sentAt := f.World.Now()
	resp, err := s.Call(f.client, f.node, &req)
	got, _ := resp.(*kmsg.FetchResponse)
	switch {
	case err != nil || got.ErrorCode != 0:
		f.restart(f.RandomNode())
	case isWrong:
		f.ReportError("node %d accepts epoch %d in a fetch session that is at %d",
			f.node+1, req.SessionEpoch, f.request.SessionEpoch)
		f.restart(f.RandomNode())
	default:
		f.checkWait(&req, got, f.World.Now()-sentAt)
		f.handleResponse(&req, got)
	}
}

// checkWait reports an error if a response with nothing to act on comes before the wait is over.
func (f *replicaFetcher) checkWait(req *kmsg.FetchRequest, resp *kmsg.FetchResponse, waited time.Duration) {
	for _, t := range resp.Topics {
		for _, x := range t.Partitions {
			if x.ErrorCode != 0 || len(x.RecordBatches) > 0 ||
				x.PreferredReadReplica >= 0 || x.DivergingEpoch.EndOffset >= 0 {
				return
			}
		}
	}
	mustWait := req.MinBytes > 0 && len(f.parts) > 0 && resp.ThrottleMillis == 0
	if mustWait && waited.Milliseconds() < int64(req.MaxWaitMillis) && !f.hasFastClock() {
		f.ReportError("node %d returns no records after %v, but the fetch may wait for %d ms",
			f.node+1, waited, req.MaxWaitMillis)
	}
}

// hasFastClock reports whether the timers of the session's node may fire early.
func (f *replicaFetcher) hasFastClock() bool {
	isFast := func(x faults.Fault) bool { return x.Kind == faults.Drift && x.On == f.node && x.Delay > 0 }
	return f.Exempts(exemption.FastClock, slices.ContainsFunc(f.Plan, isFast))
}

// changePartition adds a partition to the session, removes it, moves its offset, or leaves it as it is.
func (f *replicaFetcher) changePartition(req *kmsg.FetchRequest, t kafka.Partition) {
	rng := f.World.Rand
	i := slices.IndexFunc(f.parts, func(p *sessionPartition) bool { return p.Partition == t })
	switch {
	case i < 0 && (req.SessionEpoch == 0 || rng.IntN(8) == 0):
		f.parts = append(f.parts, &sessionPartition{Partition: t})
		f.seek(req, f.parts[len(f.parts)-1], max(f.KnownEnds[t]-rng.Int64N(20), 0))
	case i < 0:
	case f.parts[i].got.ErrorCode != 0 || rng.IntN(12) == 0:
		kafka.AddForgottenPartition(req, t)
		f.parts = slices.Delete(f.parts, i, i+1)
	case rng.IntN(8) == 0 || f.parts[i].diverges:
		f.seek(req, f.parts[i], rng.Int64N(f.KnownEnds[t]+1))
	case f.parts[i].next != f.parts[i].sent.FetchOffset && rng.IntN(6) > 0:
		f.seek(req, f.parts[i], f.parts[i].next)
	}
}

// seek puts a partition into the request, with a new offset.
func (f *replicaFetcher) seek(req *kmsg.FetchRequest, p *sessionPartition, offset int64) {
	rng := f.World.Rand
	kafka.AddFetchPartition(req, p.Partition, offset, -1,
		world.OneOf[int32](rng, 0, 200, 2000, 1<<14))
	t := &req.Topics[slices.IndexFunc(req.Topics, func(t kmsg.FetchRequestTopic) bool { return t.Topic == p.Topic })]
	x := &t.Partitions[len(t.Partitions)-1]
	p.diverges = false
	if b := f.knownLogs[p.Partition].at(offset - 1); b != nil && req.Version >= 12 && rng.IntN(3) == 0 {
		x.LastFetchedEpoch = b.PartitionLeaderEpoch()
		p.diverges = x.LastFetchedEpoch > 0 && rng.IntN(3) == 0
	}
	if p.diverges {
		x.LastFetchedEpoch--
	}
	p.sent, p.next = *x, offset
}

// handleResponse checks a response without a global error, and chooses the session of the next request.
func (f *replicaFetcher) handleResponse(req *kmsg.FetchRequest, resp *kmsg.FetchResponse) {
	size, nextNode := 0, -1
	for _, t := range resp.Topics {
		for _, x := range t.Partitions {
			i := slices.IndexFunc(f.parts, func(p *sessionPartition) bool {
				return p.Index == x.Partition && (p.Topic == t.Topic || p.TopicID == t.TopicID)
			})
			if i < 0 {
				f.ReportError("node %d returns a partition that is not in the fetch session", f.node+1)
				continue
			}
			f.parts[i].got, f.parts[i].hasResponse = x, true
			f.report(f.parts[i], f.checkPartition(f.parts[i], int(req.MaxBytes)-size, size == 0))
			size += len(x.RecordBatches)
			nextNode = max(nextNode, kafka.NodeIndex(x.PreferredReadReplica, 0))
		}
	}
	for _, p := range f.parts {
		f.report(p, f.checkProgress(p, size == 0 && resp.ThrottleMillis == 0))
	}
	switch {
	case nextNode >= 0 && nextNode < len(f.Nodes):
		f.restart(nextNode)
	case resp.SessionID == 0 || f.World.Rand.IntN(15) == 0:
		f.restart(f.RandomNode())
	default:
		f.request.SessionID = resp.SessionID
		f.request.SessionEpoch++
	}
}

func (f *replicaFetcher) report(p *sessionPartition, problem string) {
	if problem != "" {
		f.ReportError("at %v a fetch of offset %d of %v from node %d, with isolation level %d, %s",
			f.World.Now(), p.sent.FetchOffset, p.ForChecker(), f.node+1, f.request.IsolationLevel, problem)
	}
}

// mayWaitForStore reports whether a partition may have no result yet, because it needs the object store.
func (f *replicaFetcher) mayWaitForStore(p *sessionPartition) bool {
	im := f.World.NewestImage()
	if !f.Params.IsTiered() || im == nil || im.TopicByID(p.TopicID) == nil {
		return f.Params.IsTiered()
	}
	return p.diverges || p.sent.FetchOffset <= im.TopicByID(p.TopicID).RemoteLog(p.Index).End()
}

// limit returns the offset up to which the node lets the session read.
func (f *replicaFetcher) limit(p *sessionPartition) int64 {
	if f.request.IsolationLevel == 1 {
		return p.got.LastStableOffset
	}
	return p.got.HighWatermark
}

// checkPartition returns what is wrong with the response for a partition, or "". room is what earlier partitions
// have left of the response's size; isFirst says that they have no records.
func (f *replicaFetcher) checkPartition(p *sessionPartition, room int, isFirst bool) string {
	x, offset, racks := &p.got, p.sent.FetchOffset, f.Params.Lookups
	hasDiverged := x.DivergingEpoch.EndOffset >= 0
	switch preferred := kafka.NodeIndex(x.PreferredReadReplica, 0); {
	case x.ErrorCode != 0:
		return ""
	case x.LogStartOffset > x.LastStableOffset || x.LastStableOffset > x.HighWatermark:
		return fmt.Sprintf("has the start %d, last stable offset %d and high watermark %d",
			x.LogStartOffset, x.LastStableOffset, x.HighWatermark)
	case preferred >= 0 && (racks.RackOf(preferred) != f.request.Rack || racks.RackOf(f.node) == f.request.Rack):
		return fmt.Sprintf("for the rack %q is directed to node %d", f.request.Rack, preferred+1)
	case preferred >= 0:
		return ""
	case !hasDiverged && len(x.RecordBatches) == 0 && f.mayWaitForStore(p):
	case offset > x.LogStartOffset && offset <= x.HighWatermark && hasDiverged != p.diverges:
		return fmt.Sprintf("after epoch %d has the diverging epoch %+v", p.sent.LastFetchedEpoch, x.DivergingEpoch)
	case offset < x.LogStartOffset && !hasDiverged:
		return fmt.Sprintf("succeeds, but the log begins at %d", x.LogStartOffset)
	}
	at, start, lastStable, end := p.Partition, x.LogStartOffset, x.LastStableOffset, x.HighWatermark
	wasDamaged := f.Nodes[f.node].WasDamaged()
	f.checks = append(f.checks, func() { // a follower knows no transactions in its damaged ranges, and serves none
		limit := f.knownLogs[at].maxLastStable(start, end)
		if lastStable > limit && !f.Exempts(exemption.IncompleteState, wasDamaged) {
			f.ReportError("%v had the last stable offset %d, but a transaction was open at %d",
				at.ForChecker(), lastStable, limit)
		}
	})
	return f.checkBatches(p, min(room, int(p.sent.PartitionMaxBytes)), isFirst)
}

// checkBatches returns what is wrong with the batches of a partition, or "". Only the first batch of a response may
// exceed the size limit (KIP-74).
func (f *replicaFetcher) checkBatches(p *sessionPartition, maxBytes int, isFirst bool) string {
	data, next, filter := p.got.RecordBatches, p.sent.FetchOffset, kafka.NewAbortedFilter(&p.got)
	for b, err := range record.Batches(data) {
		if err != nil || record.Check(b) != nil { // cut off by the size limit, or damaged
			break
		}
		switch {
		case len(data) > maxBytes && !(isFirst && len(data) == len(b)):
			return fmt.Sprintf("returns %d bytes, but the limit is %d", len(data), maxBytes)
		case b.Count() == 0: // its records are lost on all replicas
			return ""
		case b.BaseOffset() > next || b.NextOffset() <= next || b.BaseOffset() >= f.limit(p):
			return fmt.Sprintf("returns the batch at offset %d after %d, and the limit is %d",
				b.BaseOffset(), next, f.limit(p))
		}
		f.noteBatch(f.client.Name, p.Partition, b, f.compressor)
		if isRemoved := filter.Removes(b); f.request.IsolationLevel == 1 && b.IsTransactional() && !b.IsControl() {
			f.checkAborted(p, b.BaseOffset(), isRemoved)
		}
		next = b.NextOffset()
	}
	p.next = next
	return ""
}

// checkAborted checks, when the log is known, that a response has listed the transaction of a batch as aborted if and
// only if its marker says so. Unlike consumers, this client also begins to read in the middle of transactions.
func (f *replicaFetcher) checkAborted(p *sessionPartition, offset int64, isListed bool) {
	at, from, node := p.Partition, p.sent.FetchOffset, f.node+1
	f.checks = append(f.checks, func() {
		if marker, isKnown := f.knownLogs[at].markerOf(offset); isKnown && (marker == record.Abort) != isListed {
			f.ReportError("a fetch of offset %d of %v from node %d lists the batch at %d as aborted: %t; "+
				"its marker says the opposite", from, at.ForChecker(), node, offset, isListed)
		}
	})
}

// checkProgress returns what the node has withheld from the session, or "". A partition that is not in a response has
// its previous offsets.
func (f *replicaFetcher) checkProgress(p *sessionPartition, isEmpty bool) string {
	switch x := &p.got; {
	case !p.hasResponse:
		return "has no response, although the partition is new in the session"
	case x.ErrorCode != 0 || x.PreferredReadReplica >= 0 || x.DivergingEpoch.EndOffset >= 0:
	case isEmpty && p.sent.FetchOffset < f.limit(p) && !f.mayWaitForStore(p):
		return fmt.Sprintf("returns no records, although it may read up to %d", f.limit(p))
	case x.HighWatermark < p.knownEnd && !f.MayBeDeposed():
		return fmt.Sprintf("leaves the session at the high watermark %d, but clients have seen %d",
			x.HighWatermark, p.knownEnd)
	}
	return ""
}
