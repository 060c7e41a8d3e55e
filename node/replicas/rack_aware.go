package replicas

import (
	"cmp"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/config"
	"odradek/node/partition"
)

// Fetching from the closest replica (KIP-392): the leader directs a consumer that names its rack to a
// follower in that rack. The follower serves records below its own high watermark.

// rackAware is the only replica selector of Kafka. Without a selector consumers read from the
// leader.
const rackAware = "org.apache.kafka.common.replica.RackAwareReplicaSelector"

// isRackAware reports whether leaders direct consumers to replicas in their racks.
func (s *shard) isRackAware() bool {
	return s.staticConfig.Text(config.ReplicaSelectorClass) == rackAware
}

// checkReader returns why the replica does not serve a reader, or nil.
func checkReader(r *Replica, reader *Reader, epoch int32) error {
	if !reader.AllowFollower || r.partition.Leads() {
		return checkLeader(r, epoch)
	}
	if !r.partition.Follows() {
		return kerr.NotLeaderForPartition
	}
	return r.partition.CheckEpoch(epoch)
}

// preferredReadReplica returns the replica that a consumer should read from instead of the leader p,
// as Kafka's ReplicaManager.findPreferredReadReplica: one in the ISR, in the consumer's rack, and
// with the requested offset. If there are several, it is the one with the most records.
func (s *shard) preferredReadReplica(p *partition.Partition, reader *Reader, offset int64) (id int32, found bool) {
	if reader.Rack == "" || !s.isRackAware() || !p.Leads() || s.rackOf(s.nodeID(), reader) == reader.Rack {
		return 0, false
	}
	var best partition.ReplicaStatus
	for _, x := range p.Leader().DescribeReplicas(s.Now) {
		isNear := x.ID != s.nodeID() && s.rackOf(x.ID, reader) == reader.Rack
		hasOffset := x.Start <= offset && offset <= x.End
		if isNear && x.InISR && hasOffset && (!found || compareReadReplicas(&x, &best) > 0) {
			best, found = x, true
		}
	}
	return best.ID, found
}

// compareReadReplicas is Kafka's ReplicaView.comparator: more records first, then less lag.
func compareReadReplicas(a, b *partition.ReplicaStatus) int {
	return cmp.Or(cmp.Compare(a.End, b.End), cmp.Compare(lagTime(b), lagTime(a)), cmp.Compare(a.ID, b.ID))
}

// lagTime returns for how long a replica has lagged, or the largest duration if it was never caught
// up.
func lagTime(x *partition.ReplicaStatus) time.Duration {
	if x.LagTime < 0 {
		return 1<<63 - 1
	}
	return x.LagTime
}

// rackOf returns the rack of a broker, or "" if the client cannot reach the broker.
func (s *shard) rackOf(id int32, reader *Reader) string {
	b := s.image.Broker(id)
	if b == nil || b.Fenced || b.Rack == nil {
		return ""
	}
	if _, reachable := b.EndPoint(reader.Listener); !reachable {
		return ""
	}
	return *b.Rack
}
