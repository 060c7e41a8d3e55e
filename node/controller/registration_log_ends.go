package controller

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/local"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
)

// logEndReporter collects the log ends of partitions without a leader, for the heartbeats of this broker (see
// meta.LogEnd):
//
//	shards -- ends of their logs --> heartbeat --> active controller: advice, and on request an election
type logEndReporter struct {
	node    *local.Node
	version int64               // of the metadata from which keys were taken
	keys    []meta.PartitionKey // partitions of this broker without a leader
	ends    [][]meta.LogEnd     // the reply of each shard to the last request
}

// request asks the shards for the log ends that the next heartbeat reports.
func (r *logEndReporter) request() {
	if image := r.node.Image; r.version != image.Version() {
		r.version, r.keys = image.Version(), nil
		for t, p := range image.LeaderlessPartitions() {
			if isIneligible(p, r.node.ID()) {
				r.keys = append(r.keys, meta.PartitionKey{Topic: t.ID, Index: p.Index})
			}
		}
	}
	r.ends = nil
	if len(r.keys) == 0 {
		return
	}
	ends := make([][]meta.LogEnd, r.node.Shards)
	r.ends = ends
	req := message.LogEndsRequest{Keys: r.keys}
	for i := range ends {
		machine.SendRequest(r.node.Machine, i+1, machine.NoVersion, req, func(some []meta.LogEnd) { ends[i] = some })
	}
}

// isIneligible reports whether a broker has a replica that only an unclean election can make the leader.
func isIneligible(p *meta.Partition, broker int32) bool {
	return slices.Contains(p.Replicas, broker) && !slices.Contains(p.ISR, broker) && !slices.Contains(p.ELR, broker)
}

// addTo adds the replies of the shards to a heartbeat.
func (r *logEndReporter) addTo(req *kmsg.BrokerHeartbeatRequest) {
	meta.AddLogEnds(req, slices.Concat(r.ends...))
}
