package kafka

import (
	"slices"

	"odradek/checker"
	"odradek/node/meta"
)

// CoordinatorTopics returns the internal topics that exist.
func CoordinatorTopics(im *meta.Image) []string {
	isMissing := func(name string) bool { return !im.HasTopic(name) }
	return slices.DeleteFunc([]string{meta.OffsetsTopic, meta.TransactionsTopic, meta.ShareStateTopic}, isMissing)
}

// NodeIndex returns the index of the node with a node id; -1 if there is an error code or no
// node.
func NodeIndex(id int32, code int16) int {
	if code != 0 || id < 1 {
		return -1
	}
	return int(id) - 1
}

// Partition is a partition that clients use.
type Partition struct {
	Topic   string
	TopicID [16]byte
	Index   int32
}

// ForChecker returns the partition in the form of package checker.
func (t Partition) ForChecker() checker.TP {
	return checker.TP{Topic: t.Topic, Partition: t.Index}
}
