package broker

import (
	"iter"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/coordinator"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/metrics"
	"odradek/node/record"
	"odradek/node/replicas"
	"odradek/node/share/state"
	"odradek/node/wire"
)

// shareStateService is the coordinatorService of share partitions.
type shareStateService struct {
	image  *meta.Image
	config state.Config // shared by the coordinators
}

func (s *shareStateService) configure(c *config.Broker) (coordinator.Settings, topicSettings) {
	const minInterval = 100 * time.Millisecond // with less, an idle node would be busy
	s.config = state.Config{
		UpdatesPerSnapshot: int(c.Int(config.ShareStateUpdatesPerSnapshot)),
		ColdInterval:       max(c.Duration(config.ShareStateColdSnapshotIntervalMs), minInterval),
		PruneInterval:      max(c.Duration(config.ShareStatePruneIntervalMs), minInterval),
	}
	log := coordinator.Settings{
		Codec:      record.Codec(c.Int(config.ShareStateCompressionCodec)),
		LoadBuffer: int(c.Int(config.ShareStateLoadBufferSize)),
		Timeout:    c.Duration(config.ShareStateWriteTimeoutMs),
	}
	return log, topicSettings{
		partitions:  c.Int(config.ShareStateNumPartitions),
		factor:      c.Int(config.ShareStateReplicationFactor),
		isFactorSet: c.IsSet(config.ShareStateReplicationFactor),
		configs: [][2]string{
			{"cleanup.policy", "delete"}, {"compression.type", "producer"},
			{"retention.ms", "-1"}, {"retention.bytes", "-1"},
			{"segment.bytes", strconv.FormatInt(c.Int(config.ShareStateSegmentBytes), 10)},
			{"min.insync.replicas", strconv.FormatInt(c.Int(config.ShareStateMinISR), 10)},
		},
	}
}

func (s *shareStateService) serves(*wire.API) bool { return true }
func (s *shareStateService) prepare()              {}

func (s *shareStateService) accessOf(req kmsg.Request) coordinator.Access {
	if _, isSummary := req.(*kmsg.ReadShareGroupStateSummaryRequest); isSummary {
		return coordinator.ReadsLatest
	}
	return coordinator.Writes
}

func (s *shareStateService) newState(r *replicas.Replica, _ int32) coordinator.StateMachine {
	return state.New(&s.config, shareStateCluster{s.image, r})
}

func (s *shareStateService) addMetrics(out *machine.Scrape, active iter.Seq[coordinator.StateMachine]) {
	var count int64
	for c := range active {
		count += int64(c.(*state.Coordinator).Count())
	}
	out.Add(metrics.StoredSharePartitions, count)
}

// shareStateCluster implements state.Cluster.
type shareStateCluster struct {
	image   *meta.Image
	replica *replicas.Replica // of __share_group_state
}

func (c shareStateCluster) MaxBatchBytes() int { return maxBatchBytes(c.replica) }
func (c shareStateCluster) LogEnd() int64      { return c.replica.Log().End() }

func (c shareStateCluster) HasPartition(p coordinator.Partition) bool {
	return c.image.Partition(meta.PartitionKey(p)) != nil
}
