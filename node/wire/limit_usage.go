package wire

import (
	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// limitUsageTag is a tagged field in the response to NewTrafficRequest. It has, for each row:
//
//	limit string | owner string | used int64 | allowed int64
const limitUsageTag = 20061

// LimitUsage is what a principal or a topic prefix has of a limit.
type LimitUsage struct {
	Limit         string // the name of its setting or quota
	Owner         string // "": administrators and nodes
	Used, Allowed int64
}

// maxOwnerBytes is the length to which owners are cut. Each topic prefix is shorter.
const maxOwnerBytes = 1000

// AppendLimitUsage appends a row.
func AppendLimitUsage(dst []byte, u LimitUsage) []byte {
	dst = kbin.AppendString(kbin.AppendString(dst, u.Limit), u.Owner[:min(len(u.Owner), maxOwnerBytes)])
	return kbin.AppendInt64(kbin.AppendInt64(dst, u.Used), u.Allowed)
}

// SetLimitUsage adds the rows of AppendLimitUsage to a response.
func SetLimitUsage(resp *kmsg.DescribeLogDirsResponse, rows []byte) {
	resp.UnknownTags.Set(limitUsageTag, rows)
}

// LimitUsageOf returns the rows in a response. A limit that each shard has for itself may have several for one owner.
func LimitUsageOf(resp *kmsg.DescribeLogDirsResponse) (all []LimitUsage) {
	field, _ := TaggedField(&resp.UnknownTags, limitUsageTag)
	for r := (kbin.Reader{Src: field}); len(r.Src) > 0; {
		u := LimitUsage{r.String(), r.String(), r.Int64(), r.Int64()}
		if !r.Ok() {
			break
		}
		all = append(all, u)
	}
	return all
}

// topicOwnerTag is a tagged field of CreateTopics: the principal for which a node creates the topics.
const topicOwnerTag = 20062

// SetTopicOwner names the principal to which the topics of a request are charged.
func SetTopicOwner(req *kmsg.CreateTopicsRequest, principal string) {
	req.UnknownTags.Set(topicOwnerTag, []byte(principal))
}

// TopicOwnerIn returns the principal of SetTopicOwner, or "".
func TopicOwnerIn(req kmsg.Request) string {
	create, isCreate := req.(*kmsg.CreateTopicsRequest)
	if !isCreate {
		return ""
	}
	field, _ := TaggedField(&create.UnknownTags, topicOwnerTag)
	return string(field)
}

// addsProducerTag is an empty tagged field of a partition in a WriteTxnMarkers response.
const addsProducerTag = 20066

// SetAddsProducer notes that a marker was the first batch of its producer in the log of a partition.
func SetAddsProducer(p *kmsg.WriteTxnMarkersResponseMarkerTopicPartition) {
	p.UnknownTags.Set(addsProducerTag, nil)
}

// AddsProducer reports whether SetAddsProducer was called for a partition.
func AddsProducer(p *kmsg.WriteTxnMarkersResponseMarkerTopicPartition) bool {
	if p.UnknownTags.Len() == 0 {
		return false
	}
	_, isSet := TaggedField(&p.UnknownTags, addsProducerTag)
	return isSet
}
