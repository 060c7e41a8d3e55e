package metalog

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/machine"
	"odradek/node/wire"
)

// A new node whose cluster id is neither in its configuration nor on its disk asks the controllers
// for it, and stores it:
//
//	no meta.properties, no cluster.id -- DescribeCluster --> each controller in turn
//	           cluster id <----------------------------------------'

const (
	clusterIDTimeout            = 2 * time.Second
	clusterIDRetryDelay         = 200 * time.Millisecond
	clusterIDAttemptsPerWarning = 50 // attempts between two log messages
)

// NewClusterID returns the id for a new cluster: cluster.id if it is set; else a hash of
// controller.quorum.voters, so that all nodes agree; else a random id if this node is the whole
// cluster. It returns "" if the id has to be requested from a controller (FetchClusterID).
func (r *Replica) NewClusterID() string {
	b := r.node.Config
	switch {
	case b.ClusterID != "":
		return b.ClusterID
	case !b.IsController() || b.HasDynamicQuorum():
		return ""
	case !r.IsOnlyVoter() || !b.IsBroker():
		return clusterIDOfVoters(b.Voters)
	}
	return env.NewUUID(r.node.Rand).String()
}

// clusterIDOfVoters returns a cluster id that is a hash of the voters, so that all nodes with the
// same configuration get the same id.
func clusterIDOfVoters(voters []config.Voter) string {
	var lines []string
	for _, v := range voters {
		lines = append(lines, fmt.Sprintf("%d@%s:%d", v.ID, v.Host, v.Port))
	}
	slices.Sort(lines)
	sum := sha256.Sum256([]byte(strings.Join(lines, ",")))
	return env.UUID(sum[:16]).String()
}

// FetchClusterID asks the controllers in the configuration for the cluster id, one after the other, until one knows
// it or the node stops.
func FetchClusterID(node *local.Node, done func(id string)) {
	var addresses []string
	for _, v := range node.Config.Voters {
		addresses = append(addresses, v.Address())
	}
	fetchClusterID(node, append(addresses, node.Config.BootstrapServers...), 0, done)
}

func fetchClusterID(node *local.Node, addresses []string, attempt int, done func(id string)) {
	if node.HasStopped() {
		return
	}
	if attempt%clusterIDAttemptsPerWarning == clusterIDAttemptsPerWarning/5 {
		node.Out.Logf(env.Warn, "cannot get the cluster id from the controllers at %v; retrying. Start them. "+
			"If the cluster is new and has no controller.quorum.voters, run 'odradek format' for its first controller",
			addresses)
	}
	describeCluster(node.Machine, addresses[attempt%len(addresses)], func(resp *kmsg.DescribeClusterResponse) {
		if resp == nil {
			node.After(clusterIDRetryDelay, func() { fetchClusterID(node, addresses, attempt+1, done) })
			return
		}
		done(resp.ClusterID)
	})
}

// describeCluster requests the cluster id and the voters from a controller. done gets nil unless there is a response
// with a cluster id.
func describeCluster(m *machine.Machine, at string, done func(*kmsg.DescribeClusterResponse)) {
	l := m.NewLink(func() string { return at })
	req := kmsg.NewPtrDescribeClusterRequest()
	req.Version, req.EndpointType = 1, wire.ControllerEndpoints
	l.Request(req, clusterIDTimeout, func(response kmsg.Response, err error) {
		l.Close()
		resp, _ := response.(*kmsg.DescribeClusterResponse)
		if err != nil || resp.ErrorCode != 0 || resp.ClusterID == "" {
			resp = nil
		}
		done(resp)
	})
}
