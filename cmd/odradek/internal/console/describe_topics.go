package console

import (
	"fmt"
	"io"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/admin"
)

// DescribeTopic prints a topic and its partitions in the format of kafka-topics --describe.
// configs are the topic's own configs as key=value. more adds columns to each partition; it may
// be nil.
func DescribeTopic(w io.Writer, t admin.TopicInfo, d *admin.TopicDetails, configs []string, more ExtraColumns) error {
	if err := kerr.ErrorForCode(t.ErrorCode); err != nil {
		return fmt.Errorf("topic %s: %w", nameOrUnknown(t.Topic), err)
	}
	replicas := 0
	if len(t.Partitions) > 0 {
		replicas = d.ReplicationFactor(nameOrUnknown(t.Topic), &t.Partitions[0])
	}
	text := FormatTopic(t, replicas, configs)
	for i := range t.Partitions {
		text += FormatPartition(nameOrUnknown(t.Topic), &t.Partitions[i], more)
	}
	_, err := io.WriteString(w, text)
	return err
}

// FormatTopic returns the line of a topic in the format of kafka-topics --describe.
func FormatTopic(t admin.TopicInfo, replicationFactor int, configs []string) string {
	return fmt.Sprintf("Topic: %s\tTopicId: %s\tPartitionCount: %d\tReplicationFactor: %d\tConfigs: %s\n",
		nameOrUnknown(t.Topic), FormatUUID(t.TopicID), len(t.Partitions), replicationFactor, strings.Join(configs, ","))
}

// ExtraColumns returns additional columns for a partition's line.
type ExtraColumns func(p *admin.PartitionInfo) string

// DescribePartitions prints only those partitions of a topic for which wanted returns true, like
// kafka-topics --describe with a filter.
func DescribePartitions(w io.Writer, t admin.TopicInfo, more ExtraColumns,
	wanted func(p *admin.PartitionInfo) bool) error {
	for i := range t.Partitions {
		if p := &t.Partitions[i]; wanted(p) {
			if _, err := io.WriteString(w, FormatPartition(nameOrUnknown(t.Topic), p, more)); err != nil {
				return err
			}
		}
	}
	return nil
}

// FormatPartition returns the line of a partition in the format of kafka-topics --describe.
func FormatPartition(topic string, p *admin.PartitionInfo, more ExtraColumns) string {
	text := FormatReplicas(topic, p) + FormatELR(p)
	if more != nil {
		text += more(p)
	}
	return text + "\n"
}

// FormatReplicas returns the columns of a partition's line up to its ISR.
func FormatReplicas(topic string, p *admin.PartitionInfo) string {
	return fmt.Sprintf("\tTopic: %s\tPartition: %d\tLeader: %s\tReplicas: %s\tIsr: %s",
		topic, p.Partition, formatLeader(p.LeaderID), joinIDs(p.Replicas), joinIDs(p.ISR))
}

// FormatELR returns the columns with a partition's eligible leader replicas.
func FormatELR(p *admin.PartitionInfo) string {
	return fmt.Sprintf("\tElr: %s\tLastKnownElr: %s", joinIDs(p.EligibleLeaderReplicas), joinIDs(p.LastKnownELR))
}

func nameOrUnknown(s *string) string {
	if s == nil {
		return "?"
	}
	return *s
}

func formatLeader(id int32) string {
	if id < 0 {
		return "none"
	}
	return fmt.Sprint(id)
}

// joinIDs joins ids with commas.
func joinIDs(all []int32) string {
	return strings.Trim(strings.ReplaceAll(fmt.Sprint(all), " ", ","), "[]")
}
