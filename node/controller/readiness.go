package controller

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/machine"
)

// A node is ready when a rolling restart may continue with the next one:
//
//	metadata loaded -> registered and unfenced -> all replicas in the ISR, or maxCatchUpTime -> ready
//
// After that only its own state and that of the metadata quorum count. Otherwise the failure of one node would take
// the others out of a load balancer.

// maxCatchUpTime is how long after it began to serve a broker is ready with replicas outside the ISR.
const maxCatchUpTime = 10 * time.Minute

// checkReady returns nil if the node is ready, and else the reason.
func (c *Controller) checkReady(scan *machine.Scan) error {
	switch quorumErr := c.checkQuorum(); {
	case c.stopping || c.hasStopped || c.isSuperseded():
		return errors.New("the node is shutting down")
	case c.metadataDamage() != nil:
		return c.metadataDamage()
	case quorumErr != nil:
		return quorumErr
	case !c.shardsStarted:
		return errors.New("the node is loading the metadata, for which a majority of the controllers must run")
	}
	if err := c.checkDisks(); err != nil || c.shards == 0 {
		return err
	}
	if err := c.checkRegistered(); err != nil || c.wasReady {
		return err
	}
	err := c.checkInSync(scan)
	if err != nil && c.Now.Mono < c.registration.servingSince+maxCatchUpTime {
		return err
	}
	if err != nil && !c.wasReady {
		c.Out.Logf(env.Warn, "/readyz reports this node as ready after %v, although %v. Before you stop another node, run: "+
			"odradek topic describe --under-replicated-partitions", maxCatchUpTime, err)
	}
	c.wasReady = true
	return nil
}

// checkDisks returns an error if a disk of the node is full.
func (c *Controller) checkDisks() error {
	for _, d := range c.diskSpaces {
		if d.level != logdir.SpaceAmple && !c.offlineDirs[d.dir] {
			return fmt.Errorf("the disk of log directory %s is full", d.dir)
		}
	}
	return nil
}

// checkRegistered returns an error unless the broker is in service. A broker that was ready may be fenced because
// the controller has failed; it sends heartbeats then, and will be unfenced.
func (c *Controller) checkRegistered() error {
	b, r := c.image.Broker(c.config.NodeID), c.registration
	switch {
	case b == nil || b.Incarnation != r.incarnation:
		return errors.New("the broker is not registered with the controller")
	case r.withheldFor != "":
		return fmt.Errorf("%s stalled", r.withheldFor)
	case !c.wasReady && (b.Fenced || !r.isServing):
		return errors.New("the broker is fenced")
	}
	return nil
}

// checkInSync returns an error if replicas of this broker are not in the ISR. Those that a reassignment is adding
// do not count, nor do those in offline directories.
func (c *Controller) checkInSync(scan *machine.Scan) error {
	id, missing, first := c.config.NodeID, 0, ""
	for t := range c.image.ScanTopics() {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			isExpected := slices.Contains(p.Replicas, id) && !slices.Contains(p.Adding, id)
			if isExpected && !slices.Contains(p.ISR, id) && !p.IsInOfflineDir(c.image.Broker(id)) {
				if missing++; missing == 1 {
					first = logdir.DirName(t.Name, p.Index)
				}
			}
		}
		scan.Visited(len(t.Partitions))
	}
	if missing > 0 {
		return fmt.Errorf("%d of its replicas are not in the ISR, such as %s", missing, first)
	}
	return nil
}
