package wire

import (
	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// trafficTag is a tagged field of DescribeLogDirs with which `odradek cluster top` reads the counters of a broker. That
// API needs the same permission, and client libraries send no API of our own. The field is empty in the request. In the
// response it has, for each row:
//
//	kind int8 | name string | requests int64 | bytes in int64 | bytes out int64 | throttled int64
const trafficTag = 20060

// TrafficKind says what the name of a TrafficKey is.
type TrafficKind int8

// Kinds of rows. Those for others have no name: they count what a broker has no room to name.
const (
	ClientTraffic TrafficKind = iota
	UserTraffic
	TopicTraffic
	OtherClientsTraffic
	OtherUsersTraffic
)

// TrafficKey is a client id, a principal or a topic.
type TrafficKey struct {
	Kind TrafficKind
	Name string
}

// Traffic has counters. Only the difference between two responses has a meaning.
type Traffic struct {
	Requests          int64 // for a topic, one for each partition of a Produce or Fetch
	BytesIn, BytesOut int64 // of requests and responses; for a topic, of batches
	Throttled         int64 // requests after which the client had to wait for a quota
}

// Plus returns the sum of two counters.
func (t Traffic) Plus(u Traffic) Traffic {
	return Traffic{t.Requests + u.Requests, t.BytesIn + u.BytesIn, t.BytesOut + u.BytesOut, t.Throttled + u.Throttled}
}

// AppendTraffic appends a row. Rows with the same key add up.
func AppendTraffic(dst []byte, key TrafficKey, t Traffic) []byte {
	dst = kbin.AppendString(kbin.AppendInt8(dst, int8(key.Kind)), key.Name)
	for _, n := range [...]int64{t.Requests, t.BytesIn, t.BytesOut, t.Throttled} {
		dst = kbin.AppendInt64(dst, n)
	}
	return dst
}

// NewTrafficRequest returns a request for the counters of a broker.
func NewTrafficRequest() *kmsg.DescribeLogDirsRequest {
	req := &kmsg.DescribeLogDirsRequest{Version: 4, Topics: []kmsg.DescribeLogDirsRequestTopic{}}
	req.UnknownTags.Set(trafficTag, nil)
	return req
}

// IsTrafficRequest reports whether a request is for the counters, and not for the directories.
func IsTrafficRequest(req *kmsg.DescribeLogDirsRequest) bool {
	_, found := TaggedField(&req.UnknownTags, trafficTag)
	return found
}

// NewTrafficResponse returns the response with the rows of AppendTraffic.
func NewTrafficResponse(rows []byte) *kmsg.DescribeLogDirsResponse {
	resp := kmsg.NewPtrDescribeLogDirsResponse()
	resp.UnknownTags.Set(trafficTag, rows)
	return resp
}

// TrafficOf returns the counters in a response. It returns false if they are missing or malformed.
func TrafficOf(resp *kmsg.DescribeLogDirsResponse) (map[TrafficKey]Traffic, bool) {
	field, found := TaggedField(&resp.UnknownTags, trafficTag)
	all, r := map[TrafficKey]Traffic{}, kbin.Reader{Src: field}
	for len(r.Src) > 0 && r.Ok() {
		key := TrafficKey{TrafficKind(r.Int8()), r.String()}
		all[key] = all[key].Plus(Traffic{r.Int64(), r.Int64(), r.Int64(), r.Int64()})
	}
	return all, found && r.Ok()
}
