package wire

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Keys of the requests between nodes of Odradek, far above all of Kafka's. All but ConsumerLag are
// sent to the listener of a controller. They are framed like Kafka's requests, in version 0.
// ApiVersions does not list them.
const (
	Raft           = 20000
	MetadataPull   = 20001
	ReplicaLost    = 20002
	Forwarded      = 20003
	ConsumerLag    = 20004
	AlterRemoteLog = 20005
	PrefixSizes    = 20006

	firstPeerKey, lastPeerKey = Raft, PrefixSizes
)

// peerNames are the names of our own APIs.
var peerNames = map[int16]string{
	Raft:           "Raft",
	MetadataPull:   "MetadataPull",
	ReplicaLost:    "ReplicaLost",
	Forwarded:      "Forwarded",
	ConsumerLag:    "ConsumerLag",
	AlterRemoteLog: "AlterRemoteLog",
	PrefixSizes:    "PrefixSizes",
}

// peerMessage is embedded in all our own messages. They have only version 0.
type peerMessage struct {
	Tags Tags // after the body; refers to the bytes that were decoded
}

// MaxVersion returns 0.
func (peerMessage) MaxVersion() int16 { return 0 }

// SetVersion does nothing.
func (peerMessage) SetVersion(int16) {}

// GetVersion returns 0.
func (peerMessage) GetVersion() int16 { return 0 }

// IsFlexible returns false.
func (peerMessage) IsFlexible() bool { return false }

// NewRequest returns an empty request for a key, Kafka's or our own, or nil if the key is unknown.
func NewRequest(key int16) kmsg.Request {
	switch key {
	case Raft:
		return new(RaftRequest)
	case MetadataPull:
		return new(MetadataPullRequest)
	case ReplicaLost:
		return new(ReplicaLostRequest)
	case ConsumerLag:
		return new(ConsumerLagRequest)
	case AlterRemoteLog:
		return new(AlterRemoteLogRequest)
	case PrefixSizes:
		return new(PrefixSizesRequest)
	case Forwarded:
		return new(ForwardedRequest)
	}
	return kmsg.RequestForKey(key)
}

// KeyName returns the name of an API key, Kafka's or our own, or "Unknown".
func KeyName(key int16) string {
	if name, ok := peerNames[key]; ok {
		return name
	}
	return kmsg.NameForKey(key)
}

// appendTags ends the encoding of a message.
func (m *peerMessage) appendTags(dst []byte) []byte { return append(dst, m.Tags...) }

// readTags ends the decoding of a message. It returns an error if the body has ended too early.
func (m *peerMessage) readTags(r *kbin.Reader) error {
	if !r.Ok() {
		return fmt.Errorf("%w: ends too early", ErrMalformed)
	}
	m.Tags = nil
	if len(r.Src) > 0 {
		m.Tags = slices.Clip(r.Src)
	}
	return nil
}
