package conformance

import (
	"cmp"
	"fmt"
	"slices"
)

// sortKeys lists the arrays whose order has no meaning, by path, with the field to sort them by.
var sortKeys = map[string]string{
	"Metadata.Topics":                                                       "Topic",
	"DescribeACLs.Resources":                                                "ResourceName",
	"DescribeACLs.Resources.ACLs":                                           "Host",
	"DeleteACLs.Results.MatchingACLs":                                       "ResourceName",
	"Metadata.Brokers":                                                      "NodeID",
	"DescribeCluster.Brokers":                                               "NodeID",
	"DescribeQuorum.Nodes":                                                  "NodeID",
	"DescribeQuorum.Topics.Partitions.CurrentVoters":                        "ReplicaID",
	"ElectLeaders.Topics":                                                   "Topic",
	"AlterPartitionAssignments.Topics":                                      "Topic",
	"ListPartitionReassignments.Topics":                                     "Topic",
	"Fetch.Topics":                                                          "Topic",
	"ShareFetch.Topics.Partitions":                                          "Partition",
	"ShareAcknowledge.Topics.Partitions":                                    "Partition",
	"ListOffsets.Topics":                                                    "Topic",
	"Produce.Topics":                                                        "Topic",
	"Produce.Topics.Partitions":                                             "Partition",
	"CreateTopics.Topics":                                                   "Topic",
	"DeleteTopics.Topics":                                                   "Topic",
	"CreatePartitions.Topics":                                               "Topic",
	"DeleteRecords.Topics":                                                  "Topic",
	"OffsetForLeaderEpoch.Topics":                                           "Topic",
	"AlterReplicaLogDirs.Topics":                                            "Topic",
	"AlterReplicaLogDirs.Topics.Partitions":                                 "Partition",
	"DescribeLogDirs.Dirs.Topics":                                           "Topic",
	"DescribeLogDirs.Dirs.Topics.Partitions":                                "Partition",
	"DescribeConfigs.Resources":                                             "ResourceName",
	"DescribeConfigs.Resources.Configs":                                     "Name",
	"ListConfigResources.ConfigResources":                                   "Name",
	"CreateTopics.Topics.Configs":                                           "Name",
	"IncrementalAlterConfigs.Resources":                                     "ResourceName",
	"AlterConfigs.Resources":                                                "ResourceName",
	"ApiVersions.SupportedFeatures":                                         "Name",
	"ApiVersions.FinalizedFeatures":                                         "Name",
	"AlterClientQuotas.Entries":                                             "Entity",
	"DescribeClientQuotas.Entries":                                          "Entity",
	"DescribeClientQuotas.Entries.Values":                                   "Key",
	"DescribeUserSCRAMCredentials.Results":                                  "User",
	"DescribeUserSCRAMCredentials.Results.CredentialInfos":                  "Mechanism",
	"AlterUserSCRAMCredentials.Results":                                     "User",
	"JoinGroup.Members":                                                     "MemberID",
	"DescribeGroups.Groups":                                                 "Group",
	"DescribeGroups.Groups.Members":                                         "MemberID",
	"ListGroups.Groups":                                                     "Group",
	"DeleteGroups.Groups":                                                   "Group",
	"OffsetCommit.Topics":                                                   "Topic",
	"OffsetFetch.Topics":                                                    "Topic",
	"OffsetFetch.Topics.Partitions":                                         "Partition",
	"OffsetFetch.Groups":                                                    "Group",
	"OffsetFetch.Groups.Topics":                                             "Topic",
	"OffsetFetch.Groups.Topics.Partitions":                                  "Partition",
	"TxnOffsetCommit.Topics":                                                "Topic",
	"AddPartitionsToTxn.Topics":                                             "Topic",
	"OffsetDelete.Topics":                                                   "Topic",
	"ListTransactions.TransactionStates":                                    "TransactionalID",
	"AddPartitionsToTxn.Topics.Partitions":                                  "Partition",
	"DescribeProducers.Topics.Partitions.ActiveProducers":                   "ProducerID",
	"WriteTxnMarkers.Markers.Topics":                                        "Topic",
	"WriteTxnMarkers.Markers.Topics.Partitions":                             "Partition",
	"ConsumerGroupHeartbeat.Assignment.Topics":                              "TopicID",
	"ConsumerGroupDescribe.Groups":                                          "Group",
	"ConsumerGroupDescribe.Groups.Members":                                  "MemberID",
	"ConsumerGroupDescribe.Groups.Members.Assignment.TopicPartitions":       "Topic",
	"ConsumerGroupDescribe.Groups.Members.TargetAssignment.TopicPartitions": "Topic",

	"ShareGroupDescribe.Groups":                          "GroupID",
	"ShareGroupDescribe.Groups.Members":                  "MemberID",
	"DescribeShareGroupOffsets.Groups.Topics":            "Topic",
	"DescribeShareGroupOffsets.Groups.Topics.Partitions": "Partition",
	"AlterShareGroupOffsets.Topics":                      "Topic",
	"DeleteShareGroupOffsets.Topics":                     "Topic",
}

// unorderedFields lists the arrays of numbers or strings whose order has no meaning, by name or
// path.
var unorderedFields = map[string]bool{
	"SupportedMechanisms": true,
	"ISR":                 true, "EligibleLeaderReplicas": true, "LastKnownELR": true, "OfflineReplicas": true,
	"AddingReplicas": true, "RemovingReplicas": true,
	"ConsumerGroupDescribe.Groups.Members.SubscribedTopics":                            true,
	"ConsumerGroupHeartbeat.Assignment.Topics.Partitions":                              true,
	"ConsumerGroupDescribe.Groups.Members.Assignment.TopicPartitions.Partitions":       true,
	"ConsumerGroupDescribe.Groups.Members.TargetAssignment.TopicPartitions.Partitions": true,

	"ShareGroupDescribe.Groups.Members.SubscribedTopicNames":    true,
	"ShareGroupHeartbeat.Assignment.TopicPartitions.Partitions": true,
}

// sortValues sorts an array of numbers or strings, and returns other values unchanged.
func sortValues(v any) any {
	if all, ok := v.([]any); ok {
		slices.SortFunc(all, func(a, b any) int {
			x, numbers := a.(int64)
			y, _ := b.(int64)
			if numbers {
				return cmp.Compare(x, y)
			}
			return cmp.Compare(compact(a), compact(b))
		})
	}
	return v
}

// compareBy returns a function that compares two objects by one of their fields.
func (n *normalizer) compareBy(key string) func(a, b any) int {
	return func(a, b any) int { return cmp.Compare(n.sortKey(key, a), n.sortKey(key, b)) }
}

// sortKey returns the text by which to sort an object. If the field contains a random id, its
// number is used, because the order of the ids themselves is random.
func (n *normalizer) sortKey(key string, v any) string {
	o, _ := v.(object)
	switch at := o.get(key).(type) {
	case int64:
		return fmt.Sprintf("%020d", at)
	case string:
		if m := generatedMemberID.FindStringSubmatch(at); m != nil && key == "MemberID" {
			return n.numberedSortKey("member", m[2]+m[4], o)
		}
	case [16]byte:
		return n.numberedSortKey("id", at, o)
	}
	return compact(o.get(key))
}

// numberedSortKey sorts known ids by their numbers. New ones come after them, sorted by the rest
// of the object o.
func (n *normalizer) numberedSortKey(name string, v any, o object) string {
	if at, ok := n.seen[name][compact(v)]; ok {
		return fmt.Sprintf("%08d", at)
	}
	return "~" + compact(o[1:])
}
