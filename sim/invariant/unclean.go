package invariant

import "odradek/node/meta"

// An unclean election makes the log of the new leader the committed one. A partition with followsUnclean is checked
// like any other from then on, until the next such election.

// noteUncleanElection forgets what was committed in a partition, except what the store has.
func (x *Checker) noteUncleanElection(p *partitionState, remote *meta.RemoteLog) {
	x.count(UncleanElections, true)
	x.count(UncleanLosses, p.current.Leader >= 0 &&
		x.durableEnd(x.w.Nodes()[p.current.Leader-1], p) < p.highestWatermark)
	p.highestWatermark = 0
	clear(p.batches)
	clear(p.comparedTo)
	p.remote.restoredEnd = max(p.remote.restoredEnd, remote.End())
	p.remote.deletable = max(p.remote.deletable, remote.End()) // a leader that lacks these records continues there
}

// isSuperseded reports whether the high watermark of a replica may be one from before the last unclean election.
func (p *partitionState) isSuperseded(r replicaView) bool {
	return p.followsUnclean && (!r.isLeader || r.leaderEpoch < p.current.UncleanEpoch)
}

// hadUncleanElection reports whether replicas may have truncated committed records. checkCommitted notices if they
// were committed after the last election.
func (p *partitionState) hadUncleanElection() bool {
	return p.followsUnclean && p.current.UncleanEpoch > 0
}
