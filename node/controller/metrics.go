package controller

import (
	"strconv"
	"time"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/metrics"
)

// counters are the events that the controller counts for its metrics.
type counters struct {
	uncleanElections                         int64
	sent, sentBytes, received, receivedBytes int64         // frames of the quorum
	appended, fetched                        metrics.Meter // records
	commitTime                               metrics.Meter // in ns
	lastEpoch                                int32         // of a committed record
}

// probe handles a probe of the world.
func (c *Controller) probe(p env.Probe) {
	if p.Kind == env.ReadinessProbe {
		c.ServeProbe(p, func(scan *machine.Scan) any { return c.checkReady(scan) })
		return
	}
	c.ServeScrape(p, c.config.MetricsLimit(), c.addMetrics)
}

// countCommitted counts committed records of an epoch.
func (c *Controller) countCommitted(records []meta.Record, epoch int32) {
	if c.counters.lastEpoch = epoch; c.active == nil {
		c.counters.fetched.Add(c.Now.Mono, int64(len(records)))
		return
	}
	c.counters.appended.Add(c.Now.Mono, int64(len(records)))
	for _, r := range records {
		c.counters.uncleanElections += metrics.One(meta.IsUncleanElection(r))
	}
}

// addMetrics adds all metrics of machine 0.
func (c *Controller) addMetrics(out *machine.Scrape) {
	out.Add(metrics.Denials, c.authorizer.Denials())
	out.Add(metrics.OfflineDirs, int64(len(c.offlineDirs)))
	for _, d := range c.dirs {
		out.Add(metrics.IsDirOffline, metrics.One(c.offlineDirs[d.Path]), d.Path)
	}
	c.addFreeSpace(out)
	out.AddOmitted("topics", c.image.TopicCount()-out.Limit)
	if c.shards > 0 && len(c.config.Advertised) > 0 {
		out.Add(metrics.BrokerInfo, 1, strconv.Itoa(int(c.config.NodeID)), c.config.Advertised[0].Address())
	}
	c.addVersionMetrics(out)
	c.clock.addMetrics(out)
	c.addQuorumState(out)
	out.Add(metrics.QuorumConflicts, int64(len(c.conflicts.all)))
	c.counters.addMetrics(out, c.Now.Mono)
	out.Add(metrics.ActiveControllers, metrics.One(c.active != nil))
	cluster := c.image
	if c.active == nil {
		cluster = meta.NewImage() // all counts are 0
	}
	addBrokers(out, cluster)
	addPartitions(out, cluster)
}

// addFreeSpace adds the last measurements, so that a scrape does not wait for a disk.
func (c *Controller) addFreeSpace(out *machine.Scrape) {
	for _, d := range c.diskSpaces {
		if d.measured && !c.offlineDirs[d.dir] {
			out.Add(metrics.FreeBytes, d.free, d.dir)
			out.Add(metrics.IsDirFull, metrics.One(d.level != logdir.SpaceAmple), d.dir)
		}
	}
}

func addBrokers(out *machine.Scrape, cluster *meta.Image) {
	var all, fenced int64
	for b := range cluster.Brokers() {
		all, fenced = all+1, fenced+metrics.One(b.Fenced)
	}
	out.Add(metrics.ActiveBrokers, all-fenced)
	out.Add(metrics.FencedBrokers, fenced)
}

func addPartitions(out *machine.Scrape, cluster *meta.Image) {
	var topics, offline, imbalanced int64
	for t := range cluster.ScanTopics() {
		if topics++; topics <= int64(out.Limit) {
			out.Add(metrics.TopicPartitions, int64(len(t.Partitions)), t.Name)
		}
		for i := range t.Partitions {
			p := &t.Partitions[i]
			offline += metrics.One(p.Leader == meta.NoLeader)
			imbalanced += metrics.One(p.Leader != p.Replicas[0])
		}
		out.Visited(len(t.Partitions))
	}
	out.Add(metrics.Topics, topics)
	out.Add(metrics.Partitions, int64(cluster.PartitionCount()))
	out.Add(metrics.OfflinePartitions, offline)
	out.Add(metrics.ImbalancedPartitions, imbalanced)
}

// addQuorumState adds the role of this node and the offsets of its metadata log, if that is open.
func (c *Controller) addQuorumState(out *machine.Scrape) {
	if c.replica() == nil {
		return
	}
	status := c.replica().Status()
	out.Add(metrics.QuorumState, 1, c.quorumRole())
	out.Add(metrics.QuorumLeader, int64(c.leader))
	out.Add(metrics.QuorumVote, int64(status.Vote))
	out.Add(metrics.QuorumEpoch, int64(max(status.Epoch, c.counters.lastEpoch)))
	out.Add(metrics.QuorumHighWatermark, status.HighWatermark)
	out.Add(metrics.QuorumLogEnd, status.LogEnd)
}

// quorumRole returns Kafka's name for the role of this node.
func (c *Controller) quorumRole() string {
	switch {
	case c.quorum == nil:
		return "observer"
	case c.leader == c.config.NodeID:
		return "leader"
	case c.leader == noNode:
		return "unattached"
	}
	return "follower"
}

func (n *counters) addMetrics(out *machine.Scrape, now time.Duration) {
	out.Add(metrics.UncleanElections, n.uncleanElections)
	out.Add(metrics.QuorumSent, n.sent)
	out.Add(metrics.QuorumBytesOut, n.sentBytes)
	out.Add(metrics.QuorumReceived, n.received)
	out.Add(metrics.QuorumBytesIn, n.receivedBytes)
	out.AddFloat(metrics.QuorumAppendRate, n.appended.Rate(now))
	out.AddFloat(metrics.QuorumFetchRate, n.fetched.Rate(now))
	out.AddFloat(metrics.QuorumCommitLatency, n.commitTime.Mean(now)/float64(time.Millisecond))
}
