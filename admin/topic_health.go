package admin

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Health lists the problems that a partition may have, as kafka-topics defines them.
type Health struct {
	UnderReplicated bool // the ISR is smaller than TopicDetails.ReplicationFactor
	Unavailable     bool // there is no leader, or it is fenced
	AtMinISR        bool // the size of the ISR is min.insync.replicas
	UnderMinISR     bool // the ISR is smaller than that, or there is no leader
}

// Matches reports whether h has one of the problems of filter.
func (h Health) Matches(filter Health) bool {
	return (h.UnderReplicated && filter.UnderReplicated) || (h.Unavailable && filter.Unavailable) ||
		(h.AtMinISR && filter.AtMinISR) || (h.UnderMinISR && filter.UnderMinISR)
}

// TopicDetails is what the health of partitions depends on, beside their replicas.
type TopicDetails struct {
	Configs map[string]Configs         // by topic
	Live    []int32                    // the brokers that are not fenced
	Moving  map[Partition]Reassignment // set by LoadReassignments
}

// LoadTopicDetails returns the live brokers, and the configs of the topics that have no error. It works
// without an active controller, which LoadReassignments does not.
func LoadTopicDetails(ctx context.Context, to kmsg.Requestor, topics []TopicInfo) (*TopicDetails, error) {
	var names []string
	for _, t := range topics {
		if t.ErrorCode == 0 && t.Topic != nil {
			names = append(names, *t.Topic)
		}
	}
	configs, err := TopicConfigs(ctx, to, names)
	if err != nil {
		return nil, err
	}
	brokers, err := DescribeCluster(ctx, to, BrokerEndpoints, false)
	if err != nil {
		return nil, fmt.Errorf("list brokers: %w", err)
	}
	return &TopicDetails{Configs: configs, Live: NodeIDs(brokers.Brokers)}, nil
}

// LoadReassignments sets Moving. As in Kafka, it is no error if the client may not list reassignments.
// Replicas that are being added then count as missing.
func (d *TopicDetails) LoadReassignments(ctx context.Context, to kmsg.Requestor) (err error) {
	d.Moving, err = Reassignments(ctx, to)
	if errors.Is(err, kerr.ClusterAuthorizationFailed) || errors.Is(err, kerr.UnsupportedVersion) {
		return nil
	}
	return err
}

// ReplicationFactor returns the number of a partition's replicas, without those that a reassignment adds.
func (d *TopicDetails) ReplicationFactor(topic string, p *PartitionInfo) (n int) {
	adding := d.Moving[Partition{topic, p.Partition}].AddingReplicas
	for _, id := range p.Replicas {
		if !slices.Contains(adding, id) {
			n++
		}
	}
	return n
}

// Health returns the problems of a partition.
func (d *TopicDetails) Health(topic string, p *PartitionInfo) Health {
	minISR := d.Configs[topic].MinISR()
	return Health{
		UnderReplicated: len(p.ISR) < d.ReplicationFactor(topic, p),
		Unavailable:     !slices.Contains(d.Live, p.LeaderID),
		AtMinISR:        len(p.ISR) == minISR,
		UnderMinISR:     len(p.ISR) < minISR || p.LeaderID < 0,
	}
}
