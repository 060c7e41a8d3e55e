package wire

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Every request that a node sends to a controller on its own behalf, and the wrapper of every forwarded one, has the
// position of the sender's metadata log: in our own requests as PositionTag, in Kafka's as this tagged field.
const kafkaPositionTag = 20010

// WithPosition returns the request with the encoded position of its sender. Requests that clients may send, too, are
// returned unchanged. It may be called again for the same request.
func WithPosition(req kmsg.Request, position []byte) kmsg.Request {
	switch r := req.(type) {
	case *RaftRequest:
		return withPositionTag(*r, position)
	case *MetadataPullRequest:
		return withPositionTag(*r, position)
	case *ReplicaLostRequest:
		return withPositionTag(*r, position)
	case *AlterRemoteLogRequest:
		return withPositionTag(*r, position)
	case *PrefixSizesRequest:
		return withPositionTag(*r, position)
	case *ForwardedRequest:
		return withPositionTag(*r, position)
	}
	if tags := kafkaTagsOf(req); tags != nil {
		tags.Set(kafkaPositionTag, position)
	}
	return req
}

// taggedRequest is one of our own requests.
type taggedRequest interface {
	kmsg.Request
	tags() *Tags
}

func (m *peerMessage) tags() *Tags { return &m.Tags }

// withPositionTag adds the position to a copy of one of our own requests.
func withPositionTag[R any, P interface {
	*R
	taggedRequest
}](own R, position []byte) kmsg.Request {
	tags := P(&own).tags()
	*tags = slices.Clip(*tags)
	tags.Set(PositionTag, position)
	return P(&own)
}

// PositionIn returns the position in a request, or nil if it has none. isOfNode is false for requests that never
// have one.
func PositionIn(req kmsg.Request) (position []byte, isOfNode bool) {
	if r, ok := req.(taggedRequest); ok {
		return r.tags().Get(PositionTag), true
	}
	tags := kafkaTagsOf(req)
	if tags == nil {
		return nil, false
	}
	position, _ = TaggedField(tags, kafkaPositionTag)
	return position, true
}

// kafkaTagsOf returns the tagged fields of a request of Kafka that only nodes send, or else nil.
func kafkaTagsOf(req kmsg.Request) *kmsg.Tags {
	switch r := req.(type) {
	case *kmsg.BrokerRegistrationRequest:
		return &r.UnknownTags
	case *kmsg.BrokerHeartbeatRequest:
		return &r.UnknownTags
	case *kmsg.AlterPartitionRequest:
		return &r.UnknownTags
	case *kmsg.AllocateProducerIDsRequest:
		return &r.UnknownTags
	case *kmsg.AssignReplicasToDirsRequest:
		return &r.UnknownTags
	}
	return nil
}
