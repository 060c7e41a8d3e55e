package delivery

import (
	"maps"
	"slices"
	"strconv"

	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/metrics"
	"odradek/node/replicas"
	"odradek/node/share"
)

// stats are the counters of the share partitions of a shard.
type stats struct {
	acknowledgements               share.TypeCounts
	expiredLocks                   int64
	deadLetters, failedDeadLetters int64
	loadTimes                      metrics.Durations
}

// countRead adds a result to the traffic of its topic.
func (ps *Partitions) countRead(r *Result) {
	read := replicas.ReadResult{Code: r.FetchCode}
	for _, b := range r.Batches {
		read.Slice.Size += len(b)
	}
	ps.replicas.CountRead(r.Key, &replicas.Reader{ReplicaID: -1}, &read)
}

// AddMetrics adds the metrics of the sessions.
func (ss *Sessions) AddMetrics(out *machine.Scrape) {
	out.Add(metrics.ShareSessions, int64(len(ss.byMember)))
	out.Add(metrics.ShareSessionPartitions, int64(ss.parts))
}

// AddMetrics adds the metrics of the share partitions. isLabel reports whether a group id can be a label.
func (ps *Partitions) AddMetrics(out *machine.Scrape, isLabel func(group string) bool) {
	for i, name := range []string{"Accept", "Release", "Reject", "Renew"} {
		out.Add(metrics.ShareAcknowledgements, ps.stats.acknowledgements[int(share.Accept)+i], name)
	}
	out.Add(metrics.ShareExpiredLocks, ps.stats.expiredLocks)
	out.Add(metrics.DeadLetters, ps.stats.deadLetters)
	out.Add(metrics.FailedDeadLetters, ps.stats.failedDeadLetters)
	out.AddDurations(metrics.ShareLoadTime, ps.Now.Mono, &ps.stats.loadTimes)

	var full, failing int64
	listed := 0
	for _, key := range slices.SortedFunc(maps.Keys(ps.leaders), meta.PartitionKey.Compare) {
		leaders := slices.DeleteFunc(ps.leadersOf(key), func(l *leader) bool { return l.state == nil })
		for _, l := range leaders {
			full += metrics.One(l.state.IsFull())
			failing += metrics.One(l.deadLetters.pause > 0)
			if listed == out.Limit || !isLabel(l.key.Group) {
				out.AddOmitted("share partitions", 1)
				continue
			}
			listed++
			labels := []string{l.key.Group, l.replica.Topic(), strconv.Itoa(int(key.Index))}
			out.Add(metrics.ShareInFlight, int64(l.state.Unfinished()), labels...)
			out.Add(metrics.ShareWaiting, int64(l.state.Waiting()), labels...)
		}
		out.Visited(1 + len(leaders))
	}
	out.Add(metrics.ShareFullPartitions, full)
	out.Add(metrics.DeadLetterFailingPartitions, failing)
}
