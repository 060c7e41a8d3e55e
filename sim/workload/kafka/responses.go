package kafka

import (
	"encoding/json"
	"fmt"
	"reflect"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// TextField returns the text in a field, or "" if it is null or does not exist.
func TextField(v reflect.Value, name string) string {
	if field := reflect.Indirect(v.FieldByName(name)); field.Kind() == reflect.String {
		return field.String()
	}
	return ""
}

// AsJSON returns a request or response for an error message.
func AsJSON(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%.2000s", text)
}

// PartitionResult returns the error code and the base offset that a response has for a
// partition.
func PartitionResult(resp *kmsg.ProduceResponse, f Partition) (code int16, base int64) {
	for i := range resp.Topics {
		t := &resp.Topics[i]
		if t.Topic != f.Topic && (resp.Version < 13 || t.TopicID != f.TopicID) {
			continue
		}
		for j := range t.Partitions {
			if x := &t.Partitions[j]; x.Partition == f.Index {
				return x.ErrorCode, x.BaseOffset
			}
		}
	}
	return kerr.UnknownServerError.Code, -1
}

// OffsetResult is the result of ListOffsets for one partition.
type OffsetResult = kmsg.ListOffsetsResponseTopicPartition

// ActiveProducer is a producer in the response to DescribeProducers.
type ActiveProducer = kmsg.DescribeProducersResponseTopicPartitionActiveProducer

// FirstOffsetResult returns the result in the response to a ListOffsetsRequest.
func FirstOffsetResult(resp kmsg.Response) OffsetResult {
	return resp.(*kmsg.ListOffsetsResponse).Topics[0].Partitions[0]
}
