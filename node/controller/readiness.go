package controller

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"odradek/node/controller/metalog"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/logdir"
	"odradek/node/machine"
)

// readiness says whether a rolling restart may continue with the next node:
//
//	metadata loaded -> registered and unfenced -> all replicas in the ISR, or maxCatchUpTime -> ready
//
// After that only the node's own state and that of the metadata quorum count. Otherwise the failure of one node would
// take the others out of a load balancer.
type readiness struct {
	node         *local.Node
	log          *metalog.Log
	space        *logdir.SpaceMonitor
	registration *registration

	wasReady bool
}

// maxCatchUpTime is how long after it began to serve a broker is ready with replicas outside the ISR.
const maxCatchUpTime = 10 * time.Minute

// check returns nil if the node is ready, and else the reason.
func (r *readiness) check(scan *machine.Scan) error {
	if r.node.IsEnding() || r.log.IsSuperseded() {
		return errors.New("the node is shutting down")
	}
	if err := r.log.CheckHealth(); err != nil {
		return err
	}
	if !r.node.HasStarted() {
		return errors.New("the node is loading the metadata, for which a majority of the controllers must run")
	}
	if err := r.space.CheckAmple(); err != nil || r.node.Shards == 0 {
		return err
	}
	if err := r.registration.checkInService(r.wasReady); err != nil || r.wasReady {
		return err
	}
	err := r.checkInSync(scan)
	if err != nil && r.node.Now.Mono < r.registration.servingSince+maxCatchUpTime {
		return err
	}
	if err != nil && !r.wasReady { // another probe may have ended during the scan
		r.node.Out.Logf(env.Warn, "/readyz reports this node as ready after %v, although %v. "+
			"Before you stop another node, run: odradek topic describe --under-replicated-partitions",
			maxCatchUpTime, err)
	}
	r.wasReady = true
	return nil
}

// checkInSync returns an error if replicas of this broker are not in the ISR. Those that a reassignment is adding
// do not count, nor do those in offline directories.
func (r *readiness) checkInSync(scan *machine.Scan) error {
	id, missing, first := r.node.ID(), 0, ""
	for t := range r.node.Image.ScanTopics() {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			isExpected := slices.Contains(p.Replicas, id) && !slices.Contains(p.Adding, id)
			if !isExpected || slices.Contains(p.ISR, id) || p.IsInOfflineDir(r.node.Broker()) {
				continue
			}
			missing++
			if missing == 1 {
				first = logdir.DirName(t.Name, p.Index)
			}
		}
		scan.Visited(len(t.Partitions))
	}
	if missing > 0 {
		return fmt.Errorf("%d of its replicas are not in the ISR, such as %s", missing, first)
	}
	return nil
}
