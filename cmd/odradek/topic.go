package main

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
)

// topicCmd holds the commands for topics.
type topicCmd struct {
	Create   topicCreateCmd   `cmd:"" help:"Create a topic."`
	List     topicListCmd     `cmd:"" help:"List topics."`
	Describe topicDescribeCmd `cmd:"" help:"Show the partitions of topics with their leaders, replicas and ISR."`
	Alter    topicAlterCmd    `cmd:"" help:"Change the replication factor of a topic."`
	Limit    topicLimitCmd    `cmd:"" help:"Set or show the limits for the partitions and bytes of all topics with a prefix."`
	Delete   topicDeleteCmd   `cmd:"" help:"Delete topics."`
	Restore  topicRestoreCmd  `cmd:"" help:"Bring back the records of a topic, from the object store or from its directories."`
}

// topicError wraps an error for a topic, with the broker's message if it sent one.
func topicError(topic string, err error, message string) error {
	if err == nil {
		return nil
	}
	if message != "" && !errors.Is(err, kerr.UnknownTopicOrPartition) {
		return fmt.Errorf("topic %s: %w (%s)", topic, err, message)
	}
	return fmt.Errorf("topic %s: %w", topic, err)
}

// sortedPairs returns the entries of m as key=value, sorted by key.
func sortedPairs(m map[string]string) (pairs []string) {
	for _, k := range slices.Sorted(maps.Keys(m)) {
		pairs = append(pairs, k+"="+m[k])
	}
	return pairs
}
