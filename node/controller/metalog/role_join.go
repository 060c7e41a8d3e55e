package metalog

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
)

// A new controller of a static quorum cannot know whether it helps to found a cluster or is added to
// one. It begins with the hash of its voters as the cluster id. While it waits for the others, it
// looks for a running cluster among them:
//
//	no metadata -- DescribeCluster --> another voter runs --> its cluster id replaces the hash --> observer

// clusterSearchInterval is the time before each request.
const clusterSearchInterval = 500 * time.Millisecond

// searchRunningCluster describes the cluster of one other voter after the other, as long as this
// voter waits for a quorum to be founded.
func (r *role) searchRunningCluster(attempt int) {
	isOwn := func(v config.Voter) bool { return v.ID == r.node.ID() }
	others := slices.DeleteFunc(slices.Clone(r.node.Config.Voters), isOwn)
	if len(others) == 0 || !r.isFounding() {
		return
	}
	other := others[attempt%len(others)]
	r.node.After(clusterSearchInterval, func() {
		if !r.isFounding() {
			return
		}
		describeCluster(r.node.Machine, other.Address(), func(running *kmsg.DescribeClusterResponse) {
			if running != nil && r.isFounding() {
				r.joinRunningCluster(other.ID, running)
			}
			r.searchRunningCluster(attempt + 1)
		})
	})
}

// isFounding reports whether this node is a voter without metadata that knows of no quorum.
func (r *role) isFounding() bool {
	return !r.node.HasStopped() && !r.isSwitching && r.replica.voter != nil && r.replica.voter.IsFounding()
}

// joinRunningCluster makes this node an observer of the cluster that another node has described,
// unless it was given another cluster id, or has data of another cluster.
func (r *role) joinRunningCluster(node int32, running *kmsg.DescribeClusterResponse) {
	isVoter := slices.ContainsFunc(running.Brokers, func(v kmsg.DescribeClusterResponseBroker) bool {
		return v.NodeID == r.node.ID()
	})
	isSameCluster := running.ClusterID == r.node.Image.ClusterID
	switch {
	case isSameCluster && isVoter: // the leader sends the log
	case isSameCluster:
		r.becomeObserver()
	case !r.guard.mayAdoptClusterID():
		r.replica.voter.NoteOtherCluster(node, running.ClusterID)
	default:
		r.adoptClusterID(running.ClusterID)
	}
}

// adoptClusterID replaces the cluster id in all directories, and opens the log as an observer.
func (r *role) adoptClusterID(id string) {
	r.node.Out.Logf(env.Info, "the other controllers are running as cluster %s: this new node joins it", id)
	r.isSwitching = true
	r.node.Start(func(t *env.Task) error {
		return r.dirs.AwaitSpace(t, func() error { return r.dirs.SaveClusterID(t, id) })
	}, func(err error) {
		if err != nil {
			r.node.Stop(fmt.Errorf("save the cluster id: %w", err))
			return
		}
		r.node.Image.ClusterID = id
		r.becomeObserver()
	})
}
