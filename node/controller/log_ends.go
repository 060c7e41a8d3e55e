package controller

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
)

// Partitions without a leader (see meta.LogEnd):
//
//	shards -- ends of their logs --> heartbeat --> active controller: advice, and on request an election

const (
	logEndsTimeout       = 5 * time.Second // for which a requested election waits for the reports
	electionAdviceCheck  = 5 * time.Second
	electionAdvicePeriod = time.Minute
)

// logEndReporter collects the log ends for the heartbeats of this broker.
type logEndReporter struct {
	version int64                 // of the metadata from which keys were taken
	keys    []meta.PartitionKey   // partitions of this broker without a leader
	ends    map[int][]meta.LogEnd // the last reply of each shard
}

// requestLogEnds asks the shards for the log ends that the next heartbeat reports.
func (c *Controller) requestLogEnds() {
	r := &c.logEnds
	if r.version != c.image.Version() {
		r.version, r.keys = c.image.Version(), nil
		for t := range c.image.Topics() {
			for i := range t.Partitions {
				if p := &t.Partitions[i]; p.Leader == meta.NoLeader && isIneligible(p, c.config.NodeID) {
					r.keys = append(r.keys, meta.PartitionKey{Topic: t.ID, Index: p.Index})
				}
			}
		}
	}
	r.ends = nil
	if len(r.keys) == 0 {
		return
	}
	ends := map[int][]meta.LogEnd{}
	r.ends = ends
	for i := range c.shards {
		machine.SendRequest(&c.Machine, i+1, machine.NoVersion, message.LogEndsRequest{r.keys}, func(some []meta.LogEnd) { ends[i] = some })
	}
}

// isIneligible reports whether a broker has a replica that only an unclean election can make the leader.
func isIneligible(p *meta.Partition, broker int32) bool {
	return slices.Contains(p.Replicas, broker) && !slices.Contains(p.ISR, broker) && !slices.Contains(p.ELR, broker)
}

// addLogEnds adds the replies of the shards to a heartbeat.
func (c *Controller) addLogEnds(req *kmsg.BrokerHeartbeatRequest) {
	var all []meta.LogEnd
	for i := range c.shards {
		all = append(all, c.logEnds.ends[i]...)
	}
	meta.AddLogEnds(req, all)
}

// awaitLogEnds calls then when the replicas have reported what an election needs, or after
// logEndsTimeout.
func (a *activeController) awaitLogEnds(req *kmsg.ElectLeadersRequest, then func()) {
	a.c.pollUntil(logEndsTimeout, func() bool { return !a.c.decisions.AwaitsLogEnds(req) }, func(bool) { then() })
}

// adviseElection tells the operator about partitions that stay offline without an unclean election.
func (a *activeController) adviseElection() {
	count, first := a.c.image.PartitionsWithoutEligibleReplica()
	if count == 0 {
		a.electionAdviceAt = 0
	}
	if count == 0 || a.c.Now.Mono < a.electionAdviceAt {
		return
	}
	a.electionAdviceAt = a.c.Now.Mono + electionAdvicePeriod
	a.c.Out.Advisef(env.Advice{Action: env.ElectLongestLogs}, env.Error,
		"%d partitions are offline, such as %s: every replica has lost files, so none is known to have all committed records. "+
			"Start all brokers, with all their disks. Then this command elects the replicas with the longest logs: "+
			"odradek cluster elect-leaders --bootstrap-server HOST:PORT", count, first)
}
