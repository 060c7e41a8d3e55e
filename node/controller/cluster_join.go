package controller

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/quorum"
	"odradek/node/storage"
	"odradek/node/wire"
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
func (c *Controller) searchRunningCluster(attempt int) {
	others := slices.DeleteFunc(slices.Clone(c.config.Voters), func(v voter) bool { return v.ID == c.config.NodeID })
	if len(others) == 0 || !c.isFounding() {
		return
	}
	other := others[attempt%len(others)]
	c.After(clusterSearchInterval, func() {
		if !c.isFounding() {
			return
		}
		c.describeClusterAt(address(other), func(resp *kmsg.DescribeClusterResponse, err error) {
			if err == nil && c.isFounding() {
				c.joinRunningCluster(other.ID, resp)
			}
			c.searchRunningCluster(attempt + 1)
		})
	})
}

// isFounding reports whether this node is a voter without metadata that knows of no quorum.
func (c *Controller) isFounding() bool {
	return !c.hasStopped && !c.switchingRole && c.quorum != nil && c.quorum.IsFounding()
}

// describeClusterAt requests the cluster id and the voters from a controller.
func (c *Controller) describeClusterAt(at string, done func(*kmsg.DescribeClusterResponse, error)) {
	l := c.NewLink(func() string { return at })
	req := kmsg.NewPtrDescribeClusterRequest()
	req.Version, req.EndpointType = 1, wire.ControllerEndpoints
	l.Request(req, clusterIDTimeout, func(resp kmsg.Response, err error) {
		l.Close()
		if err != nil {
			done(nil, err)
			return
		}
		described := resp.(*kmsg.DescribeClusterResponse)
		done(described, checkClusterID(described))
	})
}

// joinRunningCluster makes this node an observer of the cluster that another node has described,
// unless it was given another cluster id, or has data of another cluster.
func (c *Controller) joinRunningCluster(node int32, running *kmsg.DescribeClusterResponse) {
	isVoter := slices.ContainsFunc(running.Brokers, func(v kmsg.DescribeClusterResponseBroker) bool {
		return v.NodeID == c.config.NodeID
	})
	switch {
	case running.ClusterID == c.image.ClusterID && isVoter: // the leader sends the log
	case running.ClusterID == c.image.ClusterID:
		c.lostVote = true
		c.reopenLog(false)
	case !c.mayAdoptClusterID():
		c.quorum.NoteOtherCluster(node, running.ClusterID)
	default:
		c.adoptClusterID(running.ClusterID)
	}
}

// mayAdoptClusterID reports whether this node is new, and has only the hash of its voters as the cluster id.
func (c *Controller) mayAdoptClusterID() bool {
	return c.config.ClusterID == "" && c.image.ClusterID == clusterIDOfVoters(c.config.Voters) && !c.hasData()
}

// hasData reports whether the start has found the history of a metadata log, or directories of partitions.
func (c *Controller) hasData() bool {
	if c.history.Generation > 0 {
		return true
	}
	names := slices.Sorted(maps.Keys(c.startup.PartitionDirs))
	return slices.ContainsFunc(names, func(name string) bool { return strings.Contains(name, "-") }) // not lost+found
}

// adoptClusterID replaces the cluster id in all directories, and opens the metadata log as an
// observer.
func (c *Controller) adoptClusterID(id string) {
	c.Out.Logf(env.Info, "the other controllers are running as cluster %s: this new node joins it", id)
	c.switchingRole = true
	c.Start(func(t *env.Task) error {
		for _, dir := range AllDirs(c.config) {
			if c.offlineDirs[dir] {
				continue
			}
			p, err := storage.LoadMetaProperties(t, dir, c.config.NodeID)
			if err != nil {
				return err
			}
			p.ClusterID = id
			if err := storage.WriteMetaProperties(t, dir, p); err != nil {
				return err
			}
		}
		return nil
	}, func(err error) {
		if err != nil {
			c.stop(fmt.Errorf("save the cluster id: %w", err))
			return
		}
		c.image.ClusterID, c.startup.ClusterID, c.lostVote = id, id, true
		c.reopenLog(false)
	})
}

// addVoterCommand returns the command that gives this controller a vote. It has the listeners that the
// metadata log names, or else those of the configuration.
func (c *Controller) addVoterCommand() string {
	command := fmt.Sprintf("odradek cluster add-voter %d", c.config.NodeID)
	endpoints := VoterEndpoints(c.config)
	for _, v := range slices.Concat(c.configuredVoters(quorum.Voter{ID: c.config.NodeID}), c.loggedVoters()) {
		if v.ID == c.config.NodeID && len(v.Endpoints) > 0 {
			endpoints = v.Endpoints
		}
	}
	for _, e := range endpoints {
		command += fmt.Sprintf(" --listener %s://%s", e.Name, address(voter{Host: e.Host, Port: int(e.Port)}))
	}
	return command + " --bootstrap-server HOST:PORT"
}
