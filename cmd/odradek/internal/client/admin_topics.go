package client

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/java"
)

// Topics returns the metadata of the named topics, or of all, sorted by name and partition.
// The caller checks the error code of each topic.
func (a *Admin) Topics(names ...string) ([]kmsg.MetadataResponseTopic, error) {
	req := kmsg.NewPtrMetadataRequest()
	for _, name := range names {
		req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	resp, err := req.RequestWith(a.Context(), a)
	if err != nil {
		return nil, err
	}
	topics := slices.DeleteFunc(resp.Topics, func(t kmsg.MetadataResponseTopic) bool { return t.Topic == nil })
	slices.SortFunc(topics, func(x, y kmsg.MetadataResponseTopic) int { return cmp.Compare(*x.Topic, *y.Topic) })
	for _, t := range topics {
		slices.SortFunc(t.Partitions, func(x, y kmsg.MetadataResponseTopicPartition) int { return cmp.Compare(x.Partition, y.Partition) })
	}
	return topics, nil
}

// Partitions returns the partitions of the named topics, or of all. If a topic has an error, it returns
// that, and the partitions of the others.
func (a *Admin) Partitions(topics ...string) (map[Partition]kmsg.MetadataResponseTopicPartition, error) {
	found, err := a.Topics(topics...)
	all := map[Partition]kmsg.MetadataResponseTopicPartition{}
	for _, t := range found {
		err = cmp.Or(err, java.Error(t.ErrorCode, nil))
		for _, p := range t.Partitions {
			all[Partition{*t.Topic, p.Partition}] = p
		}
	}
	return all, err
}

// Reassignment is a change of a partition's replicas that is in progress.
type Reassignment = kmsg.ListPartitionReassignmentsResponseTopicPartition

// Reassignments returns all reassignments that are in progress.
func (a *Admin) Reassignments() (map[Partition]Reassignment, error) {
	resp, err := kmsg.NewPtrListPartitionReassignmentsRequest().RequestWith(a.Context(), a)
	if err != nil {
		return nil, err
	}
	all := map[Partition]Reassignment{}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			all[Partition{t.Topic, p.Partition}] = p
		}
	}
	return all, nil
}
