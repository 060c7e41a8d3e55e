package metalog

import (
	"time"

	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/metrics"
)

// counters are the events that the log counts for its metrics.
type counters struct {
	uncleanElections                         int64
	sent, sentBytes, received, receivedBytes int64         // frames of the quorum
	appended, fetched                        metrics.Meter // records
}

// countCommitted counts committed records.
func (c *counters) countCommitted(now time.Duration, records []meta.Record, isLeading bool) {
	if !isLeading {
		c.fetched.Add(now, int64(len(records)))
		return
	}
	c.appended.Add(now, int64(len(records)))
	for _, r := range records {
		c.uncleanElections += metrics.One(meta.IsUncleanElection(r))
	}
}

// AddMetrics adds the versions, the state of the quorum and its traffic.
func (l *Log) AddMetrics(out *machine.Scrape) {
	out.Add(metrics.BuildInfo, 1, l.node.Config.Release)
	out.Add(metrics.SupportedLevel, int64(meta.SupportedLevel(l.node.Config)))
	out.Add(metrics.FinalizedLevel, int64(l.node.Image.Level()))
	if log := l.Replica.current(); log != nil {
		status := log.Status()
		out.Add(metrics.QuorumState, 1, l.stateName())
		out.Add(metrics.QuorumLeader, int64(l.Peers.Leader()))
		out.Add(metrics.QuorumVote, int64(status.Vote))
		out.Add(metrics.QuorumEpoch, int64(max(status.Epoch, l.Replica.lastEpoch)))
		out.Add(metrics.QuorumHighWatermark, status.HighWatermark)
		out.Add(metrics.QuorumLogEnd, status.LogEnd)
	}
	c, now := &l.counters, l.node.Now.Mono
	out.Add(metrics.QuorumConflicts, int64(len(l.Guard.conflicts)))
	out.Add(metrics.UncleanElections, c.uncleanElections)
	out.Add(metrics.QuorumSent, c.sent)
	out.Add(metrics.QuorumBytesOut, c.sentBytes)
	out.Add(metrics.QuorumReceived, c.received)
	out.Add(metrics.QuorumBytesIn, c.receivedBytes)
	out.AddFloat(metrics.QuorumAppendRate, c.appended.Rate(now))
	out.AddFloat(metrics.QuorumFetchRate, c.fetched.Rate(now))
}

// stateName returns Kafka's name for the state of this node in the quorum.
func (l *Log) stateName() string {
	switch {
	case l.Replica.Voter() == nil:
		return "observer"
	case l.Peers.Leader() == l.node.ID():
		return "leader"
	case l.Peers.Leader() == NoNode:
		return "unattached"
	}
	return "follower"
}
