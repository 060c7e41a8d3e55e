package metalog

import "odradek/node/quorum"

// Monitor gets the steps of the metadata log that leave no trace in its state. Only the simulator has one. It must not
// change anything.
type Monitor interface {
	// Sending is called with each frame for another voter.
	Sending(frame []byte)
	// Met is called when the position of another node was compared with the history of this one.
	Met(Meeting)
	// SettingAside is called before a damaged log is given up.
	SettingAside()
}

// Meeting is the position of another node of the cluster, and what this node has made of it.
type Meeting struct {
	Node        int32
	Position    quorum.Position
	Own         quorum.Identity
	IsAdmitted  bool
	IsSuspended bool // see Guard.IsSuspended
	IsStopping  bool // see Log.IsSuperseded
}

// SetMonitor sets the Monitor.
func (r *Replica) SetMonitor(m Monitor) { r.monitor = m }

// View returns the view of the open log; the zero value if there is none.
func (r *Replica) View() quorum.View {
	if log := r.current(); log != nil {
		return log.View()
	}
	return quorum.View{}
}

// reportMeeting passes the result of admit to the Monitor.
func (g *Guard) reportMeeting(p Position, isAdmitted bool) {
	if m := g.replica.monitor; m != nil && !p.isOtherCluster && g.replica.hasLog() {
		m.Met(Meeting{
			Node: p.node, Position: p.Position, Own: g.history.known.Identity,
			IsAdmitted: isAdmitted, IsSuspended: g.IsSuspended(), IsStopping: g.history.isSuperseded(),
		})
	}
}
