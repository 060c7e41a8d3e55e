package controller

import (
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

// A new node whose cluster id is neither in its configuration nor on its disk asks the controllers
// for it, and stores it:
//
//	no meta.properties, no cluster.id -- DescribeCluster --> each controller in turn
//	           cluster id <----------------------------------------'

// errClusterUnknown means that the cluster id has to be requested from a controller.
var errClusterUnknown = errors.New("the cluster id is not known yet")

const (
	clusterIDTimeout            = 2 * time.Second
	clusterIDRetryDelay         = 200 * time.Millisecond
	clusterIDAttemptsPerWarning = 50 // attempts between two log messages
)

// controllerAddresses returns the addresses of controllers in the configuration.
func (c *Controller) controllerAddresses() (all []string) {
	for _, v := range c.config.Voters {
		all = append(all, address(v))
	}
	return append(all, c.config.BootstrapServers...)
}

// fetchClusterID asks one controller after the other for the cluster id, and then starts the node
// again.
func (c *Controller) fetchClusterID(attempt int) {
	if c.hasStopped {
		return
	}
	addresses := c.controllerAddresses()
	if attempt%clusterIDAttemptsPerWarning == clusterIDAttemptsPerWarning/5 {
		c.Out.Logf(env.Warn, "cannot get the cluster id from the controllers at %v; retrying. Start them. If the cluster is new and has no "+
			"controller.quorum.voters, run 'odradek format' for its first controller", addresses)
	}
	c.describeClusterAt(addresses[attempt%len(addresses)], func(resp *kmsg.DescribeClusterResponse, err error) {
		if err != nil {
			c.After(clusterIDRetryDelay, func() { c.fetchClusterID(attempt + 1) })
			return
		}
		c.fetchedClusterID = resp.ClusterID
		c.startNode()
	})
}

// checkClusterID returns an error unless a controller's response has a cluster id.
func checkClusterID(resp *kmsg.DescribeClusterResponse) error {
	if err := kerr.ErrorForCode(resp.ErrorCode); err != nil {
		return err
	}
	if resp.ClusterID == "" {
		return fmt.Errorf("%w to this controller either", errClusterUnknown)
	}
	return nil
}
