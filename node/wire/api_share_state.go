package wire

import (
	"fmt"
	"reflect"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Requests that brokers send to share coordinators (KIP-932). All five have the same shape, in twenty types of package
// kmsg. So this file finds their fields by name:
//
//	request   GroupID, Topics{TopicID, Partitions{Partition, ...}}
//	response           Topics{TopicID, Partitions{Partition, ErrorCode, ErrorMessage, ...}}

var shareStateAPIs = []API{
	shareStateAPI[kmsg.InitializeShareGroupStateRequestTopic](kmsg.InitializeShareGroupState, 0,
		structs[kmsg.InitializeShareGroupStateRequestTopicPartition](i32, i32, i64)),
	shareStateAPI[kmsg.ReadShareGroupStateRequestTopic](kmsg.ReadShareGroupState, 0,
		structs[kmsg.ReadShareGroupStateRequestTopicPartition](i32, i32)),
	shareStateAPI[kmsg.WriteShareGroupStateRequestTopic](kmsg.WriteShareGroupState, 1,
		structs[kmsg.WriteShareGroupStateRequestTopicPartition](i32, i32, i32, i64, i32.from(1),
			structs[kmsg.WriteShareGroupStateRequestTopicPartitionStateBatch](i64, i64, i8, i16))),
	shareStateAPI[kmsg.DeleteShareGroupStateRequestTopic](kmsg.DeleteShareGroupState, 0,
		structs[kmsg.DeleteShareGroupStateRequestTopicPartition](i32)),
	shareStateAPI[kmsg.ReadShareGroupStateSummaryRequestTopic](kmsg.ReadShareGroupStateSummary, 1,
		structs[kmsg.ReadShareGroupStateSummaryRequestTopicPartition](i32, i32)),
}

func shareStateAPI[Topic any](key kmsg.Key, maxVersion int16, partitions field) API {
	split := &CoordinatorSplit{parts: shareStateParts, merge: mergeShareState}
	if key == kmsg.ReadShareGroupState { // its results are large
		split = split.unique()
	}
	return API{Key: key, Min: 0, Max: maxVersion, Destination: Coordinator,
		access:      rules(onCluster(opClusterAction)),
		KeyType:     ShareKey,
		split:       split,
		limitItems:  limitShareStateKeys,
		request:     newSchema(0, groupID, structs[Topic](topicID, partitions)),
		errorFormat: errorFormat{setShareStateError, shareStateError},
	}
}

func fieldOf(message any, name string) reflect.Value {
	return reflect.ValueOf(message).Elem().FieldByName(name)
}

func topicIDField(topic reflect.Value) reflect.Value    { return topic.FieldByName("TopicID") }
func partitionsField(topic reflect.Value) reflect.Value { return topic.FieldByName("Partitions") }

// appendDefault appends an element with the default values to a list, and returns it.
func appendDefault(list reflect.Value) reflect.Value {
	list.Grow(1)
	list.SetLen(list.Len() + 1)
	last := list.Index(list.Len() - 1)
	last.Addr().Interface().(interface{ Default() }).Default()
	return last
}

// limitShareStateKeys refuses a request whose parts would take too much memory. Each has a copy of the group id.
func limitShareStateKeys(req kmsg.Request) error {
	const partBytes, maxBytes = 256, 4 << 20
	count := 0
	for _, topic := range fieldOf(req, "Topics").Seq2() {
		count += partitionsField(topic).Len()
	}
	if limit := maxBytes / (partBytes + fieldOf(req, "GroupID").Len()); count > limit {
		return fmt.Errorf("%w: more than %d share partitions; send several requests", ErrBudget, limit)
	}
	return nil
}

// shareStateParts returns a request for each partition. As in Kafka, a request without a group has no effect and no
// results. Nor has one with a topic without partitions, unless it initializes.
func shareStateParts(req kmsg.Request) (parts []CoordinatorPart) {
	group := fieldOf(req, "GroupID").String()
	for _, topic := range fieldOf(req, "Topics").Seq2() {
		id, partitions := topicIDField(topic), partitionsField(topic)
		if group == "" || (partitions.Len() == 0 && req.Key() != kmsg.InitializeShareGroupState.Int16()) {
			return nil
		}
		for i := range partitions.Len() {
			index := int32(partitions.Index(i).FieldByName("Partition").Int())
			key := ShareStateKey(group, id.Interface().([16]byte), index)
			parts = append(parts, CoordinatorPart{key, func() kmsg.Request {
				part := NewRequest(req.Key())
				part.SetVersion(req.GetVersion())
				fieldOf(part, "GroupID").SetString(group)
				only := appendDefault(fieldOf(part, "Topics"))
				topicIDField(only).Set(id)
				partitionsField(only).Set(partitions.Slice3(i, i+1, i+1))
				return part
			}})
		}
	}
	return parts
}

// mergeShareState appends the result of a part. Consecutive results of one topic share its element.
func mergeShareState(whole, part kmsg.Response) {
	topics := fieldOf(whole, "Topics")
	for _, topic := range fieldOf(part, "Topics").Seq2() {
		if n := topics.Len(); n == 0 || !topicIDField(topics.Index(n-1)).Equal(topicIDField(topic)) {
			topicIDField(appendDefault(topics)).Set(topicIDField(topic))
		}
		results := partitionsField(topics.Index(topics.Len() - 1))
		results.Set(reflect.AppendSlice(results, partitionsField(topic)))
	}
}

func setShareStateError(req kmsg.Request, resp kmsg.Response, code int16) {
	var message *string
	if err := kerr.TypedErrorForCode(code); err != nil {
		message = new(err.Description)
	}
	for _, topic := range fieldOf(req, "Topics").Seq2() {
		results := appendDefault(fieldOf(resp, "Topics"))
		topicIDField(results).Set(topicIDField(topic))
		for _, partition := range partitionsField(topic).Seq2() {
			result := appendDefault(partitionsField(results))
			result.FieldByName("Partition").Set(partition.FieldByName("Partition"))
			result.FieldByName("ErrorCode").SetInt(int64(code))
			result.FieldByName("ErrorMessage").Set(reflect.ValueOf(message))
		}
	}
}

func shareStateError(resp kmsg.Response) int16 {
	for _, topic := range fieldOf(resp, "Topics").Seq2() {
		if results := partitionsField(topic); results.Len() > 0 {
			return int16(results.Index(0).FieldByName("ErrorCode").Int())
		}
	}
	return 0
}
