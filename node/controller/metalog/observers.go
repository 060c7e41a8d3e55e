package metalog

import (
	"maps"
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/quorum"
	"odradek/node/wire"
)

// Observers is what a voter knows about the nodes that pull the log from it.
type Observers struct {
	node    *local.Node
	replica *Replica
	byNode  map[int32]*observerState
	hadVote map[int32]bool // by node id: it was a voter while this process ran
}

// observerState is the progress of one observer.
type observerState struct {
	directoryID  env.UUID
	nextOffset   int64 // it has all records before this offset
	lastPull     env.Time
	lastCaughtUp int64 // when it last had all committed records; wall clock, ms; -1: never
}

const (
	observerRetention = 5 * time.Minute // for which an observer is listed after its last pull (Kafka: LeaderState)
	observerTimeout   = 5 * time.Second // an observer that has pulled within this time is running
)

// recordPull notes the progress of an observer.
func (o *Observers) recordPull(req *wire.MetadataPullRequest) {
	x, now := o.byNode[req.NodeID], o.node.Now
	if x == nil || x.directoryID != req.DirectoryID {
		x = &observerState{directoryID: req.DirectoryID, lastCaughtUp: -1}
		o.byNode[req.NodeID] = x
	}
	x.nextOffset, x.lastPull = req.FromOffset, now
	if x.nextOffset >= o.replica.Voter().Describe(now).HighWatermark {
		x.lastCaughtUp = now.Wall
	}
}

// Describe returns the nodes that pulled recently and do not vote, and forgets all others.
func (o *Observers) Describe() (all []quorum.Replica) {
	for _, id := range slices.Sorted(maps.Keys(o.byNode)) {
		x := o.byNode[id]
		v := quorum.Voter{ID: id, Dir: x.directoryID}
		if o.node.Now.Mono-x.lastPull.Mono > observerRetention || o.replica.HasVoter(v) {
			delete(o.byNode, id)
			continue
		}
		all = append(all, quorum.Replica{
			Voter: v, LogEndOffset: x.nextOffset, LastFetch: x.lastPull.Wall, LastCaughtUp: x.lastCaughtUp,
		})
	}
	return all
}

// noteVoters remembers the voters beyond their removal.
func (o *Observers) noteVoters() {
	for _, v := range o.replica.Voters() {
		o.hadVote[v.ID] = true
	}
}

// IsController reports whether a node is known to be a controller: it had a vote, or it pulls and is no broker.
func (o *Observers) IsController(id int32) bool {
	return o.hadVote[id] || (o.byNode[id] != nil && o.node.Image.Broker(id) == nil)
}

// Forget forgets a node until it pulls again.
func (o *Observers) Forget(id int32) {
	delete(o.hadVote, id)
	delete(o.byNode, id)
}

// running returns the state of a node that has pulled within observerTimeout, or nil.
func (o *Observers) running(id int32) *observerState {
	if x := o.byNode[id]; x != nil && o.node.Now.Mono-x.lastPull.Mono <= observerTimeout {
		return x
	}
	return nil
}

// IsCaughtUp reports whether a node is running and had all committed records at its last pull. As a voter it would
// not delay the others.
func (o *Observers) IsCaughtUp(v quorum.Voter) bool {
	x := o.running(v.ID)
	return x != nil && x.directoryID == v.Dir && x.lastCaughtUp == x.lastPull.Wall
}

// hasOtherDir reports whether a voter is known to run with another directory.
func (o *Observers) hasOtherDir(v quorum.Voter) bool {
	if v.ID == o.node.ID() {
		return !o.replica.isSelf(v)
	}
	x := o.running(v.ID)
	return x != nil && x.directoryID != v.Dir
}
