package broker

// The coordinator of a group has its offsets, and the leaders of the partitions have the records. So each scrape
// sends requests to the leaders:
//
//	committed offsets --> positions, by leader --ConsumerLag--> high watermark, timestamp of the next batch
//
// A timestamp is kept until the group moves or the batch is deleted. So a group that has stopped causes no disk reads,
// and does not keep a log open.

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/group"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/metrics"
	"odradek/node/record"
	"odradek/node/replicas"
	"odradek/node/wire"
)

const (
	lagWait        = 2 * time.Second  // for all leaders; then the scrape continues without the missing lags
	lagTimeout     = 10 * time.Second // of one request
	slicePositions = 50               // in one request: each may read from the disk, beside appends
)

// lagLookups finds the lags of the groups of a shard, and keeps the results from one scrape to the next.
type lagLookups struct {
	machine *machine.Machine
	image   *meta.Image
	router  *router      // to the partitions of this node
	links   *brokerLinks // to other leaders
	quotas  *quotas      // see inSlices

	coordinators *coordinators // to share coordinators

	byPosition map[wire.LagPosition]*lagLookup // of the last scrape
	pending    map[int32]bool                  // leaders that have yet to respond; they get no other request

	hasPendingShares bool // lookups of a scrape for share groups are running
}

func newLagLookups(m *machine.Machine, r *router, links *brokerLinks, q *quotas) *lagLookups {
	return &lagLookups{machine: m, image: r.image, router: r, links: links, quotas: q, pending: map[int32]bool{}}
}

// lagLookup has the last result for a position.
type lagLookup struct {
	from          wire.LagPosition // where the search for a timestamp continues
	timestamp     int64            // negative: none was found
	highWatermark int64
	isCurrent     bool // the leader has responded during this scrape
}

// addMetrics adds the committed offsets of groups, and their lags.
func (ls *lagLookups) addMetrics(out *machine.Scrape, offsets []group.Offset) {
	lookups, byLeader := ls.planLookups(out, offsets)
	ls.awaitLookups(out, byLeader)
	var unknown int64
	for i, o := range offsets {
		l, partition := lookups[i], strconv.Itoa(int(o.Partition))
		out.Visited(1)
		out.Add(metrics.GroupOffset, o.Offset, o.Group, o.Topic, partition)
		if l == nil || !l.isCurrent {
			unknown++
			continue
		}
		out.Add(metrics.GroupLag, max(0, l.highWatermark-o.Offset), o.Group, o.Topic, partition)
		if seconds, ok := l.age(ls.machine.Now.Wall); ok {
			out.AddFloat(metrics.GroupLagSeconds, seconds, o.Group, o.Topic, partition)
		}
	}
	out.Add(metrics.UnknownLags, unknown)
}

// age returns the age of the next batch at a time in ms. It returns false if the batch has no timestamp.
func (l *lagLookup) age(now int64) (seconds float64, ok bool) {
	if l.from.Offset >= l.highWatermark {
		return 0, true
	}
	return float64(max(0, now-l.timestamp)) / 1000, l.timestamp >= 0
}

// planLookups returns the lookup for each offset, or nil if its partition has no leader. Groups at the same position
// share one.
func (ls *lagLookups) planLookups(
	out *machine.Scrape, offsets []group.Offset,
) (lookups []*lagLookup, byLeader map[int32][]*lagLookup) {
	lookups, byLeader = make([]*lagLookup, len(offsets)), map[int32][]*lagLookup{}
	planned := make(map[wire.LagPosition]*lagLookup, len(offsets))
	for i, o := range offsets {
		out.Visited(1)
		at, leader := ls.positionOf(o)
		if leader != meta.NoLeader && planned[at] == nil {
			planned[at] = ls.renew(at)
			byLeader[leader] = append(byLeader[leader], planned[at])
		}
		lookups[i] = planned[at]
	}
	ls.byPosition = planned
	return lookups, byLeader
}

// renew returns the lookup of the last scrape for a position, or a new one.
func (ls *lagLookups) renew(at wire.LagPosition) *lagLookup {
	l := ls.byPosition[at]
	if l == nil {
		return &lagLookup{from: at, timestamp: record.NoTimestamp}
	}
	l.isCurrent = false
	return l
}

// positionOf returns a committed offset as a position, and the leader of its partition.
func (ls *lagLookups) positionOf(o group.Offset) (at wire.LagPosition, leader int32) {
	t := ls.image.Topic(o.Topic)
	if t == nil || t.Partition(o.Partition) == nil {
		return at, meta.NoLeader
	}
	return wire.LagPosition{TopicID: t.ID, Partition: o.Partition, Offset: o.Offset}, t.Partition(o.Partition).Leader
}

// awaitLookups carries out lookups, and waits for them for at most lagWait.
func (ls *lagLookups) awaitLookups(out *machine.Scrape, byLeader map[int32][]*lagLookup) {
	if len(byLeader) == 0 {
		return
	}
	for _, leader := range slices.Sorted(maps.Keys(byLeader)) {
		if !ls.pending[leader] {
			ls.pending[leader] = true
			ls.machine.TakeTurn(wire.ConsumerLag, func() { ls.lookUpAt(leader, byLeader[leader]) })
		}
	}
	timedOut := false
	ls.machine.After(lagWait, func() { timedOut = true })
	_ = out.Task.Await(func() bool { return timedOut || len(ls.pending) == 0 }) // a cancelled scrape is dropped
}

// lookUpAt carries out lookups at one leader, in slices. It gives up if a request fails.
func (ls *lagLookups) lookUpAt(leader int32, lookups []*lagLookup) {
	finish := func() { delete(ls.pending, leader) }
	size := cmp.Or(ls.machine.Out.Knobs.SlicePositions, slicePositions)
	inSlices(ls.quotas, wire.ConsumerLag, lookups, size, func(some []*lagLookup, next func()) {
		positions := make([]wire.LagPosition, len(some))
		for i, l := range some {
			positions[i] = l.from
			positions[i].HasTimestamp = l.timestamp >= 0
		}
		ls.requestLags(leader, positions, func(results []wire.LagResult) {
			if len(results) != len(some) {
				finish()
				return
			}
			for i, l := range some {
				l.update(results[i])
			}
			next()
		})
	}, finish)
}

func (l *lagLookup) update(res wire.LagResult) {
	if res.ErrorCode != 0 {
		return
	}
	l.highWatermark, l.isCurrent = res.HighWatermark, true
	if l.timestamp < 0 || res.Offset != l.from.Offset {
		l.from.Offset, l.timestamp = res.Offset, res.Timestamp
	}
}

// requestLags sends positions to a leader, which may be this node. done gets nil if the request fails.
func (ls *lagLookups) requestLags(leader int32, positions []wire.LagPosition, done func([]wire.LagResult)) {
	if leader == ls.links.self {
		scatter(ls.router, positions, replicas.LagKey, newLagRequest, done)
		return
	}
	req := &wire.ConsumerLagRequest{Positions: positions}
	ls.links.to(leader, wire.ConsumerLag).Request(req, lagTimeout, func(resp kmsg.Response, err error) {
		if err != nil {
			done(nil)
			return
		}
		done(resp.(*wire.ConsumerLagResponse).Results)
	})
}
