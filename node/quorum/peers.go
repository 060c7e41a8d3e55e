package quorum

import "odradek/node/env"

// peers sends the frames of a voter, and knows the nodes from which it has received frames.
type peers struct {
	clusterID string
	self      Voter
	owner     Owner
	senders   map[uint64]Voter // by raft id; they include a candidate or leader that is not in this log yet
	dropped   int64            // see Description.DroppedFrames
}

// send sends a frame to another voter.
func (p *peers) send(kind int8, to Voter, payload []byte, out *env.Outbox) {
	e := envelope{kind: kind, cluster: p.clusterID, from: p.self, to: to, payload: payload}
	p.owner.Send(to.ID, e.encode(), out)
}

// remember adds a node to the senders.
func (p *peers) remember(v Voter) { p.senders[v.raftID()] = v }

// accepts reports whether a frame is meant for this voter.
func (p *peers) accepts(e *envelope) bool {
	if e.cluster != p.clusterID || e.to.ID != p.self.ID || e.from.ID == p.self.ID {
		return false
	}
	return e.to.Dir == p.self.Dir || (e.kind == helloKind && e.to.Dir.IsZero())
}
