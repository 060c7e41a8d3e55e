package controller

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/quorum"
	"odradek/node/wire"
)

// Frames of Raft have no response, so a voter whose frames are refused does not learn why. While it has no leader,
// or leads a quorum with a silent voter, it therefore asks the other controllers for their position. This is how an
// old majority that is started after a recovery finds the recovered quorum. The leader of a recovered quorum also
// asks the controllers that are not its voters: the quorum may have been rebuilt on one of them, too.

const (
	probeInterval = time.Second // also the timeout of a probe

	// outsiderProbeTicks is the period in which a recovered leader probes once the controllers that are not voters.
	outsiderProbeTicks = 5 * ticksPerProbe
	ticksPerProbe      = int(probeInterval / quorum.TickInterval)

	// positionOnly is MaxBytes of a pull that asks for no records.
	positionOnly = -1
)

// probeControllers is called at each tick.
func (c *Controller) probeControllers() {
	if c.quorum == nil || c.Now.Mono < c.watch.nextProbe || c.stopping {
		return
	}
	addresses := c.addressesToProbe()
	if len(addresses) > 0 {
		c.watch.nextProbe = c.Now.Mono + probeInterval
	}
	for _, at := range addresses {
		l := c.newControllerLink(func() string { return at })
		req := &wire.MetadataPullRequest{ClusterID: c.image.ClusterID, NodeID: c.config.NodeID,
			DirectoryID: c.metadataDirID, FromOffset: c.quorum.HighWatermark(), MaxBytes: positionOnly}
		if !c.hasLog() {
			req.FromOffset = -1
		}
		l.Request(req, probeInterval, func(resp kmsg.Response, err error) {
			l.Close()
			if err == nil {
				c.admitResponse(resp.(*wire.MetadataPullResponse))
			}
		})
	}
}

// addressesToProbe returns the addresses of the controllers that may refuse the frames of this voter.
func (c *Controller) addressesToProbe() (all []string) {
	if c.leader == noNode {
		return c.otherControllers()
	}
	if c.active == nil {
		return nil
	}
	for _, r := range c.quorum.Describe(c.Now).Voters {
		if c.Now.Wall-r.LastFetch > voterSilenceTimeout.Milliseconds() && r.Voter.ID != c.config.NodeID {
			all = append(all, c.addressOf(r.Voter.ID))
		}
	}
	if c.history.Generation > quorum.Unidentified.Generation && c.watch.ticks%outsiderProbeTicks < ticksPerProbe {
		all = append(all, slices.DeleteFunc(c.otherControllers(), c.isAddressOfVoter)...)
	}
	return all
}

// isAddressOfVoter reports whether the metadata log has a voter at an address.
func (c *Controller) isAddressOfVoter(at string) bool {
	return c.hasVoter(func(v quorum.Voter) bool { return c.addressOf(v.ID) == at })
}
