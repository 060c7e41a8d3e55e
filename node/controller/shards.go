package controller

import (
	"slices"

	"odradek/node/local"
	"odradek/node/machine"
	"odradek/node/message"
)

// shardSet knows how far the shards of this node have replayed the metadata, and which of them do not finish their
// step.
type shardSet struct {
	node *local.Node

	replayed        []int64 // metadata version of each shard
	isStalled       []bool
	replayWaiters   []replayWaiter // ordered by version
	deletionWaiters []replayWaiter // ordered by version
}

// replayWaiter is a function to call when the shards have replayed a metadata version.
type replayWaiter struct {
	version int64
	done    func()
}

func newShardSet(node *local.Node) *shardSet {
	return &shardSet{
		node: node, replayed: slices.Repeat([]int64{-1}, node.Shards), isStalled: make([]bool, node.Shards),
	}
}

// setReplayed records the metadata version of the shard with a machine index.
func (s *shardSet) setReplayed(shard int, version int64) {
	s.replayed[shard-1] = version
	s.notifyWaiters()
}

// setStalled records the begin or the end of a stall of the shard with a machine index.
func (s *shardSet) setStalled(shard int, isStalled bool) {
	s.isStalled[shard-1] = isStalled
	s.notifyWaiters()
}

// version returns the latest metadata version that all shards have replayed. A stalled
// shard does not count: if this node is the active controller, it must be able to elect other
// leaders for the partitions of this shard.
func (s *shardSet) version() int64 {
	least := s.node.Image.Version()
	for i, v := range s.replayed {
		if !s.isStalled[i] {
			least = min(least, v)
		}
	}
	return least
}

// afterReplay calls done when all shards that are not stalled have replayed the current metadata.
func (s *shardSet) afterReplay(done func()) {
	s.replayWaiters = append(s.replayWaiters, replayWaiter{s.node.Image.Version(), done})
	s.notifyWaiters()
}

// afterDeletions is afterReplay, but also waits for stalled shards: they delete directories by name when they continue.
func (s *shardSet) afterDeletions(done func()) {
	s.deletionWaiters = append(s.deletionWaiters, replayWaiter{s.node.Image.Version(), done})
	s.notifyWaiters()
}

// notifyWaiters calls the functions whose version was replayed by the shards that they wait for.
func (s *shardSet) notifyWaiters() {
	notifyUpTo(&s.replayWaiters, s.version)
	notifyUpTo(&s.deletionWaiters, func() int64 { return slices.Min(s.replayed) })
}

// notifyUpTo calls and removes the first waiters, as long as their version is replayed.
func notifyUpTo(waiters *[]replayWaiter, replayed func() int64) {
	for len(*waiters) > 0 && (*waiters)[0].version <= replayed() {
		first := (*waiters)[0]
		*waiters = (*waiters)[1:]
		first.done()
	}
}

// check calls done with the log directories in which a log has waited for seconds, or with the failure "shard" if a
// shard is stalled.
func (s *shardSet) check(done func(failure string, slowDirs []string)) {
	if slices.Contains(s.isStalled, true) {
		done("shard", nil)
		return
	}
	requestAll(s.node, message.DiskCheckRequest{}, func(all [][]string) { done("", slices.Concat(all...)) })
}

// requestAll sends a request to all shards. done gets the responses in the order of their arrival, after the last one.
// Without shards it is not called.
func requestAll[R machine.Receiver, A any](node *local.Node, q machine.Request[R, A], done func([]A)) {
	var all []A
	for i := range node.Shards {
		machine.SendRequest(node.Machine, i+1, machine.NoVersion, q, func(response A) {
			all = append(all, response)
			if len(all) == node.Shards {
				done(all)
			}
		})
	}
}
