package replicas

import (
	"time"

	"odradek/node/machine"
)

// maxWriteGroupWait is how long followers wait for the slowest write of a group.
const maxWriteGroupWait = time.Millisecond

// writeGroup lets followers fetch together what a leader has appended to several partitions in one
// batch of events. A follower syncs between two fetches. If the first completed write ended its wait,
// the records of the other partitions would need a second sync.
type writeGroup struct {
	machine   *machine.Machine
	members   []*Replica // whose followers are not notified; empty: there is no group
	unwritten int        // members with a write in flight
}

// begin makes a group of the leaders that have writes in flight, unless there is a group already.
func (g *writeGroup) begin(appendedTo []*Replica) {
	if len(appendedTo) < 2 || len(g.members) > 0 {
		return
	}
	for _, r := range appendedTo {
		if r.state.isOpen() && r.log.Written() < r.log.End() && r.partition.Leader().HoldFollowers() {
			r.writeGroupEnd = r.log.End()
			g.members = append(g.members, r)
		}
	}
	g.unwritten = len(g.members)
	if g.unwritten > 1 {
		g.machine.SetTimer(g, maxWriteGroupWait)
	} else {
		g.end()
	}
}

// logAdvanced ends the group if the replica had its last write.
func (g *writeGroup) logAdvanced(r *Replica) {
	if r.writeGroupEnd == 0 || r.log.Written() < r.writeGroupEnd {
		return
	}
	r.writeGroupEnd = 0
	g.unwritten--
	if g.unwritten == 0 {
		g.machine.Timers.Cancel(g)
		g.end()
	}
}

// Fired ends the group, because a write is slow or has failed.
func (g *writeGroup) Fired() { g.end() }

// end notifies the followers of all members.
func (g *writeGroup) end() {
	for _, r := range g.members {
		r.writeGroupEnd = 0
		r.partition.Leader().ReleaseFollowers()
	}
	clear(g.members)
	g.members = g.members[:0]
}
