package broker

import (
	"encoding/binary"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

// metadataCache is the last large response to a Metadata request for all topics. Many clients send
// the same request, and the responses may share the memory.
type metadataCache struct {
	key  metadataKey
	resp []byte // a whole response; nil: there is none
}

// metadataKey has all on which a response for all topics depends.
type metadataKey struct {
	image           int64 // version of the replayed metadata
	version         int16
	listener        string
	clusterAccess   bool
	topicAccess     bool
	principal, host string // empty without an authorizer
}

func metadataKeyOf(k *call, req *kmsg.MetadataRequest) metadataKey {
	key := metadataKey{
		image: k.conns.image.Version(), version: req.Version, listener: k.conn.listener,
		clusterAccess: req.IncludeClusterAuthorizedOperations, topicAccess: req.IncludeTopicAuthorizedOperations,
	}
	if k.conns.authorizer != nil {
		key.principal, key.host = k.conn.principal, k.conn.host
	}
	return key
}

// correlationIDEnd is the end of the correlation id in a response, after the size.
const correlationIDEnd = 8

// reply responds from the cache, or returns false.
func (c *metadataCache) reply(k *call, req *kmsg.MetadataRequest) bool {
	if req.Topics != nil || c.resp == nil || c.key != metadataKeyOf(k, req) {
		return false
	}
	header := append([]byte{}, c.resp[:correlationIDEnd]...)
	binary.BigEndian.PutUint32(header[correlationIDEnd-4:], uint32(k.req.CorrelationID))
	if req.IsFlexible() {
		header = append(header, 0) // no tagged fields
	}
	if req.Version >= 3 {
		header = binary.BigEndian.AppendUint32(header, uint32(k.conn.throttle.millis()))
	}
	k.replyParts([]env.Part{{Bytes: header}, {Bytes: c.resp[len(header):]}})
	return true
}

// store keeps the response of a call if it is large.
func (c *metadataCache) store(k *call, req *kmsg.MetadataRequest) {
	if req.Topics == nil && k.singleReply != nil && len(k.singleReply.part[0].Bytes) > heavyBytesOf(k.conns.machine) {
		*c = metadataCache{metadataKeyOf(k, req), k.singleReply.part[0].Bytes}
	}
}
