package active

import (
	"time"

	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/metrics"
)

// AddMetrics adds the state of the cluster. On a node that is not active all counts are 0.
func (c *Controller) AddMetrics(out *machine.Scrape) {
	out.AddFloat(metrics.QuorumCommitLatency, c.commitTime.Mean(c.node.Now.Mono)/float64(time.Millisecond))
	out.Add(metrics.ActiveControllers, metrics.One(c.IsActive()))
	c.refusals.AddMetrics(out)
	cluster := c.node.Image
	if !c.IsActive() {
		cluster = meta.NewImage()
	}
	addBrokers(out, cluster)
	addPartitions(out, cluster)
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
		topics++
		if topics <= int64(out.Limit) {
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
